// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "base/prng.hpp"
#include "embedded/runtime/network/client_probe.hpp"
#include "embedded/runtime/network/resolver.hpp"
#include "protocol/consensus/coordinator/alarms.hpp"
#include "rollcall/service.hpp"
#include "system/io/process/command_pool.hpp"

namespace rollcall::runtime {

/// Runs the health checks of services and of clients of groups, each at its interval, give or take
/// a tenth. A new service is checked more often until it first answers (startup_pace.hpp).
///
/// Order:   a result is reported once there are as many misses or successes in a row as the check
///          asks for, and then after each further one.
/// Limits:  probes_max connections at once; checks that are due beyond that wait, the longest
///          overdue first. Commands have the limits of CommandPool.
/// Threads: the io_context's. No callback comes from inside a call to this.
class HealthChecks {
 public:
  static constexpr std::size_t probes_max = 256;

  enum class Subject : std::uint8_t {
    /// Checked immediately, and a miss counts at once if it is the first result. A check that this
    /// member cannot run is a miss.
    service,
    /// Checked first at a random moment of an interval, so that thousands that joined together are
    /// not checked together. It is not evicted because this member cannot run the check.
    client
  };
  /// The note is what was found, in a few words.
  using OnHealth = std::function<void(Health, const std::string& note)>;
  struct Plan {
    Subject subject{};
    GroupCheck check;
    /// Not used for a command.
    member::ClientTarget target;
    OnHealth on_health;
    /// Whether it was found critical before.
    bool has_failed = false;
    /// Whether it has passed before, so that its first miss counts like any other.
    bool has_passed = false;
    /// The limits made it miss an interval. Of all checks, one is told in ten minutes.
    std::function<void()> on_late = [] {};
  };
  /// How often each Health was found, by its number.
  using Counts = std::array<std::uint64_t, 3>;

  HealthChecks(boost::asio::io_context& io, Resolver& resolver, std::uint64_t seed);
  ~HealthChecks() { stop(); }
  HealthChecks(const HealthChecks&) = delete;
  HealthChecks& operator=(const HealthChecks&) = delete;

  /// Replaces the check with that key, if there is one.
  void begin(const std::string& key, Plan plan);
  /// Treats a check like that of a new service, unless its latest probe succeeded. No probe is
  /// interrupted.
  void hurry(const std::string& key);
  void end(const std::string& key);
  void end_all();
  void stop();

  [[nodiscard]] std::size_t size() const { return checks_.size(); }
  [[nodiscard]] std::size_t probes() const { return probes_; }
  [[nodiscard]] const Counts& counts() const { return counts_; }

 private:
  struct Check {
    Plan plan;
    Instant due{};  // of the run that it waits for, or is in
    Instant next_due{};
    std::shared_ptr<ClientProbe> probe = nullptr;  // null between probes
    unsigned misses = 0;
    unsigned successes = 0;
    bool is_running = false;
    Instant starting_since = never;  // never, once the service has answered
  };

  void start_due();
  [[nodiscard]] Instant next_run(const Check& check, Instant now) const;
  void start(const std::string& key, const std::shared_ptr<Check>& check);
  void on_result(const std::string& key, Check& check, std::optional<Health> health,
                 const std::string& note);
  void report_if_late(const Check& check, Instant now);
  void cancel_probe(Check& check);
  void arm_timer();

  boost::asio::io_context& io_;
  Resolver& resolver_;
  io::CommandPool commands_;
  Prng prng_;
  boost::asio::steady_timer timer_;
  Instant armed_for_ = never;
  Instant limited_at_{};  // when a check last had to wait for others
  Instant next_late_report_{};
  /// Callbacks hold a check weakly, so they find one that has ended gone.
  std::map<std::string, std::shared_ptr<Check>> checks_;
  consensus::Alarms<std::string> due_;  // those that are not running
  std::size_t probes_ = 0;
  Counts counts_{};
  std::shared_ptr<std::atomic<bool>> alive_ = std::make_shared<std::atomic<bool>>(true);
};

}  // namespace rollcall::runtime
