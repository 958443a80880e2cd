// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/dissemination/change_journal.hpp"

namespace rollcall::gossip {

void ChangeJournal::note(Slot slot, int topic) {
  entries_[{slot, topic}] = ++newest_;
  noted_at_ = context_.now;
}

void ChangeJournal::note_everything() {
  for (const Slot slot : context_.table.live()) {
    note(slot);
    for (const FactList& list : context_.table.facts().of(slot)) note(slot, list.topic());
  }
}

wire::Batch ChangeJournal::read(Cursor& cursor) {
  const Cursor from = std::exchange(cursor, {newest_, newest_});
  wire::Batch batch;
  if (std::min(from.records, from.facts) == newest_) return batch;
  const MemberTable& table = context_.table;
  std::size_t bytes = 0;
  for (const auto& [subject, number] : entries_) {
    const auto [slot, topic] = subject;
    if (number <= (topic == record ? from.records : from.facts) || !table.is_used(slot)) continue;
    if (topic == record) {
      batch.records.emplace_back(to_update(table.at(slot))).age = wire::Age::history;
      continue;
    }
    const FactList* const list = table.facts().find(slot, static_cast<std::uint8_t>(topic));
    if (list == nullptr || bytes + list->size() > batch_facts_bytes_max) continue;
    if (lists_.size() == batch.facts.size()) lists_.emplace_back();
    batch.facts.push_back(list->changes(table.at(slot).life.id, 0, lists_[batch.facts.size()]));
    bytes += list->size();
  }
  return batch;
}

}  // namespace rollcall::gossip
