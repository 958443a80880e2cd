// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/dissemination/batch_server.hpp"

#include <algorithm>
#include <vector>

namespace rollcall::gossip {
namespace {

constexpr Duration offer_tick = std::chrono::milliseconds(50);
constexpr Duration offer_gap_max = std::chrono::seconds(1);

}  // namespace

void BatchServer::on_newcomer(Slot slot) {
  if (is_serving()) {
    if (pending_.empty()) before_pending_ = gossip_.journal()->newest() - 1;
    pending_.insert(slot);
  }
  if (context_.now - std::exchange(last_join_, context_.now) > join_gap_max) joins_ = 0;
  // The first batch of each member has everything, which a few joins do not justify.
  if (++joins_ < std::max(joins_min, context_.table.live_count() / 4)) return;
  if (gossip_.journal() != nullptr || context_.config.profile != Profile::rollcall) return;
  if (!can_serve_all()) return;
  began_ = next_tick_ = context_.now;
  gossip_.begin_batches().note_everything();
  update_interval();
}

bool BatchServer::can_serve_all() const {
  return context_.table.live_count() <= members_max;
}

/// Keeps the requests below about 500 a second.
std::uint16_t BatchServer::update_interval() {
  constexpr Duration per_member = std::chrono::milliseconds(2);
  const auto members = static_cast<std::int64_t>(context_.table.live_count());
  context_.batch_interval = std::clamp(per_member * members, interval_min, interval_max);
  return static_cast<std::uint16_t>(context_.batch_interval / std::chrono::milliseconds(1));
}

std::uint16_t BatchServer::on_welcome(StreamId id, const LifeId& life) {
  if (!is_serving() || !context_.table.find(life)) return 0;
  const std::uint64_t told = pending_.empty() ? gossip_.journal()->newest() : before_pending_;
  readers_[id] = {.life = life, .cursor = {.records = told, .facts = 0}};
  if (context_.now == began_) offer();
  return update_interval();
}

void BatchServer::on_request(StreamId id, const LifeId& life) {
  if (!is_serving()) return context_.reply(id, wire::Batch{}, AfterReply::close);
  // A member that has taken an offer goes first. It does not know how long the queue is, and would
  // give up.
  if (readers_.try_emplace(id, Reader{life}).second && !held_.empty()) {
    held_.emplace_front(id, held_.front().second);
  } else {
    held_.emplace_back(id, context_.now);
  }
  std::erase_if(unconfirmed_, [id](const auto& one) { return one.first == id; });
  answer_some();
}

Instant BatchServer::next_answer() const {
  if (held_.empty()) return never;
  const auto [id, since] = held_.front();
  const ChangeJournal& journal = *gossip_.journal();
  const Duration interval = context_.batch_interval;
  const auto reader = readers_.find(id);
  // Even without news: only then can the reader send its own.
  Instant due = since + interval;
  if (reader == readers_.end() || reader->second.cursor.facts < journal.newest()) {
    const bool is_new = reader == readers_.end() || reader->second.is_new;
    due = std::clamp(journal.noted_at() + interval / 10, is_new ? since : since + interval / 2,
                     since + std::min(4 * interval, hold_max));
  }
  if (unconfirmed_.size() < window) return due;
  return std::max(due, unconfirmed_.front().second + confirmation_time);
}

void BatchServer::answer_some() {
  while (next_answer() <= context_.now) {
    const auto reader = readers_.find(held_.front().first);
    held_.pop_front();
    if (reader == readers_.end()) continue;
    wire::Batch batch = gossip_.journal()->read(reader->second.cursor);
    batch.wait_ms = update_interval();
    if (std::exchange(reader->second.is_new, false)) last_first_batch_ = context_.now;
    if (unconfirmed_.size() == window) unconfirmed_.pop_front();
    unconfirmed_.emplace_back(reader->first, context_.now);
    pending_.clear();
    context_.reply(reader->first, std::move(batch), AfterReply::keep_open);
  }
}

void BatchServer::stop() {
  if (!is_serving()) return;
  next_tick_ = never;
  joins_ = 0;
  for (const auto& [id, since] : std::exchange(held_, {})) {
    if (readers_.contains(id)) context_.reply(id, wire::Batch{}, AfterReply::close);
  }
  readers_.clear();
  next_offers_.clear();
  unconfirmed_.clear();
  pending_.clear();
  gossip_.end_batches(gossip_.journal()->newest());
}

bool BatchServer::is_over() const {
  const ChangeJournal& journal = *gossip_.journal();
  const Duration quiet = join_gap_max + 3 * context_.batch_interval;
  if (context_.now >=
      std::min(began_ + time_max, std::max(last_join_, last_first_batch_) + 8 * quiet)) {
    return true;
  }
  const auto has_all = [&](const auto& one) { return one.second.cursor.facts == journal.newest(); };
  return context_.now - std::max(journal.noted_at(), last_first_batch_) >= quiet &&
         std::ranges::all_of(readers_, has_all);
}

void BatchServer::offer() {
  std::vector<LifeId> reading;
  reading.reserve(readers_.size());
  for (const auto& [id, reader] : readers_) reading.push_back(reader.life);
  std::ranges::sort(reading);
  wire::DatagramWriter writer(context_.envelope());
  const bool fits = writer.add(wire::notice(wire::Notice::batch_offer));
  ROLLCALL_CHECK(fits);
  for (const Slot slot : context_.table.live()) {
    const Record& record = context_.table.at(slot);
    if (context_.is_self(slot) || std::ranges::binary_search(reading, record.life.id)) continue;
    if (context_.now < next_offers_[slot]) continue;
    next_offers_[slot] = context_.now + std::min(context_.now - began_, offer_gap_max);
    context_.send(record.address, writer);
  }
}

void BatchServer::on_deadline() {
  answer_some();
  if (context_.now < next_tick_) return;
  if (is_over() || !can_serve_all()) return stop();
  next_tick_ = context_.now + offer_tick;
  offer();
}

}  // namespace rollcall::gossip
