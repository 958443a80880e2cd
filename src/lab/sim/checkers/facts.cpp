// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/checkers/facts.hpp"

#include "lab/sim/message_text.hpp"
#include "protocol/gossip/facts/topics.hpp"
#include "protocol/gossip/membership/outdated_members.hpp"

namespace rollcall::sim {
namespace {

const gossip::FactTable::Lists& own_facts(const gossip::Node& node) {
  const gossip::MemberTable& table = node.members();
  return table.facts().of(*table.find(node.life().id));
}

bool is_coordinate(const gossip::FactList& facts) {
  return gossip::Topic{facts.topic()} == gossip::Topic::coordinates;
}

/// Above this many members, coordinates take minutes to spread (docs/services.md).
constexpr std::size_t quick_coordinates_max = 128;

bool has_slow_coordinates(const gossip::Node& node) {
  return node.members().live_count() > quick_coordinates_max &&
         std::ranges::any_of(own_facts(node), is_coordinate);
}

bool lists(const gossip::Node& observer, const gossip::Node& other) {
  return observer.members().find(other.life().id).has_value();
}

bool knows_all_but_coordinates(const gossip::Node& observer, const gossip::Node& owner) {
  const gossip::Slot slot = observer.members().find(owner.life().id).value();
  return std::ranges::all_of(own_facts(owner), [&](const gossip::FactList& said) {
    const gossip::FactList* const known = observer.members().facts().find(slot, said.topic());
    return is_coordinate(said) || (known != nullptr && known->upto() == said.upto());
  });
}

}  // namespace

/// How the observer's copy contradicts the owner; empty if it does not, or is only older.
std::string FactsChecker::other_word_than(HostId owner, HostId observer) const {
  const gossip::Node& node = world_.node(owner);
  const gossip::MemberTable& seen = world_.node(observer).members();
  const auto slot = seen.find(node.life().id);
  if (!slot) return {};
  for (const gossip::FactList& said : own_facts(node)) {
    const gossip::FactList* const known = seen.facts().find(*slot, said.topic());
    if (known != nullptr && known->upto() == said.upto() && known->map() != said.map()) {
      return world_.name(observer) + " has of " + world_.name(owner) + " at version " +
             std::to_string(said.upto()) + " what it never said";
    }
  }
  return {};
}

std::string FactsChecker::gap(HostId one, HostId other) const {
  const gossip::Node& first = world_.node(one);
  const gossip::Node& second = world_.node(other);
  if (first.members().facts().digest() == second.members().facts().digest()) return {};
  // Only one of them may list an outdated member, and so have its facts.
  if (!first.outdated_members().empty() || !second.outdated_members().empty()) {
    if (!lists(first, second) || !lists(second, first)) return {};
    if (knows_all_but_coordinates(first, second)) return {};
  }
  if (has_slow_coordinates(first) && knows_all_but_coordinates(first, second)) return {};
  return world_.name(one) + " and " + world_.name(other) + " know different facts";
}

void FactsChecker::look() {
  std::uint64_t changes = 0;
  for (const HostId host : world_.hosts()) {
    if (!world_.is_running(host)) continue;
    for (const gossip::FactList& said : own_facts(world_.node(host))) changes += said.upto();
  }
  if (changes != changes_) wait_anew();
  changes_ = changes;
  if (changes == 0) return wait_anew();
  // Contents are dear to compare, and a wrong copy stays wrong.
  const bool reads_contents = world_.now() >= next_reading_;
  if (reads_contents) next_reading_ = world_.now() + std::chrono::seconds(1);
  judge_each([&](HostId observer, HostId owner) {
    const std::string wrong = reads_contents ? other_word_than(owner, observer) : std::string();
    if (!wrong.empty()) violations_.add(moment_text(world_.now()) + " " + wrong);
    return gap(observer, owner);
  });
}

}  // namespace rollcall::sim
