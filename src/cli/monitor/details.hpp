// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <vector>

#include "cli/monitor/picture.hpp"
#include "system/terminal/screen_line.hpp"

namespace rollcall::cli::monitor {

/// All that is known of one member, a line for each thing.
std::vector<terminal::ScreenLine> details_of(const SeenMember& member, const Picture& picture,
                                             std::size_t columns, WallTime now);

/// "0.19 ms"; "-" where it was not measured.
std::string rtt_text(const SeenMember& member);

}  // namespace rollcall::cli::monitor
