// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "election/agent_side.hpp"

#include "election/position.hpp"

namespace rollcall::election {

Position position_after(Action action, const registry::Registry* copy,
                        const registry::MemberName& name) {
  if (copy == nullptr) return {};
  // A waiter that gives up tells its program who holds the lock.
  if (action == Action::release) return position_in(*copy, {.group = name.group, .id = {}});
  return name.incarnation == 0 ? Position() : position_in(*copy, name);
}

bool is_release_repeated(ErrorCode failure) {
  return failure == ErrorCode::no_quorum || failure == ErrorCode::timeout;
}

std::optional<Position> PositionFilter::next(const registry::Registry* copy) {
  Position position = copy == nullptr ? Position() : position_in(*copy, name_);
  if (reported_ && !is_news(*reported_, position)) return std::nullopt;
  reported_ = position;
  return position;
}

}  // namespace rollcall::election
