// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/wal_check.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <utility>

#include "base/byte_cursor.hpp"
#include "base/ids.hpp"

namespace rollcall::runtime::wal {
namespace {

/// With the lowest bit set, checksums read the words as big-endian.
constexpr std::uint32_t magic = 0x377F0682;

// Where the fields are in the log's header, and in a frame's.
constexpr std::size_t page_size_at = 8;
constexpr std::size_t salt_at = 16;
constexpr std::size_t checksum_at = 24;
constexpr std::size_t frame_commit_at = 4;
constexpr std::size_t frame_salt_at = 8;
constexpr std::size_t frame_checksum_at = 16;

using WordPair = std::array<std::uint32_t, 2>;

std::uint32_t word_at(Bytes bytes, std::size_t offset) {
  return ByteReader<std::endian::big>(bytes.subspan(offset)).word<std::uint32_t>();
}

WordPair pair_at(Bytes bytes, std::size_t offset) {
  return {word_at(bytes, offset), word_at(bytes, offset + sizeof(std::uint32_t))};
}

std::size_t frame_offset(Bytes header, std::size_t index) {
  return header_bytes + index * (frame_header_bytes + word_at(header, page_size_at));
}

/// The bytes of a log, seen as frames that count from 0.
class Frames {
 public:
  explicit Frames(Bytes log) : log_(log) {}

  [[nodiscard]] bool has_valid_header() const {
    return (word_at(log_, 0) & ~1U) == magic &&
           checksum({}, log_.first(checksum_at)) == pair_at(log_, checksum_at);
  }

  [[nodiscard]] bool has(std::size_t index) const { return offset(index + 1) <= log_.size(); }

  /// Whether the frame continues the checksum that is stored before it.
  [[nodiscard]] bool is_valid(std::size_t index) const {
    if (!is_current(index)) return false;
    WordPair sum =
        index == 0 ? pair_at(log_, checksum_at) : pair_at(frame(index - 1), frame_checksum_at);
    sum = checksum(sum, frame(index).first(frame_salt_at));
    sum = checksum(sum, frame(index).subspan(frame_header_bytes));
    return sum == pair_at(frame(index), frame_checksum_at);
  }

  /// Whether there is proof that the log was synced up to the end of this frame.
  [[nodiscard]] bool was_synced(std::size_t index) const {
    const SyncMark mark = sync_mark(log_, index + 1);
    return as_text(log_.subspan(mark.offset)).starts_with(as_text(mark.bytes)) ||
           (ends_commit(index) && is_valid(index + 1));
  }

 private:
  [[nodiscard]] std::size_t offset(std::size_t index) const { return frame_offset(log_, index); }
  [[nodiscard]] Bytes frame(std::size_t index) const {
    return log_.first(offset(index + 1)).subspan(offset(index));
  }

  /// A reused file still holds older frames, which have another salt.
  [[nodiscard]] bool is_current(std::size_t index) const {
    return has(index) && pair_at(frame(index), frame_salt_at) == pair_at(log_, salt_at);
  }

  /// A header that lies in two sectors can be torn, and show the commit field of an older frame.
  [[nodiscard]] bool ends_commit(std::size_t index) const {
    const bool is_in_one_sector = offset(index) % sector_bytes + frame_header_bytes <= sector_bytes;
    return is_current(index) && word_at(frame(index), frame_commit_at) != 0 &&
           (is_in_one_sector || is_valid(index));
  }

  [[nodiscard]] WordPair checksum(WordPair before, Bytes bytes) const {
    const std::endian order = word_at(log_, 0) == magic ? std::endian::little : std::endian::big;
    auto [first, second] = before;
    for (std::size_t at = 0; at + sizeof(WordPair) <= bytes.size(); at += sizeof(WordPair)) {
      WordPair words{};
      std::memcpy(&words, bytes.data() + at, sizeof(words));
      if (order != std::endian::native) words = {std::byteswap(words[0]), std::byteswap(words[1])};
      first += words[0] + second;
      second += words[1] + first;
    }
    return {first, second};
  }

  Bytes log_;
};

}  // namespace

std::string_view to_text(Damage damage) {
  switch (damage) {
    case Damage::none:
      return "its write-ahead log is whole";
    case Damage::header:
      return "the header of its write-ahead log fails its checksum";
    case Damage::frame:
      return "a confirmed commit in its write-ahead log fails its checksum";
  }
  std::unreachable();
}

Damage find_damage(Bytes log) {
  if (log.size() <= sector_bytes) return Damage::none;
  const Frames frames(log);
  if (!frames.has_valid_header()) {
    // SQLite syncs the header before it writes the first frame.
    const bool is_blank = std::ranges::all_of(log.subspan(header_bytes),
                                              [](std::byte one) { return one == std::byte{}; });
    return is_blank ? Damage::none : Damage::header;
  }
  std::size_t index = 0;
  while (frames.is_valid(index)) ++index;
  for (; frames.has(index); ++index) {
    if (frames.was_synced(index)) return Damage::frame;
  }
  return Damage::none;
}

SyncMark sync_mark(Bytes header, std::size_t frame_count) {
  SyncMark mark{.offset = frame_offset(header, frame_count), .bytes = {}};
  ByteWriter<std::endian::big> out(mark.bytes);
  out.word(std::uint64_t{0});
  out.bytes(as_bytes("rollcall"));
  out.word(hash_bytes(as_text(header.first(header_bytes)), frame_count));
  return mark;
}

}  // namespace rollcall::runtime::wal
