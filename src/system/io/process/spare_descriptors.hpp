// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <vector>

#include <fcntl.h>

#include "system/io/process/unique_fd.hpp"

namespace rollcall::io {

/// File descriptors held in reserve, so that members still get in when the process has no other.
class SpareDescriptors {
 public:
  static constexpr std::size_t wanted = 8;

  /// Takes back what was given away, as far as there are descriptors. Returns whether all are here.
  bool refill() {
    while (held_.size() < wanted) {
      UniqueFd one(::open("/dev/null", O_RDONLY | O_CLOEXEC));
      if (!one.is_open()) return false;
      held_.push_back(std::move(one));
    }
    return true;
  }
  /// Frees one; returns false where none is left.
  bool give_away() {
    if (held_.empty()) return false;
    held_.pop_back();
    return true;
  }

 private:
  std::vector<UniqueFd> held_;
};

}  // namespace rollcall::io
