// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"

namespace rollcall {

/// Reads "250ms", "1s", "2m", "1h", "20us", also with a fraction ("1.5s"). A bare "0" is zero.
/// Anything else, a negative value or one beyond 10,000 hours is no duration.
std::optional<Duration> parse_duration(std::string_view text);

/// The shortest exact form that parse_duration reads back: "250ms", "1s", "1m30s" is "90s".
std::string duration_text(Duration duration);

/// One of two words, such as "enabled" and "disabled". Tools that write YAML anew turn on, off, yes
/// and no into true and false, so these always count, in any case.
std::optional<bool> parse_switch(std::string text, std::string_view on, std::string_view off);

/// 1 to 128 bytes of letters, digits, '.', '_', '-'; begins with a letter or digit.
bool is_valid_name(std::string_view name);
/// The name of a group or a lock: 1 to 256 bytes of UTF-8 without control characters.
bool is_valid_group_name(std::string_view name);
inline constexpr std::size_t group_name_bytes_max = 256;

/// Whether it is UTF-8, and so can be put into JSON as it is.
/// Source: RFC 3629, section 4.
bool is_utf8(std::string_view text);

/// The text with control characters, and bytes that are no UTF-8, made visible ("\x1B"): names,
/// tags and messages come from the network, values from files, and none must be able to command the
/// terminal that shows them.
std::string printable(std::string_view text);

/// What was found, for a message: printable, and cut where it is long.
std::string shown(std::string_view text);

/// The text as one word for a POSIX shell, quoted if it needs that.
std::string shell_word(std::string_view text);

/// Whether it can stand between two dots of a domain's name.
bool is_valid_label(std::string_view text);
inline constexpr std::string_view label_rule =
    "1 to 63 letters, digits, '-' or '_', beginning with a letter or digit";

/// What is_valid_group_name() allows, for error messages.
inline constexpr std::string_view group_name_rule =
    "1 to 256 bytes of UTF-8 without control characters";
/// What is_valid_name() allows, for error messages.
inline constexpr std::string_view name_rule =
    "1 to 128 letters, digits, '.', '_' or '-', beginning with a letter or digit";

}  // namespace rollcall
