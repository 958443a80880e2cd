// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "system/io/process/unique_fd.hpp"

namespace rollcall::io {

/// Opens a descriptor that a child closes right after fork(2). With a copy of a member's sockets
/// and lock, it would hide its parent's crash and block the restart. Keeps errno.
UniqueFd open_uninherited(const std::function<int()>& open);

/// Tells whether its owner was made before a fork, in the parent. Its threads do not exist here,
/// and its mutexes may be locked for ever.
class ForkMark {
 public:
  [[nodiscard]] bool is_inherited() const { return forks_ != forks_so_far(); }

 private:
  static std::uint64_t forks_so_far();

  std::uint64_t forks_ = forks_so_far();
};

/// Takes an object that only the process which made it may destroy.
template <class T>
std::shared_ptr<T> owned_by_this_process(T* object) {
  return {object, [mark = ForkMark()](T* owned) {
            if (!mark.is_inherited()) delete owned;
          }};
}

}  // namespace rollcall::io
