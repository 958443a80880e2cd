// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>

#include "base/byte_cursor.hpp"
#include "protocol/consensus/raft/codec.hpp"
#include "protocol/consensus/raft/config.hpp"
#include "protocol/consensus/raft/types.hpp"

/// The fields of messages, and of the frames around them; only the codecs use them.
namespace rollcall::consensus::raft {

/// Terms, indexes and sizes end here, so that adding to one never wraps, and a disk that knows only
/// signed numbers can keep it.
inline constexpr std::uint64_t number_max = std::uint64_t{1} << 62U;

class FrameWriter : public ByteWriter<std::endian::little> {
 public:
  using ByteWriter::ByteWriter;

  void term(Term term) { word(number(term)); }
  void index(Index index) { word(number(index)); }
  void position(const Position& position) {
    index(position.index);
    term(position.term);
  }
  void voter(VoterId voter) { word(number(voter)); }
  /// Makes room for a message with these entries, and keeps the growth of the buffer geometric.
  void reserve_for(std::span<const Entry> entries) {
    if (entries.empty()) return;
    std::size_t needed = out().size() + (2 * size_of({}));
    for (const Entry& entry : entries) needed += size_of(entry);
    if (needed > out().capacity()) out().reserve(std::max(needed, 2 * out().capacity()));
  }
  /// A 32-bit size, then the bytes.
  void payload(Bytes payload) {
    ROLLCALL_CHECK(payload.size() <= Config::payload_bytes_max);
    count(payload.size());
    bytes(payload);
  }
};

class FrameReader : public ByteReader<std::endian::little> {
 public:
  using ByteReader::ByteReader;

  std::uint64_t number() {
    const auto value = word<std::uint64_t>();
    require(value <= number_max);
    return value;
  }
  Term term() { return Term{number()}; }
  Index index() { return Index{number()}; }
  Position position() {
    const Index at = index();
    return {.term = term(), .index = at};
  }
  VoterId voter() {
    const auto value = word<std::uint64_t>();
    require(value != 0);
    return VoterId{value};
  }
  Bytes payload_view() {
    const std::size_t size = word<std::uint32_t>();
    if (size > Config::payload_bytes_max) fail(DecodeError::too_large);
    return bytes(size);
  }
  ByteVector payload() {
    const Bytes taken = payload_view();
    return {taken.begin(), taken.end()};
  }

  /// All payloads that are read in this way share one copy of the message's rest.
  SharedBytes shared_payload() {
    const Bytes taken = payload_view();
    if (taken.empty()) return {};
    const std::size_t to_end = taken.size() + left();
    if (shared_.empty()) shared_ = SharedBytes(Bytes(taken.data(), to_end));
    return shared_.part(Bytes(shared_).last(to_end).first(taken.size()));
  }

  /// Likewise refuse(), for a reason of its own.
  void fail(DecodeError error) {
    if (is_good()) error_ = error;
    refuse();
  }
  /// What was wrong first, once something was.
  [[nodiscard]] DecodeError error() const {
    return trouble() == ByteTrouble::cut_short ? DecodeError::too_short : error_;
  }

 private:
  SharedBytes shared_;
  DecodeError error_ = DecodeError::bad_value;
};

}  // namespace rollcall::consensus::raft
