// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/facts/fact_list.hpp"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "protocol/gossip/mutants.hpp"

namespace rollcall::gossip {
namespace {

/// Reads facts that are known to be valid, with a look at the next.
class ListReader {
 public:
  explicit ListReader(Bytes list) : left_(list) { step(); }

  [[nodiscard]] const wire::Fact* next() const { return next_ ? &*next_ : nullptr; }
  wire::Fact take() {
    const wire::Fact taken = *next_;
    step();
    return taken;
  }

 private:
  void step() {
    next_.reset();
    if (!left_.empty()) next_ = wire::take_valid_fact(left_);
  }

  Bytes left_;
  std::optional<wire::Fact> next_;
};

ByteVector without_deletions_upto(std::uint64_t version, Bytes list) {
  ByteVector kept;
  for (ListReader facts(list); facts.next() != nullptr;) {
    const wire::Fact fact = facts.take();
    if (fact.value || fact.version > version) wire::append_fact(fact, kept);
  }
  return kept;
}

bool has_deletion(Bytes list) {
  for (ListReader facts(list); facts.next() != nullptr;) {
    if (!facts.take().value) return true;
  }
  return false;
}

}  // namespace

/// The runs between the changes are copied whole.
FactList::Merged FactList::merged(Bytes changes) const {
  Merged result;
  ByteVector& list = result.list;
  Bytes old = list_;
  list.reserve(old.size() + changes.size());
  for (bool is_first = true; !changes.empty(); is_first = false) {
    const wire::Fact fact = wire::take_valid_fact(changes);
    Bytes rest = wire::valid_facts_from(fact.key, old);
    list.insert(list.end(), old.begin(), old.first(old.size() - rest.size()).end());
    old = rest;
    if (!rest.empty() && wire::take_valid_fact(rest).key == fact.key) old = rest;
    result.only_change_at = is_first ? static_cast<std::uint32_t>(list.size()) : nowhere;
    wire::append_fact(fact, list);
  }
  list.insert(list.end(), old.begin(), old.end());
  return result;
}

void FactList::assign(Merged merged) {
  list_ = std::move(merged.list);
  latest_at_ = merged.only_change_at;
}

std::optional<std::string_view> FactList::find(std::string_view key) const {
  for (ListReader facts(list_); facts.next() != nullptr;) {
    const wire::Fact fact = facts.take();
    if (fact.key == key) return fact.value;
  }
  return std::nullopt;
}

FactMap FactList::map() const {
  FactMap map;
  for (ListReader facts(list_); facts.next() != nullptr;) {
    const wire::Fact fact = facts.take();
    if (fact.value) map.emplace_hint(map.end(), fact.key, *fact.value);
  }
  return map;
}

bool FactList::set(const FactMap& facts) {
  ByteVector list;
  std::uint64_t upto = upto_;
  auto wanted = facts.begin();
  const auto add_wanted = [&] {
    wire::append_fact({++upto, wanted->first, wanted->second}, list);
    ++wanted;
  };
  for (ListReader known(list_); known.next() != nullptr;) {
    const wire::Fact fact = known.take();
    while (wanted != facts.end() && wanted->first < fact.key) add_wanted();
    if (wanted == facts.end() || wanted->first != fact.key) {
      wire::append_fact({fact.value ? ++upto : fact.version, fact.key, std::nullopt}, list);
    } else if (fact.value == wanted->second) {
      wire::append_fact(fact, list);
      ++wanted;
    } else {
      add_wanted();
    }
  }
  while (wanted != facts.end()) add_wanted();
  if (upto == upto_) return false;
  upto_ = upto;
  assign({std::move(list)});
  forget_old_deletions();
  return true;
}

void FactList::change(const FactChanges& changes) {
  ByteVector list;
  for (const auto& [key, value] : changes) wire::append_fact({++upto_, key, value}, list);
  assign(merged(list));
  if (has_deletion(list) || list_.size() > wire::facts_bytes_max) forget_old_deletions();
}

void FactList::overrule(std::uint64_t claimed) {
  upto_ = std::max(upto_, claimed) + 1;
  forgotten_ = upto_;
}

bool FactList::is_lacking(const wire::Facts& told, std::uint64_t upto) {
  const bool is_version_only = told.since == told.upto;
  return (told.since > upto || is_version_only) && !is_mutant(Mutant::fact_gaps_ignored);
}

FactList::Outcome FactList::take(const wire::Facts& told, std::size_t room) {
  if (told.upto <= upto_) return Outcome::known;
  if (is_lacking(told, upto_)) return Outcome::lacking;
  std::uint64_t forgotten = told.since == 0 ? told.upto : forgotten_;
  Merged next =
      told.since == 0 ? Merged{ByteVector(told.list.begin(), told.list.end())} : merged(told.list);
  if (next.list.size() > room) {
    forgotten = told.upto;
    next = {without_deletions_upto(forgotten, next.list)};
  }
  if (next.list.size() > room) return Outcome::too_long;
  upto_ = told.upto;
  forgotten_ = forgotten;
  assign(std::move(next));
  is_urgent_ = told.is_urgent;
  if (has_deletion(told.list)) forget_old_deletions();
  return Outcome::taken;
}

void FactList::forget_old_deletions() {
  std::vector<std::uint64_t> deletions;
  for (ListReader facts(list_); facts.next() != nullptr;) {
    const wire::Fact fact = facts.take();
    if (!fact.value) deletions.push_back(fact.version);
  }
  const bool is_too_long = list_.size() > wire::facts_bytes_max;
  if (deletions.size() <= deletions_kept && !is_too_long) return;
  std::ranges::sort(deletions, std::greater());
  forgotten_ = is_too_long ? upto_ : std::max(forgotten_, deletions[deletions_kept]);
  assign({without_deletions_upto(forgotten_, list_)});
}

wire::Facts FactList::changes(const LifeId& owner, std::uint64_t since, ByteVector& buffer) const {
  wire::Facts told = version(owner);
  if (since >= upto_) return told;
  told.since = since < forgotten_ ? 0 : since;
  buffer.clear();
  const bool is_latest_only = told.since != 0 && told.since == upto_ - 1 && latest_at_ != nowhere;
  for (Bytes left = Bytes(list_).subspan(is_latest_only ? latest_at_ : 0); !left.empty();) {
    const wire::Fact fact = wire::take_valid_fact(left);
    const bool is_told = told.since == 0 ? fact.value.has_value() : fact.version > told.since;
    if (is_told) wire::append_fact(fact, buffer);
    if (is_latest_only) break;
  }
  told.list = buffer;
  return told;
}

wire::Facts FactList::version(const LifeId& owner) const {
  return {.owner = owner,
          .topic = topic_,
          .is_urgent = is_urgent_,
          .since = upto_,
          .upto = upto_,
          .list = {}};
}

}  // namespace rollcall::gossip
