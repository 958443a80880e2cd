// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <mutex>
#include <set>
#include <utility>

#include <sys/eventfd.h>

#include "embedded/capi/boundary.hpp"

namespace rollcall::capi {

/// A flag that poll(2) can see. It has no descriptor until one is asked for.
class PollableFlag {
 public:
  /// -1, with errno, if none is free.
  int fd() {
    if (!fd_.is_open()) fd_.reset(::eventfd(is_set_ ? 1 : 0, EFD_CLOEXEC | EFD_NONBLOCK));
    return fd_.get();
  }

  void set(bool is_set) {
    if (std::exchange(is_set_, is_set) == is_set || !fd_.is_open()) return;
    eventfd_t count = 0;
    is_set ? ::eventfd_write(fd_.get(), 1) : ::eventfd_read(fd_.get(), &count);
  }

 private:
  io::UniqueFd fd_;
  bool is_set_ = false;
};

/// The objects that have news for one event loop.
///
/// Threads: any.
class ReadySet {
 public:
  int fd();
  void post(const void* object);
  /// Null if there is none.
  const void* take();

 private:
  std::mutex mutex_;
  std::set<const void*> objects_;
  PollableFlag has_any_;
};

}  // namespace rollcall::capi

// NOLINTNEXTLINE(readability-identifier-naming): a name of rollcall.h
struct rollcall_poller {
  std::shared_ptr<rollcall::capi::ReadySet> ready = std::make_shared<rollcall::capi::ReadySet>();
  rollcall::io::ForkMark fork = {};
};
