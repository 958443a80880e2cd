// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/facts/fact_spread.hpp"

#include <algorithm>
#include <array>

#include "protocol/gossip/dissemination/push_targets.hpp"
#include "protocol/gossip/mutants.hpp"

namespace rollcall::gossip {
void FactSpread::add(Slot slot, std::uint8_t topic, std::uint64_t since, wire::Age age) {
  const FactList* const list = context_.table.facts().find(slot, topic);
  if (list == nullptr || is_mutant(Mutant::facts_not_spread)) return;
  const Subject subject{slot, topic};
  const LifeId& owner = context_.table.at(slot).life.id;
  const auto waiting = entries_.find(subject);
  if (waiting != entries_.end() && waiting->second.owner == owner) {
    since = std::min(since, waiting->second.since);
  }
  queue(subject, owner, since);
  const bool is_pushed =
      age == wire::Age::news && list->is_urgent() && context_.config.profile == Profile::rollcall;
  if (is_pushed) push(subject);
}

void FactSpread::push_with_record(Slot slot, wire::DatagramWriter& writer) {
  for (auto at = entries_.lower_bound({slot, 0}); at != entries_.end() && at->first.slot == slot;
       ++at) {
    const auto& [subject, entry] = *at;
    if (!context_.is_live_still(slot, entry.owner)) continue;
    const FactList* const list = context_.table.facts().find(slot, subject.topic);
    if (list == nullptr || !list->is_urgent()) continue;
    const wire::Facts told = list->changes(entry.owner, entry.since, list_);
    if (told.list.size() <= writer.facts_room() && writer.add(told)) {
      std::erase(urgent_, subject);
    } else {
      push(subject);
    }
  }
}

void FactSpread::send_to_all(std::uint8_t topic) {
  const auto entry = entries_.find({context_.self, topic});
  if (entry == entries_.end()) return;
  entry->second.since = 0;  // or all that lack an earlier change would ask this member for it
  wire::DatagramWriter writer(context_.envelope());
  std::size_t bytes = 0;
  if (put(entry->second, writer.facts_room(), writer, bytes) != Fit::fits) return;
  const Slice payload = context_.effects->keep(writer.bytes());
  for (const Slot slot : context_.table.live()) {
    if (context_.is_self(slot)) continue;
    const Address& address = context_.table.at(slot).address;
    if (context_.routes.configured_for(address) == Transport::udp) context_.send(address, payload);
  }
}

void FactSpread::only_piggyback(Slot slot, std::uint8_t topic) {
  const auto entry = entries_.find({slot, topic});
  if (entry != entries_.end()) entry->second.wants_ticks = false;
}

bool FactSpread::wants_ticks() const {
  return std::ranges::any_of(entries_, [](const auto& one) { return one.second.wants_ticks; });
}

void FactSpread::add_settings() {
  if (is_mutant(Mutant::settings_not_spread)) return;
  const Subject subject{cluster_slot, 0};
  queue(subject, {}, 0);
  push(subject);
}

void FactSpread::queue(const Subject& subject, const LifeId& owner, std::uint64_t since) {
  remove(subject);
  const Key key{.sends = 0, .newness = next_newness_--, .subject = subject};
  entries_[subject] = {.key = key, .owner = owner, .since = since};
  order_.insert(key);
}

void FactSpread::push(const Subject& subject) {
  if (std::ranges::find(urgent_, subject) == urgent_.end()) urgent_.push_back(subject);
}

void FactSpread::on_heard(Slot slot, std::uint8_t topic) {
  const auto entry = entries_.find({slot, topic});
  if (entry == entries_.end()) return;
  const Key key = entry->second.key;
  order_.erase(key);
  count(key);
}

void FactSpread::count(Key key) {
  if (++key.sends >= news_sends_max(context_)) {
    entries_.erase(key.subject);
    return;
  }
  entries_.at(key.subject).key = key;
  order_.insert(key);
}

void FactSpread::remove(const Subject& subject) {
  const auto entry = entries_.find(subject);
  if (entry == entries_.end()) return;
  order_.erase(entry->second.key);
  entries_.erase(entry);
}

void FactSpread::clear() {
  order_.clear();
  entries_.clear();
  urgent_.clear();
}

FactSpread::Fit FactSpread::put(const Entry& entry, std::size_t room, wire::DatagramWriter& writer,
                                std::size_t& bytes) {
  const Subject& subject = entry.key.subject;
  if (subject.slot == cluster_slot) {
    return writer.add(*context_.settings) ? Fit::fits : Fit::not_here;
  }
  const bool is_there = context_.is_live_still(subject.slot, entry.owner);
  const FactList* const list =
      is_there ? context_.table.facts().find(subject.slot, subject.topic) : nullptr;
  if (list == nullptr) return Fit::gone;
  wire::Facts told;
  for (const std::uint64_t since : {entry.since, list->upto() - 1}) {
    told = list->changes(entry.owner, since, list_);
    if (told.list.size() <= room) break;
  }
  if (told.list.size() > wire::DatagramWriter::facts_room_max) told = list->version(entry.owner);
  if (told.list.size() > room || !writer.add(told)) return Fit::not_here;
  bytes += std::max<std::size_t>(told.list.size(), 1);
  return Fit::fits;
}

void FactSpread::fill(wire::DatagramWriter& writer, Slot receiver) {
  if (entries_.empty()) return;
  std::array<std::size_t, 256> used{};  // by topic
  std::vector<Subject> gone;
  sent_.clear();
  std::size_t looks = 0;
  for (const Key& key : order_) {
    const std::size_t room = writer.facts_room();
    if (room == 0 || ++looks > looks_max) break;
    const Subject& subject = key.subject;
    std::size_t& bytes = used[subject.topic];
    if (bytes >= topic_bytes_max) continue;
    if (subject.slot == receiver) {  // it needs not be told, and may be the only one there is
      sent_.push_back(key);
      continue;
    }
    // The first of a topic may be as long as there is room.
    const Fit fit = put(entries_.at(subject),
                        bytes == 0 ? room : std::min(room, topic_bytes_max - bytes), writer, bytes);
    if (fit == Fit::gone) gone.push_back(subject);
    if (fit == Fit::fits) sent_.push_back(key);
  }
  for (const Subject& subject : gone) remove(subject);
  for (const Key& key : sent_) {
    order_.erase(key);
    count(key);
  }
}

void FactSpread::pack() {
  packed_.clear();
  wire::DatagramWriter writer(context_.envelope());
  std::size_t taken = 0;
  std::size_t bytes = 0;
  for (; taken < urgent_.size() && packed_.size() < datagrams_max; ++taken) {
    const auto entry = entries_.find(urgent_[taken]);
    if (entry == entries_.end()) continue;
    if (put(entry->second, writer.facts_room(), writer, bytes) != Fit::not_here) continue;
    packed_.push_back(context_.effects->keep(writer.bytes()));
    writer.begin(context_.envelope());
    const Fit fit = put(entry->second, writer.facts_room(), writer, bytes);
    ROLLCALL_CHECK(fit == Fit::fits);
  }
  if (!writer.empty()) packed_.push_back(context_.effects->keep(writer.bytes()));
  urgent_.erase(urgent_.begin(), urgent_.begin() + static_cast<std::ptrdiff_t>(taken));
}

void FactSpread::flush_if_due() {
  if (urgent_.empty() || context_.now < last_push_ + push_spacing(context_)) return;
  last_push_ = context_.now;
  pack();
  if (packed_.empty()) return;
  for (const Slot target : push_targets(context_, [](Slot) { return true; })) {
    for (const Slice payload : packed_) context_.send(context_.table.at(target).address, payload);
  }
}

}  // namespace rollcall::gossip
