// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <deque>
#include <utility>

#include "protocol/registry/member_codec.hpp"

namespace rollcall::registry {

/// A snapshot that shares the members' records with the registry. Taking it is quick, and its bytes
/// are put together piece by piece while the registry goes on changing.
class SnapshotImage {
 public:
  static constexpr std::size_t checksum_bytes = 8;

  /// Appends the fields between the records.
  [[nodiscard]] Writer writer() { return Writer(fields_); }
  void append(const Record& record) {
    records_.emplace_back(fields_.size(), record);
    record_bytes_ += record.bytes().size();
  }

  [[nodiscard]] std::size_t size() const { return fields_.size() + record_bytes_ + checksum_bytes; }
  /// The next `bytes`, rounded up to the end of a record or of the checksum; empty at the end.
  [[nodiscard]] ByteVector next_piece(std::size_t bytes);

 private:
  ByteVector fields_;
  std::deque<std::pair<std::size_t, Record>>
      records_;  // not read yet, with their places in fields_
  std::size_t record_bytes_ = 0;
  std::size_t fields_read_ = 0;
  ByteHasher checksum_;
};

}  // namespace rollcall::registry
