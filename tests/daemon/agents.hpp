// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "base/samples.hpp"
#include "support/process.hpp"
#include "system/http/client.hpp"

/// Real agents, one process each, on loopback.
namespace rollcall::test {

using Json = nlohmann::json;
using sample::client_id;
using sample::host_name;

/// How one agent of a test is started. By default it is as users run it: it encrypts, has labels
/// and services, and a path with spaces.
struct AgentSetup {
  std::string name;
  /// Addresses to join; none makes it the introducer, which begins the log soon, unless told
  /// otherwise.
  std::vector<std::string> join = {};
  std::vector<std::string> flags = {};
  std::vector<std::string> environment = {};
  enum class Data : std::uint8_t { kept, none } data = Data::kept;
  /// IPv6 stands in brackets. Empty: [::1] in a third of the tests, chosen by their names. In the
  /// others 127.0.0.1 for the first agent, 127.0.0.2 for the second, … so that all but the first
  /// have an address which the kernel would not choose to send from.
  std::string bind_ip = {};
  /// Empty: the agent chooses.
  std::string advertise_ip = {};
  /// Encrypted with the test's key, unless the flags or the environment bring another.
  enum class Traffic : std::uint8_t { encrypted, plain } traffic = Traffic::encrypted;
  /// The labels and services of base/samples.hpp, beside those in the flags.
  enum class Extras : std::uint8_t { usual, none } extras = Extras::usual;
};

/// For tests in which nobody may even be suspected: no busy machine delays an answer this long.
inline std::vector<std::string> with_patient_probes(std::vector<std::string> flags = {}) {
  flags.insert(flags.end(), {"--probe-interval", "3s", "--probe-timeout", "2s"});
  return flags;
}

/// One agent with its addresses and files, started once or again and again.
class AgentProcess {
 public:
  AgentProcess(AgentSetup setup, std::filesystem::path directory, std::filesystem::path key_file);

  void start();
  /// For the starts that follow.
  void add_flags(const std::vector<std::string>& flags);
  void set_environment(std::vector<std::string> variables) {
    setup_.environment = std::move(variables);
  }
  /// Starts it at another address, as a machine does that got a new one.
  void move_to_new_address();
  void signal(int number) { child_->signal(number); }
  void kill();
  /// Waits for its end: the exit status, or 128 plus the signal.
  std::optional<int> wait() { return child_->wait(); }
  [[nodiscard]] bool is_running() { return child_ && child_->is_running(); }

  [[nodiscard]] const std::string& name() const { return setup_.name; }
  /// Where other members reach it.
  [[nodiscard]] std::string bind() const;
  [[nodiscard]] const std::string& ip() const;
  [[nodiscard]] std::uint16_t port() const { return bind_.front().number(); }
  [[nodiscard]] std::string http() const { return http_.address(); }
  [[nodiscard]] std::uint16_t http_port() const { return http_.number(); }
  [[nodiscard]] int pid() const { return child_->pid(); }
  [[nodiscard]] std::filesystem::path data_directory() const { return directory_ / "data"; }
  [[nodiscard]] std::string log() const { return read_file(log_file()); }
  [[nodiscard]] std::filesystem::path log_file() const { return directory_ / "agent.log"; }
  /// Whether what it keeps of members and settings holds the text somewhere.
  [[nodiscard]] bool has_kept(const std::string& text) const;

  // --- asked over HTTP; empty answers when it does not answer -----------------------------------
  [[nodiscard]] std::optional<http::ClientResponse> request(
      const http::ClientRequest& request) const;
  /// An object, empty if it does not answer with one.
  [[nodiscard]] Json get(const std::string& target) const;
  [[nodiscard]] unsigned status_of(const std::string& target) const;
  [[nodiscard]] std::string phase() const;
  /// "alive", …; empty if it does not list the member.
  [[nodiscard]] std::string state_of(const std::string& member) const;
  [[nodiscard]] std::string id_of(const std::string& member) const;

  /// The states of all members that it lists, by name.
  [[nodiscard]] std::map<std::string, std::string> states() const;

  /// Waits on its event stream until the condition holds; false when it did not in time.
  [[nodiscard]] bool await(const std::function<bool()>& condition) const;
  [[nodiscard]] bool await_state(const std::string& member, const std::string& state) const {
    return await([&] { return state_of(member) == state; });
  }

  // --- the test fails if it does not answer ------------------------------------------------------
  /// Every event it has kept, in order.
  [[nodiscard]] std::vector<Json> events() const;
  /// How many events of a type are about a member. An event comes a moment after the list of
  /// members that shows it: wait for it.
  [[nodiscard]] std::size_t count(const std::string& type, const std::string& member) const;

  /// Nothing if it does not answer.
  [[nodiscard]] std::optional<std::vector<Json>> try_events() const;

 private:
  [[nodiscard]] std::vector<std::string> command() const;
  [[nodiscard]] Json member(const std::string& name) const;

  AgentSetup setup_;
  std::filesystem::path directory_;
  std::filesystem::path key_file_;
  std::deque<FreePort> bind_;  // the current address first, the ones before behind it
  FreePort http_;
  std::unique_ptr<Child> child_;
};

/// A test with agents of its own, which all are gone when it ends; their logs are shown if it
/// fails.
class ProcessTest : public testing::Test {
 protected:
  ProcessTest();
  void TearDown() override;

  /// For the agents that follow, where a test speaks the protocol itself or is about plain traffic.
  void use_no_key() { traffic_ = AgentSetup::Traffic::plain; }
  /// For the agents that follow, where a test compares whole lists of tags or services.
  void use_no_extras() { extras_ = AgentSetup::Extras::none; }
  /// For the agents that follow, where a test spells their addresses out or speaks to them itself.
  void use_ipv4() { uses_ipv6_ = false; }
  /// What the agents encrypt with.
  [[nodiscard]] std::string key_file() const { return directory() / "cluster key"; }

  AgentProcess& start(AgentSetup setup);
  /// An agent that is configured but not started yet.
  AgentProcess& prepare(AgentSetup setup);
  /// host_name(1), host_name(2), …: the first introduces, the others join it; returns when all see
  /// all.
  std::vector<AgentProcess*> start_cluster(std::size_t size,
                                           const std::vector<std::string>& flags = {});

  /// The member's state as every one of the observers lists it.
  static bool all_list(const std::vector<AgentProcess*>& observers, const std::string& member,
                       const std::string& state);
  static bool all_see_all(const std::vector<AgentProcess*>& agents);
  /// Wait on the agents' event streams for the same; false when it did not come in time.
  static bool await_all_list(const std::vector<AgentProcess*>& observers, const std::string& member,
                             const std::string& state);
  static bool await_all_see_all(const std::vector<AgentProcess*>& agents);

  /// This program's binary with these words: its output and exit code.
  static RunResult rollcall(const std::vector<std::string>& words,
                            const std::vector<std::string>& environment = {});

  [[nodiscard]] const std::filesystem::path& directory() const { return directory_.path(); }

 private:
  TempDirectory directory_;
  AgentSetup::Traffic traffic_ = AgentSetup::Traffic::encrypted;
  AgentSetup::Extras extras_ = AgentSetup::Extras::usual;
  bool uses_ipv6_;
  std::vector<std::unique_ptr<AgentProcess>> agents_;
};

}  // namespace rollcall::test
