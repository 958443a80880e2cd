// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/dissemination/eager_push.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "protocol/gossip/dissemination/push_targets.hpp"

namespace rollcall::gossip {

void EagerPush::add(Slot slot, wire::Age age, std::optional<LifeId> witness) {
  if (pending_.empty()) backlog_ = backlog_min;
  const News news{slot, context_.table.at(slot).life.id, age, witness};
  const auto subject = [](const News& one) { return std::tie(one.life, one.age, one.witness); };
  if (!pending_.empty() && subject(pending_.back()) == subject(news)) return;
  pending_.push_back(news);
  if (pending_.size() >= backlog_) drop_repeats();
}

void EagerPush::postpone() {
  not_before_ = context_.now + std::chrono::microseconds(1);
  last_flush_ = context_.now - spacing_max;  // a newcomer's earlier pushes went to nobody
}

bool EagerPush::carry_facts(Slot slot) {
  const Record& record = context_.table.at(slot);
  if (pending_.empty() || pending_.back().life != record.life.id) return false;
  pending_.back().has_facts = true;
  return true;
}

/// News is composed from the record as it is when it is sent, so a repeat would say the same. With
/// long records only a few leave in each flush.
void EagerPush::drop_repeats() {
  std::set<News> seen;
  std::vector<News> kept;
  for (const News& news : pending_) {
    if (compose(news) && seen.insert(news).second) kept.push_back(news);
  }
  pending_ = std::move(kept);
  backlog_ = std::max(backlog_min, 2 * pending_.size());
}

std::optional<wire::Update> EagerPush::compose(const News& news) const {
  if (!context_.table.is_used(news.slot)) return std::nullopt;
  const Record& record = context_.table.at(news.slot);
  if (record.life.id != news.life) return std::nullopt;  // the new life has its own entry
  wire::Update update = compose_update(record);
  update.age = news.age;
  if (news.witness) update.witness = *news.witness;
  return update;
}

Duration push_spacing(const Context& context) {
  return std::clamp(context.health.lag(), EagerPush::spacing, EagerPush::spacing_max);
}

std::vector<Slot> ring_neighbours(const Context& context) {
  const Ring& ring = context.table.ring();
  if (!is_live(context.self_record().state) || ring.size() < 2) return {};
  const std::size_t place = context.table.ring_index(context.self);
  return {ring[(place + 1) % ring.size()], ring[(place + ring.size() - 1) % ring.size()]};
}

void EagerPush::flush_if_due() {
  if (context_.now < next_deadline()) return;
  last_flush_ = context_.now;
  // A member needs no news of itself; accusations reach it by tell_subjects().
  const std::optional<Slot> only_about =
      pending_.size() == 1 ? std::optional(pending_.front().slot) : std::nullopt;
  tell_subjects();
  const std::vector<Slot> targets =
      push_targets(context_, [&](Slot slot) { return slot != only_about; });
  pack();
  for (const Slot target : targets) {
    for (const Slice payload : packed_) context_.send(context_.table.at(target).address, payload);
  }
}

/// A member that this node accuses or declares failed hears it from this node: if it lives, it
/// can answer. Others do not repeat it to the member, who would get N copies.
void EagerPush::tell_subjects() {
  for (const News& news : pending_) {
    const auto update = compose(news);
    if (!update || update->witness != context_.self_record().life.id) continue;
    if (update->state != State::suspect && update->state != State::failed) continue;
    wire::DatagramWriter writer(context_.envelope());
    if (writer.add(*update)) context_.send(update->address, writer);
  }
}

void EagerPush::pack() {
  packed_.clear();
  wire::DatagramWriter writer(context_.envelope());
  std::size_t taken = 0;
  while (taken < pending_.size() && packed_.size() < datagrams_max) {
    writer.begin(context_.envelope());
    while (taken < pending_.size()) {
      const News& news = pending_[taken];
      const auto update = compose(news);
      if (update && !writer.add(*update)) break;
      if (update && news.has_facts) facts_.push_with_record(news.slot, writer);
      ++taken;
    }
    if (!writer.empty()) packed_.push_back(context_.effects->keep(writer.bytes()));
  }
  pending_.erase(pending_.begin(), pending_.begin() + static_cast<std::ptrdiff_t>(taken));
}

}  // namespace rollcall::gossip
