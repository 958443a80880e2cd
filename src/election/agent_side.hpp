// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <utility>

#include "election/messages.hpp"
#include "registry/registry.hpp"

/// What an agent decides when it serves the calls and streams of candidates. `copy` is its
/// registry, or null while that must not be shown.
namespace rollcall::election {

/// The answer to a write or renewal that has succeeded. After a join, `name` has the incarnation
/// that the join created, or 0.
Position position_after(Action action, const registry::Registry* copy,
                        const registry::MemberName& name);

/// Whether the agent repeats a failed release by itself, because its caller may exit.
bool is_release_repeated(ErrorCode failure);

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

}  // namespace rollcall::election
