// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>

namespace rollcall::runtime {

/// Bounds the memory in copies of groups and changes that readers still hold. Slow readers of a
/// changing group would otherwise keep one copy each.
///
/// Threads: take() on one; a share may end on any, also after the budget.
class CopyBudget {
 public:
  using Share = std::shared_ptr<void>;

  /// One more copy may begin below this, so that the largest group can be read.
  static constexpr std::size_t bytes_max = std::size_t{256} << 20U;
  /// A copy up to this size is always allowed.
  static constexpr std::size_t small_bytes = 4096;

  /// For one member or change with this much content, decoded and as text.
  static constexpr std::size_t bytes_of_item(std::size_t content) { return 768 + (2 * content); }

  [[nodiscard]] bool allows(std::size_t bytes) const {
    return bytes <= small_bytes || *used_ < bytes_max;
  }
  /// Null if there is no room.
  [[nodiscard]] Share take(std::size_t bytes) {
    if (bytes <= small_bytes) return used_;
    if (!allows(bytes)) return nullptr;
    *used_ += bytes;
    return {used_.get(), [used = used_, bytes](void*) { *used -= bytes; }};
  }

 private:
  std::shared_ptr<std::atomic<std::size_t>> used_ = std::make_shared<std::atomic<std::size_t>>();
};

}  // namespace rollcall::runtime
