// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "core/facts/fact_list.hpp"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "base/check.hpp"
#include "core/mutants.hpp"

namespace rollcall::core {
namespace {

/// Reads facts that are known to be valid, with a look at the next.
class ListReader {
 public:
  explicit ListReader(Bytes list) : in_(list) { step(); }

  [[nodiscard]] const wire::Fact* next() const { return next_ ? &*next_ : nullptr; }
  wire::Fact take() {
    const wire::Fact taken = *next_;
    step();
    return taken;
  }

 private:
  void step() {
    next_.reset();
    if (in_.at_end()) return;
    const auto fact = in_.next();
    ROLLCALL_CHECK(fact.has_value());
    next_ = *fact;
  }

  wire::FactReader in_;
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

/// What both say; where they differ, what has changed. The runs between changes are copied whole.
ByteVector merged(Bytes old, Bytes changes) {
  ByteVector list;
  list.reserve(old.size() + changes.size());
  ListReader known(old);
  for (ListReader changed(changes); changed.next() != nullptr;) {
    const wire::Fact fact = changed.take();
    std::size_t run = 0;
    while (known.next() != nullptr && known.next()->key < fact.key) {
      run += wire::encoded_bytes(known.take());
    }
    list.insert(list.end(), old.begin(), old.first(run).end());
    if (known.next() != nullptr && known.next()->key == fact.key) {
      run += wire::encoded_bytes(known.take());
    }
    old = old.subspan(run);
    wire::append_fact(fact, list);
  }
  list.insert(list.end(), old.begin(), old.end());
  return list;
}

bool has_deletion(Bytes list) {
  for (ListReader facts(list); facts.next() != nullptr;) {
    if (!facts.take().value) return true;
  }
  return false;
}

}  // namespace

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
  list_ = std::move(list);
  forget_old_deletions();
  return true;
}

void FactList::change(const FactChanges& changes) {
  ByteVector list;
  for (const auto& [key, value] : changes) wire::append_fact({++upto_, key, value}, list);
  list_ = merged(list_, list);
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
  std::uint64_t forgotten = forgotten_;
  ByteVector list(told.list.begin(), told.list.end());
  if (told.since == 0) {
    forgotten = told.upto;
  } else {
    list = merged(list_, told.list);
  }
  if (list.size() > room) {
    forgotten = told.upto;
    list = without_deletions_upto(forgotten, list);
  }
  if (list.size() > room) return Outcome::too_long;
  upto_ = told.upto;
  forgotten_ = forgotten;
  list_ = std::move(list);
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
  list_ = without_deletions_upto(forgotten_, list_);
}

wire::Facts FactList::changes(const LifeId& owner, std::uint64_t since, ByteVector& buffer) const {
  wire::Facts told = version(owner);
  if (since >= upto_) return told;
  told.since = since < forgotten_ ? 0 : since;
  buffer.clear();
  for (ListReader facts(list_); facts.next() != nullptr;) {
    const wire::Fact fact = facts.take();
    const bool is_told = told.since == 0 ? fact.value.has_value() : fact.version > told.since;
    if (is_told) wire::append_fact(fact, buffer);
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

}  // namespace rollcall::core
