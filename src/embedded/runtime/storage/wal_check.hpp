// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/bytes.hpp"

/// Tells damage in SQLite's write-ahead log from a commit that a power cut has torn.
///
/// SQLite takes the first invalid frame for the end of the log. That loses confirmed commits if the
/// frame had been synced. Two things prove that it had, because both are written only after a
/// commit's sync: a frame that continues the checksum of that commit, and our own sync mark.
///
/// Limits:  a sector of 512 bytes must be written whole or not at all. A log that was cut short,
///          or zeroed up to its end, has no proof left. The sync mark is not synced itself, so a
///          power cut can take the proof for the last two commits.
/// Source:  SQLite's file format, "The Write-Ahead Log".
namespace rollcall::runtime::wal {

inline constexpr std::size_t header_bytes = 32;
inline constexpr std::size_t frame_header_bytes = 24;
inline constexpr std::size_t sector_bytes = 512;

enum class Damage : std::uint8_t {
  none,    // whole, or torn only in a commit that was never confirmed
  header,  // SQLite would drop the whole log
  frame,   // SQLite would drop confirmed commits
};
[[nodiscard]] std::string_view to_text(Damage damage);

[[nodiscard]] Damage find_damage(Bytes log);

/// Says that all frames before it are on the disk. It stands in the place of the next frame's
/// header and names page 0, which ends the log for SQLite. The next commit overwrites it.
struct SyncMark {
  std::size_t offset = 0;
  ByteVector bytes;
};
[[nodiscard]] SyncMark sync_mark(Bytes header, std::size_t frame_count);

}  // namespace rollcall::runtime::wal
