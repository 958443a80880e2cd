// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "cli/client/agent_client.hpp"
#include "cli/launcher/system.hpp"
#include "cli/monitor/news.hpp"
#include "client/event_origin.hpp"

namespace rollcall::cli::monitor {

/// Reads everything that the monitor shows from one agent, across broken connections and restarts
/// of the agent.
///
/// It polls the status, which shows whether the agent is running and whether it was restarted. It
/// reads the members once, then updates them from the event stream; now and then it reads the list
/// again, because events do not contain round-trip times.
///
/// Threads: two of its own, which ask and listen. The others are the caller's.
class AgentWatch {
 public:
  explicit AgentWatch(AgentOptions agent);
  /// Gives up what is being asked.
  ~AgentWatch();
  AgentWatch(const AgentWatch&) = delete;
  AgentWatch& operator=(const AgentWatch&) = delete;

  /// Can be read while there is news.
  [[nodiscard]] int descriptor() const { return bell_.get(); }
  /// What was learned since the last time, in order.
  std::vector<News> take();

  enum class Services : std::uint8_t { unwanted, wanted };
  /// Whether the services are asked for too. That takes a question for each name.
  void want(Services services);

 private:
  using Clock = std::chrono::steady_clock;

  /// What makes the next look due before its time.
  struct Wishes {
    bool look = false;
    bool members = false;
    bool protocol = false;
    Services services = Services::unwanted;
  };

  void run(const std::stop_token& stop);
  terminal::Outcome<void> look();
  terminal::Outcome<void> begin(const api::Status& status);
  terminal::Outcome<void> ask_for_more(const api::Status& status, const Wishes& wishes);
  terminal::Outcome<void> ask_members();
  terminal::Outcome<void> ask_leader();
  terminal::Outcome<void> ask_services();
  template <class T>
  terminal::Outcome<void> pass_on(const api::Operation<T>& operation);
  template <class T>
  terminal::Outcome<typename client::WholeOf<T>::type> get(const api::Operation<T>& operation,
                                                           client::Request<> request = {});
  void follow(const std::stop_token& stop);
  void on_event(const std::string& data);

  void tell(News news);
  void wish(bool Wishes::* what);

  const AgentOptions agent_;
  launcher::Descriptor bell_;

  // Of the thread that asks.
  std::stop_token stop_;
  std::optional<client::EventOrigin> origin_;
  std::size_t size_ = 0;
  bool has_leader_ = false;
  bool has_suspects_ = false;
  Clock::time_point members_at_;

  std::mutex mutex_;
  std::condition_variable_any wished_;
  std::vector<News> news_;
  Wishes wishes_;
  /// The newest event that was told.
  std::uint64_t index_ = 0;
  bool is_following_ = false;

  std::jthread listener_;
  std::jthread asker_;
};

}  // namespace rollcall::cli::monitor
