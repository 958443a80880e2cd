// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "embedded/lease_server/messages.hpp"
#include "protocol/registry/registry.hpp"

/// When an agent tells a candidate that its position has changed. `copy` is its registry, or null
/// while that must not be shown.
namespace rollcall::lease_server {

/// The ids for which a change may be news, or nothing if that may be any. So a hand-over costs the
/// same however many wait. `group` is as right after the change.
std::optional<std::vector<std::string_view>> concerned_ids(const registry::ViewDelta& change,
                                                           const registry::Group* group);

/// Decides which positions the stream of one candidate carries.
class PositionFilter {
 public:
  explicit PositionFilter(registry::MemberName name) : name_(std::move(name)) {}

  /// Returns the first position, and later ones only if they are news.
  std::optional<Position> next(const registry::Registry* copy);

 private:
  registry::MemberName name_;
  std::optional<Position> reported_;
};

/// Decides when the bell rings for one hold.
class ToldPosition {
 public:
  /// The hold's latest answer was made from this copy.
  ToldPosition(registry::MemberName name, const registry::Registry* copy);

  [[nodiscard]] bool is_outdated(const registry::Registry* copy) const;

 private:
  registry::MemberName name_;
  Position told_;
};

}  // namespace rollcall::lease_server
