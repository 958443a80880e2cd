// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <stop_token>
#include <string>

#include "client/agents.hpp"
#include "client/api/types/serving.hpp"
#include "client/serving_schedule.hpp"
#include "rollcall/client.hpp"
#include "system/io/process/callback_pool.hpp"

namespace rollcall::client {

/// The services that a client holds at its first agent. They share one stream, whose end tells the
/// agent that this process has ended, and one connection for renewals.
///
/// Threads: serve() and report() from any other than the event loop's; the rest is the loop's.
class Servings {
 public:
  static constexpr Duration ttl_default = std::chrono::seconds(10);

  Servings(Agents& agents, io::CallbackPool& pool);

  /// Waits for the first answer. Errors that may pass are waited out, up to the timeout.
  /// With AbsentAgent::wait, the call returns at the first of them, and the attempts go on.
  /// `owner` keeps this object and its loop alive.
  std::expected<Serving, Error> serve(api::ServedService wanted, AbsentAgent absent_agent,
                                      std::shared_ptr<void> owner, const std::stop_token& closing,
                                      Duration timeout);
  using SendReport = std::function<std::expected<void, Error>()>;
  /// Calls `send`. If the report is about one of these services, it is remembered, and repeated
  /// until the agent has it.
  std::expected<void, Error> report(const std::string& id, const api::Report& body,
                                    const SendReport& send);
  /// Ends all services, and ignores later ones.
  void close();

 private:
  using Key = ServingSchedule::Key;
  class Ticket;
  using TicketPtr = std::shared_ptr<Ticket>;

  std::map<Key, TicketPtr> tickets_taking(const std::string& report_id);
  void add(Key key, const TicketPtr& ticket);
  void remove(Key key, const TicketPtr& ticket);
  void advance();
  void connect();
  void refuse_old_agent();
  void drop_stream();
  void replace_stream();
  void on_moved(Key key);
  void on_stream_end(const std::optional<Refusal>& refusal);
  void send(const ServingSchedule::Step& step);
  void send_report(Key key);
  void on_reply(Key key, ServingSchedule::Action action, const Reply& reply);

  Agents& agents_;
  io::CallbackPool& pool_;
  std::atomic<Key> last_key_ = 0;
  ServingSchedule schedule_;
  std::mutex held_mutex_;  // the loop changes held_ under it, and other threads read it
  std::map<Key, TicketPtr> held_;
  std::map<Key, TicketPtr> leaving_;
  std::unique_ptr<Channel> stream_;
  std::uint64_t stream_number_ = 0;  // tells its callbacks from those of former_stream_
  /// It stays open until the new one holds these services, or the agent would end them.
  std::unique_ptr<Channel> former_stream_;
  std::set<Key> unmoved_;
  std::unique_ptr<Channel> requests_;
  api::Holder holder_;  // empty until the stream is open
  bool is_closed_ = false;
  io::Alarm alarm_;
};

}  // namespace rollcall::client
