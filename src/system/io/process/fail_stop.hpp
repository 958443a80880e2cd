// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <exception>
#include <functional>
#include <optional>
#include <stop_token>

#include <boost/asio/io_context.hpp>

#include "rollcall/error.hpp"

namespace rollcall::io {

/// Stops the members on an event loop after an exception, as a crash would. The exception may have
/// left a state machine half updated, and that must not vote or answer again.
///
/// Threads: run() and fail() on the loop's thread; the rest from any.
class FailStop {
 public:
  /// Runs the loop until it has no work. It goes on after an exception, because the stopped members
  /// still refuse requests and must be closed.
  void run(boost::asio::io_context& io) noexcept;
  /// Call this in a catch block. Only the first exception is kept.
  void fail() noexcept;

  /// Its callbacks run before the loop's next handler, and must not throw.
  [[nodiscard]] std::stop_token token() const { return failed_.get_token(); }
  /// Nothing until the loop has failed.
  [[nodiscard]] std::optional<Error> error() const;

 private:
  std::exception_ptr cause_;  // written once, before `failed_` is set
  std::stop_source failed_;
};

/// For a Worker that the loop cannot do without: passes the exception of a job on to the loop.
std::function<void()> rethrow_on(boost::asio::io_context& io);

}  // namespace rollcall::io
