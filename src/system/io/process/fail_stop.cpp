// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/fail_stop.hpp"

#include <boost/asio/post.hpp>

#include "system/io/process/exceptions.hpp"

namespace rollcall::io {

void FailStop::run(boost::asio::io_context& io) noexcept {
  while (!io.stopped()) {
    try {
      io.run();
    } catch (...) {
      if (!cause_) report_exception("this member has stopped");
      fail();
    }
  }
}

void FailStop::fail() noexcept {
  if (cause_) return;
  cause_ = std::current_exception();
  failed_.request_stop();
}

std::optional<Error> FailStop::error() const {
  if (!failed_.stop_requested()) return std::nullopt;
  return exception_error(cause_);
}

std::function<void()> rethrow_on(boost::asio::io_context& io) {
  return [&io] {
    boost::asio::post(io, [cause = std::current_exception()] { std::rethrow_exception(cause); });
  };
}

}  // namespace rollcall::io
