// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "client/agents.hpp"
#include "client/api/types/leases.hpp"

namespace rollcall::client {

/// All watches of a client, on one stream. Behind a load balancer that sends each connection
/// elsewhere, each gets a connection of its own.
///
/// Threads: the event loop's.
class Watches {
 public:
  /// One watch, over any number of connections.
  struct Reader {
    /// The watch is not running, and its pause is over. Call start(), now or later.
    std::function<void()> on_due;
    std::function<void()> on_open;
    std::function<void(const http::StreamEvent&)> on_event;
    std::function<void(const Error&)> on_error;
  };
  using ReaderPtr = std::shared_ptr<Reader>;

  explicit Watches(Agents& agents);

  /// Calls on_due.
  void add(const ReaderPtr& reader);
  void remove(const ReaderPtr& reader);
  /// Starts the watch at the current agent; `watch.key` is filled in here.
  void start(const ReaderPtr& reader, api::Watch watch);
  /// Stops the watch, and calls on_due after a pause.
  void restart_later(const ReaderPtr& reader);
  void move_to_current_agent();
  /// Removes all watches, and ignores later ones.
  void close();

 private:
  /// One start of a watch. Each has a new key, so that late events of an earlier one are dropped.
  struct Run {
    ReaderPtr reader;
    api::Watch watch;
    bool is_open = false;
    std::unique_ptr<Channel> own_channel = {};
  };

  void stop(const ReaderPtr& reader);
  void end_run(std::uint64_t key, const std::optional<Error>& error);
  void end_all_runs(const std::optional<Error>& error);
  void on_open(std::uint64_t key);
  void on_event(std::uint64_t key, const http::StreamEvent& event);
  void wake_paused();
  void on_refused(std::uint64_t key, const Error& error);
  void retry_refused(std::size_t count);

  void synchronise();
  void open_stream();
  void close_stream();
  /// Ends all runs if their agent is too old. Otherwise calls `then`, unless the stream has closed.
  void check_agent(std::function<void()> then);
  void on_stream_event(const http::StreamEvent& event);
  void on_stream_failure(const std::optional<Refusal>& refusal);
  void send_changes();
  void open_own_channel(std::uint64_t key);

  Agents& agents_;
  /// The key of each reader's run; 0 if it has none.
  std::map<ReaderPtr, std::uint64_t> readers_;
  std::map<std::uint64_t, Run> runs_;
  std::uint64_t last_key_ = 0;
  std::set<ReaderPtr> paused_;
  Duration backoff_{};
  /// The agent had no room for these. One asks again now and then, and more follow while that
  /// works.
  std::set<ReaderPtr> refused_;

  std::size_t agent_ = 0;  // of all runs
  std::unique_ptr<Channel> stream_;
  std::string stream_id_;            // empty until the stream is open
  std::uint64_t stream_number_ = 0;  // rises when it closes
  std::uint64_t marked_key_ = 0;
  std::set<std::uint64_t> to_add_;
  std::vector<std::uint64_t> to_remove_;
  bool is_changing_ = false;
  bool can_share_ = true;
  bool is_closed_ = false;

  io::Alarm synchronise_alarm_;
  io::Alarm pause_alarm_;
  io::Alarm refusal_alarm_;
};

}  // namespace rollcall::client
