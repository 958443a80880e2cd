// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.hpp"
#include "base/wall_time.hpp"

namespace rollcall::terminal {

/// How many columns a terminal gives the text, taking each code point of UTF-8 as one.
std::size_t width(std::string_view text);

/// "12:00:00.123", in the user's time zone.
std::string clock_text(WallTime time);

/// How long something has lasted, in about three digits: "0.4s", "12s", "3m05s", "2h10m", "4d".
std::string age_text(std::chrono::system_clock::duration age);

}  // namespace rollcall::terminal
