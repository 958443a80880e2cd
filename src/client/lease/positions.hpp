// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>

#include "client/election/messages.hpp"
#include "rollcall/groups.hpp"

/// Answers for an Election, from the results of the ordinary calls on groups.
namespace rollcall::lease {

inline election::Answer after_read(const std::expected<Group, Error>& group,
                                   const std::string& id) {
  if (!group && group.error().code == ErrorCode::unknown_member) return {};
  if (!group) return std::unexpected(group.error());
  const auto member = std::ranges::find_if(
      group->members, [&id](const GroupMember& one) { return one.spec.id == id; });
  return election::Position{.view = group->view.number,
                            .incarnation = member == group->members.end() ? 0 : member->since,
                            .leads = group->view.leader == id,
                            .leader = group->view.leader,
                            .is_renumbered = group->view.cause == "renumbered"};
}

inline election::Change change_for(const std::string& id, const ViewChange& change) {
  return {.view = change.view.number,
          .leads = change.view.leader == id,
          .has_left = std::ranges::count(change.left, id, &ViewChange::Departure::id) > 0};
}

inline election::Answer after_write(const std::expected<GroupOutcome, Error>& outcome,
                                    election::Action action) {
  using election::Position;
  if (!outcome) return std::unexpected(outcome.error());
  if (action != election::Action::join) {
    return Position{.view = outcome->view, .leads = outcome->leads};
  }
  // A join's `leads` can be of a later view than its `view`, which then is too low as a token.
  return Position{.incarnation = outcome->incarnation,
                  .created_view = outcome->changed ? outcome->view : 0};
}

}  // namespace rollcall::lease
