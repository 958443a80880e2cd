// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/lease_notes.hpp"

#include <algorithm>

#include "protocol/consensus/raft/fields.hpp"

namespace rollcall::consensus {
namespace {

/// Version 1 of the registry's commands, and a kind that no command has: the bytes 01 80.
constexpr std::uint16_t lease_note_head = 0x8001;

ByteVector encode_note(const registry::LeaseNote& note) {
  ByteVector bytes;
  raft::FrameWriter out(bytes);
  out.word(lease_note_head);
  for (const auto& [granted, left] : note) {
    out.word(granted);
    out.word(static_cast<std::uint64_t>(left.count()));
  }
  return bytes;
}

std::optional<registry::LeaseNote> decode_note(Bytes bytes) {
  raft::FrameReader in(bytes);
  if (in.word<std::uint16_t>() != lease_note_head) return std::nullopt;
  registry::LeaseNote note;
  while (in.is_good() && in.left() > 0) {
    const auto granted = in.word<std::uint64_t>();
    note[granted] = Duration(static_cast<Duration::rep>(in.number()));
  }
  if (!in.is_whole()) return std::nullopt;
  return note;
}

}  // namespace

void LeaseNotes::on_leading(const Moment& moment) {
  const bool resumes = std::exchange(led_term_, moment.leadership.term) == moment.leadership.term;
  if (resumes || term_ != moment.leadership.previous_term) noted_.clear();
  keeper_.on_leading(moment.registry, moment.now, noted_);
  proposed_.reset();
  leads_since_ = moment.now;
  due_ = moment.now + (noted_.empty() ? Timing::lease_note_interval : Duration());
  if (resumes || moment.leadership.previous_term == 0) due_ = never;
  // A leader resumes its term when a merge or an alarm is called off. Its keeper has begun anew.
  if (!resumes) own_.clear();
  for (const std::uint64_t granted : own_) keeper_.withdraw(granted);
}

bool LeaseNotes::on_committed(const Committed& entry) {
  const auto note = decode_note(entry.command);
  if (!note) return false;
  if (std::exchange(term_, entry.term) != entry.term) noted_.clear();
  for (const auto& [granted, left] : *note) {
    noted_[granted] = left;
    if (left != Duration::zero()) continue;
    noted_.erase(granted);
    own_.erase(granted);
  }
  keeper_.on_note_committed(*note);
  if (proposed_ == entry.command) proposed_.reset();
  return true;
}

/// The intervals grow with the time in office, so that long leases cost few entries.
ByteVector LeaseNotes::next_entry(Instant now) {
  registry::LeaseNote note = keeper_.withdrawals();
  while (note.size() > registry::LeaseKeeper::noted_max) note.erase(note.begin());
  if (now >= due_) {
    note.merge(keeper_.note_silent(now));
    due_ = now + std::max(Timing::lease_note_interval, (now - leads_since_) / 4);
  }
  for (const auto& [granted, left] : note) own_.insert(granted);
  return proposed_.emplace(encode_note(note));
}

Instant LeaseNotes::next_deadline(Instant now) const {
  if (proposed_) return never;
  if (!keeper_.withdrawals().empty()) return now;
  return keeper_.has_silent() ? std::max(due_, now) : never;
}

}  // namespace rollcall::consensus
