// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>

#include "embedded/runtime/etcd/client.hpp"
#include "embedded/runtime/etcd/layout.hpp"

namespace rollcall::runtime::etcd {

/// How many entries of the log are asked for at once. Most are short, but before 3.4.17 etcd's
/// gateway refuses to pass on an answer above 4 MiB: then only as many as always fit.
class PageSize {
 public:
  static constexpr std::int64_t entries_max = 32;
  static constexpr std::int64_t entries_min = 3;
  static constexpr std::size_t answer_bytes_allowed = std::size_t{4} << 20U;
  static_assert(entries_min * entry_bytes_max < answer_bytes_allowed);

  [[nodiscard]] std::int64_t entries() const { return entries_; }
  /// Whether a smaller page is worth asking for after this failure.
  bool shrink(const Failure& failure) {
    if (!failure.is_too_long || entries_ == entries_min) return false;
    entries_ = entries_min;
    return true;
  }
  void reset() { entries_ = entries_max; }

 private:
  std::int64_t entries_ = entries_max;
};

}  // namespace rollcall::runtime::etcd
