// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "client/election/messages.hpp"
#include "protocol/registry/lease_keeper.hpp"
#include "protocol/registry/registry.hpp"

/// What an agent decides when it serves the calls and streams of candidates. `copy` is its
/// registry, or null while that must not be shown.
namespace rollcall::election {

/// The answer to a write or renewal that has succeeded. After a join, `name` has the incarnation
/// that the join created, or 0.
Position position_after(Action action, const registry::Registry* copy,
                        const registry::MemberName& name);

/// Chooses what a heartbeat renews if it gives only an id, as after a join whose answer was lost.
///
/// The copy may be behind, and show an earlier member with that id as the leader. So the agent
/// renews the incarnation that the copy has, and tells its position only if that succeeds.
/// Otherwise it renews whoever has the id, and tells no position.
class Renewal {
 public:
  /// `copy` must also be null if the Raft leader might ignore the incarnation.
  Renewal(registry::MemberName asked, const registry::Registry* copy);

  /// What to renew. Its position may be told if it has an incarnation.
  [[nodiscard]] const registry::MemberName& name() const { return name_; }
  /// That of name(), if the heartbeat did not give it, and otherwise 0.
  [[nodiscard]] std::uint64_t found_incarnation() const {
    return is_guess_ ? name_.incarnation : 0;
  }
  /// Returns whether name() has changed, and must be renewed in turn.
  bool on_answer(registry::Heartbeat answer);

 private:
  registry::MemberName name_;
  bool is_guess_ = false;
};

inline registry::Dismiss release_of(registry::MemberName name, const Request& request) {
  using Reason = registry::Dismiss::Reason;
  return {std::move(name), request.has_lapsed ? Reason::lapsed : Reason::released};
}

/// Whether the agent repeats a failed release by itself, because its caller may exit.
bool is_release_repeated(ErrorCode failure);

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

}  // namespace rollcall::election
