// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "sim/checkers_facts.hpp"

#include "sim/checkers_settings.hpp"
#include "sim/message_text.hpp"

namespace rollcall::sim {
namespace {

const core::FactTable::Lists& own_facts(const core::Node& node) {
  const core::MemberTable& table = node.members();
  return table.facts().of(*table.find(node.life().id));
}

}  // namespace

/// How the observer's copy contradicts the owner; empty if it does not, or is only older.
std::string FactsChecker::other_word_than(HostId owner, HostId observer) const {
  const core::Node& node = world_.node(owner);
  const core::MemberTable& seen = world_.node(observer).members();
  const auto slot = seen.find(node.life().id);
  if (!slot) return {};
  for (const core::FactList& said : own_facts(node)) {
    const core::FactList* const known = seen.facts().find(*slot, said.topic());
    if (known != nullptr && known->upto() == said.upto() && known->map() != said.map()) {
      return world_.name(observer) + " has of " + world_.name(owner) + " at version " +
             std::to_string(said.upto()) + " what it never said";
    }
  }
  return {};
}

std::string FactsChecker::first_gap(const std::vector<HostId>& members) const {
  for (const HostId host : members) {
    const core::FactTable& own = world_.node(host).members().facts();
    const core::FactTable& first = world_.node(members.front()).members().facts();
    if (own.digest() != first.digest()) {
      return world_.name(members.front()) + " and " + world_.name(host) + " know different facts";
    }
  }
  return {};
}

void FactsChecker::look() {
  std::uint64_t changes = 0;
  for (const HostId host : world_.hosts()) {
    if (!world_.is_running(host)) continue;
    for (const core::FactList& said : own_facts(world_.node(host))) changes += said.upto();
  }
  if (changes != changes_) wait_anew();
  changes_ = changes;
  std::vector<HostId> members = members_together(world_);
  std::erase_if(members, [this](HostId host) {
    return world_.node(host).config().protocol < wire::protocol_with_facts;
  });
  if (changes == 0 || members.empty()) return wait_anew();
  for (const HostId host : members) {
    const std::string wrong = other_word_than(host, members.front());
    if (!wrong.empty()) violations_.add(moment_text(world_.now()) + " " + wrong);
  }
  judge(first_gap(members));
}

}  // namespace rollcall::sim
