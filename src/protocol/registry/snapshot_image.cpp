// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/registry/snapshot_image.hpp"

#include <algorithm>

namespace rollcall::registry {

ByteVector SnapshotImage::next_piece(std::size_t bytes) {
  const auto is_at_end = [this] { return fields_read_ == fields_.size() && records_.empty(); };
  ByteVector piece;
  if (is_at_end()) return piece;
  piece.reserve(std::min(bytes, size()));
  Writer out(piece);
  while (piece.size() < bytes && !is_at_end()) {
    const std::size_t next_record = records_.empty() ? fields_.size() : records_.front().first;
    const std::size_t count = std::min(next_record - fields_read_, bytes - piece.size());
    if (count > 0) {
      out.bytes(Bytes(fields_).subspan(fields_read_, count));
      fields_read_ += count;
    } else {
      out.bytes(records_.front().second.bytes());
      records_.pop_front();
    }
  }
  checksum_.add(as_text(piece));
  if (is_at_end()) out.word(checksum_.value());
  return piece;
}

}  // namespace rollcall::registry
