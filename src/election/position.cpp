// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "election/position.hpp"

#include <algorithm>

#include "base/leading.hpp"

namespace rollcall::election {

Position position_in(const registry::Registry& registry, const registry::MemberName& name) {
  const registry::Group* const group = registry.find(name.group);
  const registry::Member* const member = registry.find_member(name);
  if (group == nullptr || (member == nullptr && name.incarnation != 0)) return {};
  const registry::Member* const leader = group->leader();
  return {.view = group->number(),
          .incarnation = member == nullptr ? 0 : member->since,
          .leads = member != nullptr && member == leader,
          .leader = leader == nullptr ? "" : std::string(leader->spec.id()),
          .is_renumbered = group->cause() == registry::Cause::renumbered};
}

Creator creator_in(const registry::Registry& registry, const registry::MemberName& name,
                   std::string_view claim, std::span<const registry::History> older) {
  const registry::Member* const member = registry.find_member(name);
  if (member == nullptr) return Creator::unknown;
  const auto deltas = registry.deltas_since(name.group, member->since - 1, 1, older);
  if (!deltas || deltas->empty()) return Creator::unknown;
  for (const registry::Member& joined : deltas->front().joined) {
    const auto claimed = joined.spec.meta(claim_meta_key);
    if (joined.spec.id() != name.id || !claimed) continue;
    return *claimed == claim ? Creator::self : Creator::other;
  }
  return Creator::unknown;
}

}  // namespace rollcall::election
