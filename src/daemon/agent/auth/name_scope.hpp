// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "system/http/router.hpp"

namespace rollcall::agent {

/// Locks and shards are groups.
enum class NameKind : std::uint8_t { group, service, event, query };

/// The names that a token may use. Without any prefix, it may use all of them.
struct NameScope {
  static constexpr std::size_t prefixes_max = 64;

  std::vector<std::string> writable = {};
  /// In addition to the writable ones.
  std::vector<std::string> readable = {};

  [[nodiscard]] bool is_limited() const { return !writable.empty() || !readable.empty(); }
  /// Letter case does not count for a service, because lookups ignore it.
  [[nodiscard]] bool may_read(NameKind kind, std::string_view name) const;
  /// Letter case always counts. No prefix covers a name that rollcall itself uses.
  [[nodiscard]] bool may_change(NameKind kind, std::string_view name) const;
  /// Whether this allows all that `other` allows.
  [[nodiscard]] bool includes(const NameScope& other) const;

  /// The refusal, or nothing if the name may be used in that way.
  [[nodiscard]] std::optional<http::Problem> objection(http::Access access, NameKind kind,
                                                       std::string_view name) const;
  /// A 403 that says "this token may not ACTION", and lists the prefixes.
  [[nodiscard]] http::Problem refusal(std::string_view action) const;
};

}  // namespace rollcall::agent
