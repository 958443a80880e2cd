// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/dissemination/gossip.hpp"

#include <algorithm>
#include <vector>

#include "protocol/gossip/facts/topics.hpp"
#include "protocol/gossip/mutants.hpp"

namespace rollcall::gossip {

void Gossip::announce(Slot slot, wire::Age age, std::optional<LifeId> witness) {
  if (is_mutant(Mutant::news_not_spread)) return;
  stop_awaiting(slot);
  if (journal_) journal_->note(slot);
  queue_.add(slot, age, witness);
  if (context_.config.profile == Profile::rollcall) push_.add(slot, age, witness);
  schedule_tick();
}

void Gossip::mention(Slot slot) {
  if (journal_) journal_->note(slot);
  queue_.add(slot, wire::Age::history);
  schedule_tick();
}

void Gossip::on_heard(Slot slot, const LifeId& witness) {
  if (stop_awaiting(slot)) return announce(slot, wire::Age::news);
  queue_.on_heard(slot, witness);
}

bool Gossip::uses_introductions() const {
  return context_.config.profile == Profile::rollcall && !journal_ &&
         !context_.routes.prefers_links() && context_.others() > push_fanout(context_);
}

void Gossip::await_introduction(Slot slot) {
  newcomers_.push_back({context_.table.at(slot).life.id, context_.now + introduction_timeout});
}

bool Gossip::stop_awaiting(Slot slot) {
  const auto is_it = [&](const Newcomer& one) {
    return one.life == context_.table.at(slot).life.id;
  };
  return std::erase_if(newcomers_, is_it) > 0;
}

void Gossip::announce_overdue() {
  while (!newcomers_.empty() && newcomers_.front().due <= context_.now) {
    const auto slot = context_.table.find(newcomers_.front().life);
    newcomers_.erase(newcomers_.begin());
    if (slot && context_.table.at(*slot).state == State::alive) announce(*slot, wire::Age::news);
  }
}

void Gossip::announce_settings() {
  facts_.add_settings();
  schedule_tick();
}

void Gossip::announce_facts(Slot slot, std::uint8_t topic, std::uint64_t since, wire::Age age) {
  if (journal_) {
    journal_->note(slot, topic);
    const bool is_of_newcomer = since == 0 && Topic{topic} != Topic::events;
    if (is_of_newcomer || !rules_of(Topic{topic}).is_urgent) return;
  }
  if (Topic{topic} == Topic::coordinates && !context_.gossips_coordinates()) return;
  const bool is_carried = age == wire::Age::news && push_.carry_facts(slot);
  facts_.add(slot, topic, since, is_carried ? wire::Age::history : age);
  if (context_.is_self(slot) && !is_carried && is_sent_to_all(topic)) facts_.send_to_all(topic);
  schedule_tick();
}

bool Gossip::is_sent_to_all(std::uint8_t topic) const {
  return Topic{topic} == Topic::coordinates && context_.config.profile == Profile::rollcall &&
         !context_.routes.prefers_links();
}

void Gossip::on_told_by_owner(Slot slot, std::uint8_t topic) {
  if (is_sent_to_all(topic)) facts_.only_piggyback(slot, topic);
}

ChangeJournal& Gossip::begin_batches() {
  journal_ = std::make_unique<ChangeJournal>(context_);
  // The server hears of these from their owners.
  newcomers_.clear();
  for (const Slot slot : context_.table.live()) {
    if (context_.table.at(slot).state == State::alive) queue_.remove(slot);
  }
  if (!facts_.has_settings()) facts_.clear();
  return *journal_;
}

void Gossip::end_batches(std::uint64_t delivered) {
  const std::unique_ptr<ChangeJournal> ended = std::move(journal_);
  context_.batch_interval = {};
  for (const auto& [subject, number] : ended->entries()) {
    const auto [slot, topic] = subject;
    if (number <= delivered || !context_.table.is_used(slot)) continue;
    if (topic != ChangeJournal::record) {
      announce_facts(slot, static_cast<std::uint8_t>(topic), 0, wire::Age::news);
    } else if (context_.table.at(slot).state == State::alive) {
      announce(slot, wire::Age::news);
    }
  }
}

bool Gossip::defer(Slot slot) {
  if (journal_) journal_->note(slot);
  return journal_ != nullptr;
}

void Gossip::clear() {
  queue_.clear();
  push_.clear();
  newcomers_.clear();
  facts_.clear();
  next_tick_ = never;
  awaits_others_ = false;
}

void Gossip::schedule_tick() {
  awaits_others_ = false;
  if (next_tick_ != never) return;
  const Duration interval = context_.config.gossip_interval;
  if (context_.config.profile == Profile::rollcall) {
    next_tick_ = context_.now + context_.prng.between(interval / 2, interval);
  } else if (context_.config.swim.gossip_ticks) {
    // As published: a tick of fixed length, at a phase of each member's own.
    const Duration due = context_.now - last_tick_;
    next_tick_ = due < interval ? last_tick_ + interval
                                : context_.now + context_.prng.between(Duration::zero(), interval);
  }
}

void Gossip::on_deadline() {
  announce_overdue();
  if (context_.now < next_tick_) return;
  next_tick_ = never;
  last_tick_ = context_.now;
  if (queue_.empty() && !facts_.wants_ticks()) return;
  const std::size_t fanout =
      context_.config.profile == Profile::swim && context_.config.gossip_fanout != 0
          ? context_.config.gossip_fanout
          : tick_fanout;
  awaits_others_ = context_.others() == 0;
  if (awaits_others_ && queue_.empty()) facts_.clear();
  if (awaits_others_) return;
  const std::vector<Slot> targets = context_.pick_live(fanout, [](Slot) { return true; });
  for (const Slot target : targets) {
    wire::DatagramWriter writer(context_.envelope());
    queue_.fill(writer, facts_.room_wanted());
    facts_.fill(writer, target);
    if (!writer.empty()) context_.send(context_.table.at(target).address, writer);
  }
  if (!queue_.empty() || facts_.wants_ticks()) schedule_tick();
}

}  // namespace rollcall::gossip
