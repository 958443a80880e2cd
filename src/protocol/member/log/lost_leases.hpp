// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/wall_time.hpp"
#include "protocol/registry/losses.hpp"

namespace rollcall::member {

/// A registry::Loss as an operator sees it. What is not known is empty.
struct LostLease {
  static LostLease of(const registry::Loss& loss);

  std::string group = {};
  std::string id = {};
  std::string_view reason = {};
  bool is_by_operator = false;
  std::string agent = {};
  std::string token_name = {};
  std::optional<WallTime> joined_at = {};
};

/// The leases that the whole cluster has lost since this member started.
class LostLeases {
 public:
  static constexpr std::size_t recent_max = 16;

  void add(const registry::Loss& loss, WallTime time);

  /// Every reason, also those that have not occurred.
  [[nodiscard]] std::vector<std::pair<std::string, std::uint64_t>> counts() const;
  /// The latest first.
  [[nodiscard]] const std::vector<std::pair<WallTime, LostLease>>& recent() const {
    return recent_;
  }

 private:
  std::array<std::uint64_t, registry::Loss::reason_names.size()> counts_ = {};
  std::vector<std::pair<WallTime, LostLease>> recent_;
};

}  // namespace rollcall::member
