// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <mutex>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

namespace rollcall::io {

/// Lets other threads post work to a loop for as long as somebody wants it; the loop may be gone by
/// then.
///
/// Threads: post() any; close() the loop's. After close() nothing that was posted runs.
class PostGate {
 public:
  explicit PostGate(boost::asio::io_context& io) : io_(&io) {}

  /// `self` keeps the gate while the work waits.
  template <class Work>
  static void post(const std::shared_ptr<PostGate>& self, Work work) {
    const std::lock_guard lock(self->mutex_);
    if (self->io_ == nullptr) return;
    boost::asio::post(*self->io_, [self, work = std::move(work)]() mutable {
      if (!self->is_closed()) work();
    });
  }
  void close() {
    const std::lock_guard lock(mutex_);
    io_ = nullptr;
  }
  [[nodiscard]] bool is_closed() const {
    const std::lock_guard lock(mutex_);
    return io_ == nullptr;
  }

 private:
  mutable std::mutex mutex_;
  boost::asio::io_context* io_;
};

}  // namespace rollcall::io
