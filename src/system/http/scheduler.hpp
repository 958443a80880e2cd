// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <functional>
#include <memory>

#include <boost/asio/io_context.hpp>

#include "system/http/admission.hpp"
#include "system/http/connection.hpp"

namespace rollcall::http {

/// Shares the server's thread among requests and streams. Work runs at once while there is little.
/// Otherwise it runs in short slices, urgent work first, and the sockets are read between them.
///
/// Threads: the server's.
class RequestScheduler {
 public:
  /// For urgent work, and as long again for the rest.
  static constexpr Duration slice = std::chrono::milliseconds(2);

  using Refuse = std::function<void(Connection&, const Problem&)>;

  RequestScheduler(boost::asio::io_context& io, Refuse refuse)
      : io_(io),
        refuse_(std::move(refuse)) {}

  /// Calls Connection::proceed() now or later, or refuses the request.
  void on_request(Connection& connection);
  void on_answered(const Demand& demand);
  /// Calls Connection::take_turn() soon.
  void on_ready(Connection& connection);
  void refuse_expired();

 private:
  using Queues = Admission<std::weak_ptr<Connection>>;

  void post_slice();
  void run_slice();
  void run(const Queues::Waiting& waiting);
  template <class Step>
  void charge(Duration& used, Step step);

  boost::asio::io_context& io_;
  Refuse refuse_;
  Queues admission_;
  std::deque<std::weak_ptr<Connection>> ready_;
  Duration urgent_time_{};  // since the latest slice began
  Duration ordinary_time_{};
  bool is_posted_ = false;
};

}  // namespace rollcall::http
