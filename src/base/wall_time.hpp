// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

/// Times of the wall clock as RFC 3339 text, in UTC.
namespace rollcall {

using WallTime = std::chrono::sys_time<std::chrono::nanoseconds>;

/// "2026-05-04T03:02:01.123Z"
std::string time_text(WallTime time);
/// "2026-05-04T03:02:01.123456Z"
std::string exact_time_text(WallTime time);
/// Reads either form, or one without a fraction.
std::optional<WallTime> parse_time(std::string_view text);

/// The short form that is stored: milliseconds since 1970, as in "1777863721123".
std::string milliseconds_text(WallTime time);
std::optional<WallTime> parse_milliseconds(std::string_view text);

}  // namespace rollcall
