// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/facts/fact_keeper.hpp"

#include <algorithm>
#include <utility>

#include "protocol/gossip/membership/own_word.hpp"
#include "protocol/gossip/mutants.hpp"
#include "protocol/wire/signed_text.hpp"

namespace rollcall::gossip {
namespace {

/// Nothing: they are not gossiped. Whoever gets hundreds of lists at once was behind the others,
/// and those that are behind too make their own comparison.
std::optional<wire::Age> age_in(const wire::FactsExchange& exchange, wire::Age age) {
  constexpr std::size_t gossiped_max = 128;
  if (age == wire::Age::history && exchange.facts.size() > gossiped_max) return std::nullopt;
  return age;
}

}  // namespace

// --- This member's own -----------------------------------------------------------------------

bool FactKeeper::fill(FactList& list, const FactMap& facts) const {
  const Notary* const notary = context_.config.notary;
  if (notary == nullptr) return list.set(facts);
  FactMap all = facts;
  if (const auto proof = list.find(wire::proof_key)) all.emplace(wire::proof_key, *proof);
  if (!list.set(all)) return false;
  sign(list, context_.self_record().life.id, *notary);
  return true;
}

FactList FactKeeper::own_list(Topic topic) const {
  const auto number = static_cast<std::uint8_t>(topic);
  const FactList* const known = context_.table.facts().find(context_.self, number);
  return known != nullptr ? *known : FactList(number, rules_of(topic).is_urgent);
}

void FactKeeper::put_own(FactList list) {
  if (!is_live(context_.self_record().state)) return;
  const std::uint8_t topic = list.topic();
  const std::uint64_t before = version_of(context_.self, topic);
  context_.table.put_facts(context_.self, std::move(list));
  if (context_.is_taking_part()) {
    gossip_.announce_facts(context_.self, topic, before, wire::Age::news);
  }
}

bool FactKeeper::set_own(Topic topic, FactMap facts) {
  FactList list = own_list(topic);
  const bool has_changed = fill(list, facts);
  own_[topic] = std::move(facts);
  if (has_changed) put_own(std::move(list));
  return has_changed;
}

void FactKeeper::change_own(Topic topic, const FactChanges& changes) {
  for (const auto& [key, value] : changes) {
    own_[topic].erase(key);
    if (value) own_[topic].emplace(key, *value);
  }
  FactList list = own_list(topic);
  list.change(changes);
  if (const Notary* const notary = context_.config.notary) {
    sign(list, context_.self_record().life.id, *notary);
  }
  put_own(std::move(list));
}

void FactKeeper::on_own_life() {
  if (!is_live(context_.self_record().state)) return;
  for (const auto& [topic, facts] : own_) {
    const auto number = static_cast<std::uint8_t>(topic);
    if (context_.table.facts().find(context_.self, number) != nullptr) continue;
    FactList list(number, rules_of(topic).is_urgent);
    if (fill(list, facts)) put_own(std::move(list));
  }
}

void FactKeeper::announce_own() {
  for (const FactList& list : context_.table.facts().of(context_.self)) {
    gossip_.announce_facts(context_.self, list.topic(), 0, wire::Age::news);
  }
}

/// Somebody tells of a version that this member never made: a mistake, a forgery, or its own past.
void FactKeeper::overrule(std::uint8_t topic, std::uint64_t claimed) {
  if (context_.now < next_overruling_) return;
  next_overruling_ = context_.now + overrule_spacing;
  const FactList* const known = context_.table.facts().find(context_.self, topic);
  FactList list = known != nullptr ? *known : FactList(topic, true);
  list.overrule(claimed);
  if (const Notary* const notary = context_.config.notary) {
    sign(list, context_.self_record().life.id, *notary);
  }
  context_.table.put_facts(context_.self, std::move(list));
  gossip_.announce_facts(context_.self, topic, 0, wire::Age::news);
  refuse(context_.self, "this member never announced them");
}

// --- Others' ---------------------------------------------------------------------------------

std::uint64_t FactKeeper::version_of(Slot slot, std::uint8_t topic) const {
  const FactList* const known = context_.table.facts().find(slot, topic);
  return known != nullptr ? known->upto() : 0;
}

void FactKeeper::refuse(Slot slot, const std::string& why) {
  ++context_.counters.datagrams_refused;
  if (context_.now < next_report_) return;
  next_report_ = context_.now + report_spacing;
  context_.warn("facts about '" + context_.table.at(slot).name + "' were ignored: " + why);
}

bool FactKeeper::is_plausible(Slot slot, std::uint64_t upto, std::uint64_t known) {
  if (upto - known <= jump_max) return true;
  refuse(slot,
         "version " + std::to_string(upto) + " is implausibly far above " + std::to_string(known));
  return false;
}

void FactKeeper::on_told(const wire::Facts& told, const LifeId& teller) {
  learn(told, context_.table.find(teller), wire::Age::news);
}

/// Of a life that is not known (yet) nothing can be kept: digests will tell that it lacks.
void FactKeeper::learn(const wire::Facts& told, std::optional<Slot> teller,
                       std::optional<wire::Age> age) {
  const auto slot = context_.table.find(told.owner);
  if (!slot || !is_live(context_.table.at(*slot).state)) return;
  const std::uint64_t known = version_of(*slot, told.topic);
  if (told.upto == known) gossip_.facts().on_heard(*slot, told.topic);
  if (told.upto <= known || !is_plausible(*slot, told.upto, known)) return;
  if (context_.is_self(*slot)) return overrule(told.topic, told.upto);
  if (FactList::is_lacking(told, known)) {
    if (teller && age) note_lack({*slot, told.topic}, *teller, *age);
    return;
  }
  take(*slot, told, age);
  if (teller == slot) gossip_.on_told_by_owner(*slot, told.topic);
}

void FactKeeper::take(Slot slot, const wire::Facts& told, std::optional<wire::Age> age) {
  const FactTable& table = context_.table.facts();
  const FactList* const known = table.find(slot, told.topic);
  FactList list = known != nullptr ? *known : FactList(told.topic, told.is_urgent);
  const std::uint64_t before = list.upto();
  const std::size_t others = table.bytes_of(slot) - list.size();
  switch (list.take(told, wire::facts_bytes_max - std::min(others, wire::facts_bytes_max))) {
    case FactList::Outcome::known:
    case FactList::Outcome::lacking:
      return;
    case FactList::Outcome::too_long:
      return refuse(
          slot, "they are longer than " + std::to_string(wire::facts_bytes_max) + " bytes in all");
    case FactList::Outcome::taken:
      break;
  }
  const std::string_view why = objection(list, context_.table.at(slot), context_.config);
  if (!why.empty()) {
    ++context_.counters.unproven;
    return refuse(slot, std::string(why));
  }
  context_.table.put_facts(slot, std::move(list));
  context_.last_change = context_.now;
  lacks_.erase(Subject{slot, told.topic});
  if (rules_of(Topic{told.topic}).is_of_member) {
    context_.publish(EventKind::member_update, context_.table.at(slot));
  } else if (rules_of(Topic{told.topic}).is_for_world) {
    context_.effects->add(FactsTold{Topic{told.topic}, context_.table.at(slot).name});
  }
  if (age) gossip_.announce_facts(slot, told.topic, before, *age);
}

// --- Asking for what is lacking --------------------------------------------------------------

void FactKeeper::note_lack(const Subject& subject, Slot teller, wire::Age age) {
  if (context_.is_self(teller)) return;
  Lack& lack = lacks_[subject];
  const LifeId& owner = context_.table.at(subject.slot).life.id;
  if (lack.asked && lack.owner == owner) return;
  lack = {.owner = owner, .teller = teller, .age = age, .asked = {}};
}

std::vector<wire::FactsMark> FactKeeper::marks_of(ExchangeId id) const {
  std::vector<wire::FactsMark> marks;
  for (const auto& [subject, lack] : lacks_) {
    if (lack.asked != id || !context_.is_live_still(subject.slot, lack.owner)) continue;
    marks.push_back({lack.owner, subject.topic, version_of(subject.slot, subject.topic)});
  }
  return marks;
}

void FactKeeper::flush() {
  while (!lacks_.empty() && exchanges_.count(ExchangePurpose::facts) < pulls_max) {
    const auto next =
        std::ranges::find_if(lacks_, [](const auto& one) { return !one.second.asked; });
    if (next == lacks_.end()) return;
    ask(next->second.teller);
  }
}

/// Everything that this member has told of, on one stream.
void FactKeeper::ask(Slot teller) {
  const auto is_of_teller = [&](const auto& one) {
    return !one.second.asked && one.second.teller == teller;
  };
  if (!context_.table.is_used(teller) || !is_live(context_.table.at(teller).state)) {
    std::erase_if(lacks_, is_of_teller);
    return;
  }
  wire::FactsExchange request;
  for (const auto& [subject, lack] : lacks_) {
    if (lack.asked || lack.teller != teller) continue;
    request.wanted.push_back({lack.owner, subject.topic, version_of(subject.slot, subject.topic)});
  }
  const Record& record = context_.table.at(teller);
  const auto id = exchanges_.start({.purpose = ExchangePurpose::facts,
                                    .to = record.address,
                                    .slot = teller,
                                    .life = record.life.id},
                                   request, context_.config.exchange_timeout);
  if (!id) {
    std::erase_if(lacks_, is_of_teller);
    return;
  }
  for (auto& [subject, lack] : lacks_) {
    if (!lack.asked && lack.teller == teller) lack.asked = id;
  }
}

void FactKeeper::on_exchange_ended(ExchangeId id) {
  std::erase_if(lacks_, [id](const auto& one) { return one.second.asked == id; });
}

// --- Comparison ------------------------------------------------------------------------------

std::vector<std::uint64_t> FactKeeper::buckets() const {
  std::vector<std::uint64_t> buckets(MemberTable::bucket_count);
  for (const Slot slot : context_.table.live()) {
    buckets[MemberTable::bucket_of(context_.table.name_hash(slot))] +=
        context_.table.facts().digest_of(slot);
  }
  return buckets;
}

void FactKeeper::compare(ExchangeId id) {
  exchanges_.go_on(id, wire::FactsOpen{buckets()}, context_.config.exchange_timeout);
}

wire::FactsMarks FactKeeper::answer(const wire::FactsOpen& open) const {
  wire::FactsMarks answer;
  const std::vector<std::uint64_t> own = buckets();
  if (open.buckets.size() != own.size()) return answer;
  std::vector<bool> differs(own.size());
  for (std::size_t i = 0; i < own.size(); ++i) {
    differs[i] = open.buckets[i] != own[i];
    if (differs[i]) answer.buckets.push_back(static_cast<std::uint16_t>(i));
  }
  for (const Slot slot : context_.table.slots()) {
    if (!differs[MemberTable::bucket_of(context_.table.name_hash(slot))]) continue;
    for (const FactList& list : context_.table.facts().of(slot)) {
      answer.marks.push_back({context_.table.at(slot).life.id, list.topic(), list.upto()});
    }
  }
  return answer;
}

/// Notes what the other side has more of, and gives all that it has.
std::map<FactKeeper::Subject, std::uint64_t> FactKeeper::compare_marks(
    ExchangeId id, Slot teller, const std::vector<wire::FactsMark>& marks) {
  std::map<Subject, std::uint64_t> theirs;
  for (const wire::FactsMark& mark : marks) {
    const auto slot = context_.table.find(mark.owner);
    if (!slot || !is_live(context_.table.at(*slot).state)) continue;
    const Subject subject{*slot, mark.topic};
    theirs[subject] = mark.upto;
    const std::uint64_t known = version_of(*slot, mark.topic);
    if (mark.upto <= known || !is_plausible(*slot, mark.upto, known)) continue;
    if (context_.is_self(*slot)) {
      overrule(mark.topic, mark.upto);
    } else {
      lacks_.try_emplace(subject, Lack{mark.owner, teller, wire::Age::history, id});
    }
  }
  return theirs;
}

/// Asks for what the other side has more of, and tells what it lacks.
void FactKeeper::on_marks(ExchangeId id, const wire::FactsMarks& marks) {
  const Exchange* const exchange = exchanges_.find(id);
  if (exchange == nullptr || !exchange->slot) return exchanges_.end(id);
  const auto theirs = compare_marks(id, *exchange->slot, marks.marks);
  wire::FactsExchange request{.wanted = marks_of(id), .facts = {}};
  lists_.clear();
  std::size_t room = answer_bytes_max;
  for (const Slot slot : context_.table.slots()) {
    const auto bucket =
        static_cast<std::uint16_t>(MemberTable::bucket_of(context_.table.name_hash(slot)));
    if (!std::ranges::binary_search(marks.buckets, bucket)) continue;
    for (const FactList& list : context_.table.facts().of(slot)) {
      const auto their = theirs.find(Subject{slot, list.topic()});
      const std::uint64_t have = their == theirs.end() ? 0 : their->second;
      add_changes({context_.table.at(slot).life.id, list.topic(), have}, room, request);
    }
  }
  if (request.wanted.empty() && request.facts.empty()) return exchanges_.end(id);
  exchanges_.go_on(id, request, context_.config.exchange_timeout);
}

void FactKeeper::add_changes(const wire::FactsMark& wanted, std::size_t& room,
                             wire::FactsExchange& answer) {
  const auto slot = context_.table.find(wanted.owner);
  if (!slot) return;
  const FactList* const list = context_.table.facts().find(*slot, wanted.topic);
  if (list == nullptr || list->upto() <= wanted.upto) return;
  const wire::Facts told = list->changes(wanted.owner, wanted.upto, lists_.emplace_back());
  if (told.list.size() > room) {
    lists_.pop_back();
    return;
  }
  room -= told.list.size();
  answer.facts.push_back(told);
}

wire::FactsExchange FactKeeper::answer(const wire::FactsExchange& asked) {
  for (const wire::Facts& told : asked.facts) {
    learn(told, std::nullopt, age_in(asked, wire::Age::history));
  }
  wire::FactsExchange answer;
  lists_.clear();
  std::size_t room = answer_bytes_max;
  for (const wire::FactsMark& wanted : asked.wanted) add_changes(wanted, room, answer);
  return answer;
}

/// What did not fit one answer is asked for in the next, as long as each brings something.
void FactKeeper::on_facts(ExchangeId id, const wire::FactsExchange& told) {
  const std::size_t lacked = marks_of(id).size();
  for (const wire::Facts& facts : told.facts) {
    const auto slot = context_.table.find(facts.owner);
    const auto lack = slot ? lacks_.find(Subject{*slot, facts.topic}) : lacks_.end();
    learn(facts, std::nullopt,
          age_in(told, lack == lacks_.end() ? wire::Age::history : lack->second.age));
  }
  const std::vector<wire::FactsMark> still = marks_of(id);
  if (still.empty() || still.size() >= lacked) {
    on_exchange_ended(id);
    return exchanges_.end(id);
  }
  exchanges_.go_on(id, wire::FactsExchange{.wanted = still, .facts = {}},
                   context_.config.exchange_timeout);
}

}  // namespace rollcall::gossip
