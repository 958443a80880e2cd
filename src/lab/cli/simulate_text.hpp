// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/text.hpp"
#include "base/time.hpp"
#include "lab/runner.hpp"

namespace rollcall::lab::cli {

/// "12.35", with the given number of decimals.
std::string decimals(double number, int digits);
/// A duration in about three digits and the unit that fits: "850us", "12.3ms", "4.57s", "3m20s".
std::string to_text_short(Duration duration);
/// "median 1.2ms, p99 3.4ms, max 5.6ms (20)"; one value stands alone, and none is "none".
std::string spread_text(const std::vector<Duration>& times);
std::vector<std::string> lines_of(std::string_view text);

/// The bounds that the run broke, and what the checkers object to, indented.
void print_objections(const lab::RunResult& run);

}  // namespace rollcall::lab::cli
