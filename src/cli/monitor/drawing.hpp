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

/// The whole screen: as many lines as it has, none longer than it is wide. `now` is what ages are
/// counted to.
std::vector<terminal::ScreenLine> draw(const Picture& picture, const Choices& choices,
                                       terminal::ScreenSize size, WallTime now);

/// How many members such a screen shows at once; at least 1.
std::size_t rows_in_sight(const Picture& picture, terminal::ScreenSize size);

}  // namespace rollcall::cli::monitor
