// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "protocol/wire/messages.hpp"

namespace rollcall::wire {

/// A member's free key-value pairs, in the order of their keys.
using Tags = std::map<std::string, std::string, std::less<>>;

/// Canonical: equal tags have equal bytes. Refused (too_long): above the limit; (bad_field): an
/// empty key, a key above 255 bytes.
std::expected<ByteVector, DecodeError> encode_tags(const Tags& tags,
                                                   std::size_t bytes_max = tags_bytes_max);

/// Refused: anything that encode_tags() would not have written.
std::expected<Tags, DecodeError> decode_tags(Bytes bytes, std::size_t bytes_max = tags_bytes_max);

/// Those that are not rollcall's own, of bytes that are known to be valid.
Tags decode_user_tags(Bytes bytes);
/// The value of one of them, without building the map. The view points into the bytes.
std::optional<std::string_view> find_tag(Bytes bytes, std::string_view key);

/// The same tags, encoded, but for that one.
ByteVector without_tag(Bytes bytes, std::string_view key);

/// Whether decode_tags() would accept the bytes, without building the map.
bool are_valid_tags(Bytes bytes);

}  // namespace rollcall::wire
