// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <thread>
#include <variant>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "system/http/connection.hpp"
#include "system/http/event_stream.hpp"
#include "system/http/message.hpp"
#include "system/http/server.hpp"

namespace rollcall::http {

struct Answer {
  ConnectionId connection{};
  std::variant<Response, std::unique_ptr<StreamSource>, WaitingAnswer> what;
  Demand demand = {};  // of the request
};

/// Takes answers on the server's thread.
class AnswerSink {
 public:
  virtual void on_answer(Answer answer) = 0;
  virtual void on_wake_streams() = 0;
  virtual void on_wake(ConnectionId connection) = 0;

 protected:
  ~AnswerSink() = default;
};

/// Brings answers from other threads to the server's, and drops those that come after its end.
///
/// Threads: put() and the wake-ups any, at any time; open() and close() by the server's owner.
class AnswerInbox {
 public:
  AnswerInbox(boost::asio::io_context& io, AnswerSink& sink) : io_(io), sink_(sink) {}

  void open();
  /// Neither the io_context nor the sink is touched from now on.
  void close();
  /// Called by the server's thread once, first thing.
  void enter_thread() { thread_ = std::this_thread::get_id(); }

  /// On the server's own thread the sink gets it at once.
  void put(Answer answer);
  /// Costs the server's thread nothing while it has no streams.
  void wake_streams();
  void wake(ConnectionId connection);
  /// The server's thread: must be true before a stream first looks for news, or it could miss some.
  void set_has_streams(bool has_streams);

 private:
  void post_drain();
  void drain();

  boost::asio::io_context& io_;
  AnswerSink& sink_;
  std::atomic<std::thread::id> thread_{};
  std::mutex mutex_;
  bool is_open_ = false;
  bool is_posted_ = false;
  bool has_streams_ = false;
  bool wake_streams_ = false;
  std::vector<Answer> answers_;
  std::vector<ConnectionId> woken_;
  /// Only the server's thread uses it. The two lists take turns, and so keep their memory.
  std::vector<Answer> draining_;
};

/// The right to answer one request of one connection.
std::shared_ptr<Responder::Ticket> make_ticket(std::shared_ptr<AnswerInbox> inbox,
                                               ConnectionId connection, const Demand& demand);

}  // namespace rollcall::http
