// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>

#include "base/check.hpp"
#include "base/text.hpp"
#include "protocol/wire/cursor.hpp"
#include "protocol/wire/layout.hpp"
#include "protocol/wire/messages.hpp"

/// Settings in bytes, the same in datagrams and in frames.
namespace rollcall::wire {

inline bool has_more_values(const Settings& settings) {
  return settings.values.size() > settings_bytes;
}
inline std::size_t encoded_bytes(const Settings& settings) {
  return settings_fixed_bytes - settings_bytes + settings.by.size() + settings.values.size();
}

/// Writes encoded_bytes().
template <class Writer>
void write_settings(Writer& out, const Settings& settings) {
  ROLLCALL_CHECK(is_valid_name(settings.by));
  ROLLCALL_CHECK(settings.values.size() >= settings_bytes &&
                 settings.values.size() <= settings_count_max * sizeof(std::uint64_t));
  ROLLCALL_CHECK(settings.number > 0 && !settings.origin.is_nobody());
  out.u64(settings.number);
  out.life_id(settings.origin);
  out.u8(static_cast<std::uint8_t>(settings.by.size()));
  out.bytes(as_bytes(settings.by));
  out.bytes(settings.values);
}

/// Of settings with more values: all that is left are values.
enum class Values : std::uint8_t { known, all_left };

/// What the values mean, and whether they can be, is the core's matter.
inline std::expected<Settings, DecodeError> read_settings(FieldReader& in,
                                                          Values values = Values::known) {
  if (in.left() < settings_fixed_bytes) return std::unexpected(DecodeError::too_short);
  Settings settings;
  settings.number = in.u64();
  settings.origin = in.life_id();
  const std::size_t name_size = in.u8();
  if (name_size > name_bytes_max) return std::unexpected(DecodeError::too_long);
  if (in.left() < name_size + settings_bytes) return std::unexpected(DecodeError::too_short);
  settings.by = in.text(name_size);
  const std::size_t bytes = values == Values::known ? settings_bytes : in.left();
  const bool are_values =
      bytes % sizeof(std::uint64_t) == 0 && bytes <= settings_count_max * sizeof(std::uint64_t);
  if (!are_values) return std::unexpected(DecodeError::too_long);
  settings.values = in.bytes(bytes);
  // Each value has one encoding: what version 1 can say is said its way.
  const bool is_whole = settings.number > 0 && !settings.origin.is_nobody() &&
                        is_valid_name(settings.by) &&
                        has_more_values(settings) == (values == Values::all_left);
  if (!is_whole) return std::unexpected(DecodeError::bad_field);
  return settings;
}

}  // namespace rollcall::wire
