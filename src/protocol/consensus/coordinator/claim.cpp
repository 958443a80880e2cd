// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/claim.hpp"

#include <algorithm>

#include "base/leading.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/origin.hpp"

namespace rollcall::consensus {

std::optional<Claim> Claim::of(const registry::Action& action, const registry::Registry& registry) {
  const auto* const join = std::get_if<registry::Join>(&action);
  // A worker's join only creates anyway.
  if (join == nullptr || join->terms.shards > 0 || registry::claim_of(*join).empty()) return {};
  const auto is_published = [](const registry::MetaEntry& entry) {
    return entry.key != claim_meta_key && entry.key != auto_meta_key &&
           entry.key != registry::origin_meta_key;
  };
  Claim claim(*join);
  const bool has_room = registry.sessions().all().size() < registry::sessions_max / 2 ||
                        registry.has_session(claim.session());
  const bool publishes =
      !join->member.address.empty() || std::ranges::any_of(join->member.meta, is_published);
  if (!has_room && !publishes) return {};
  return claim;
}

LifeId Claim::session() const {
  const std::string name = join_.group + " " + join_.member.id;
  return {hash_bytes(name, 1), hash_bytes(name, 2) | 1U};
}

registry::RequestId Claim::request_id(const registry::Registry& registry) const {
  const auto& sessions = registry.sessions().all();
  const auto known = sessions.find(session());
  std::uint64_t next = 1;
  if (known != sessions.end()) {
    const auto& results = known->second.results;
    next = results.empty() ? known->second.answered_below : results.back().first + 1;
  }
  return {.client = session(), .sequence = next, .answered_below = next};
}

const registry::Member* Claim::holder(const registry::Registry& registry) const {
  const registry::Group* const group = registry.find(join_.group);
  return group == nullptr ? nullptr : group->find(join_.member.id);
}

bool Claim::is_in_vain(const registry::Registry& registry) const {
  const registry::Member* const member = holder(registry);
  return member != nullptr && member->spec.meta(claim_meta_key) != registry::claim_of(join_);
}

/// A refusal of the other claim, such as for a full group, holds for this one too.
registry::Result Claim::result(registry::Result answer, const registry::Registry& registry) const {
  using enum registry::Status;
  const bool has_joined = answer.status == done || answer.status == unchanged;
  const bool is_own = holder(registry) != nullptr && !is_in_vain(registry);
  const bool is_overtaken = answer.status == already_answered || answer.status == unknown_session;
  if (has_joined ? is_own : !is_overtaken) return answer;
  registry::Result refused;
  refused.status = id_in_use;
  return refused;
}

}  // namespace rollcall::consensus
