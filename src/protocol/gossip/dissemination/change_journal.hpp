// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <utility>

#include "protocol/gossip/context.hpp"

namespace rollcall::gossip {

/// Numbers the changes of records and facts, so that a reader gets each one once.
///
/// Limits: one entry for each record and each topic of a member. A batch has at most
///         batch_facts_bytes_max of facts; anti-entropy finds the rest.
class ChangeJournal {
 public:
  static constexpr std::size_t batch_facts_bytes_max = std::size_t{4} << 20U;
  /// In place of a topic.
  static constexpr int record = -1;
  using Subject = std::pair<Slot, int>;

  /// The last changes that a reader has.
  struct Cursor {
    std::uint64_t records = 0;
    std::uint64_t facts = 0;
  };

  explicit ChangeJournal(const Context& context) : context_(context), noted_at_(context.now) {}

  void note(Slot slot, int topic = record);
  void note_everything();
  /// Returns the changes after the cursor, and advances it. The views hold until the next call.
  wire::Batch read(Cursor& cursor);

  [[nodiscard]] std::uint64_t newest() const { return newest_; }
  [[nodiscard]] Instant noted_at() const { return noted_at_; }
  [[nodiscard]] const std::map<Subject, std::uint64_t>& entries() const { return entries_; }

 private:
  const Context& context_;
  std::map<Subject, std::uint64_t> entries_;
  std::uint64_t newest_ = 0;
  Instant noted_at_;
  std::deque<ByteVector> lists_;  // what the last batch points into
};

}  // namespace rollcall::gossip
