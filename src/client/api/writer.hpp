// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

/// Appends JSON scalars to a text.
namespace rollcall::api {

/// With quotes. Bytes that are not UTF-8 become U+FFFD.
void append_string(std::string& out, std::string_view text);
void append_number(std::string& out, std::uint64_t number);
void append_number(std::string& out, std::int64_t number);
/// "2.0" for two; null if it is not finite.
void append_number(std::string& out, double number);
/// "1.234" for 1234 microseconds.
void append_milliseconds(std::string& out, std::chrono::nanoseconds time);

}  // namespace rollcall::api
