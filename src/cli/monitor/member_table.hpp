// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <vector>

#include "cli/monitor/choices.hpp"
#include "cli/monitor/picture.hpp"
#include "system/terminal/full_screen.hpp"
#include "system/terminal/screen_line.hpp"

namespace rollcall::cli::monitor {

/// The members that are chosen, under the titles of the columns: `size.lines` of them at most, each
/// as wide as `size.columns`.
std::vector<terminal::ScreenLine> member_table(const Picture& picture, const Choices& choices,
                                               terminal::ScreenSize size, WallTime now);

}  // namespace rollcall::cli::monitor
