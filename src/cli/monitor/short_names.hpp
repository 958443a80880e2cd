// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "cli/monitor/picture.hpp"

/// Host names that are too long for the screen.
namespace rollcall::cli::monitor {

/// The name in this many columns, with the parts in which it differs from other members' names.
std::string short_name(const Picture& picture, std::string_view name, std::size_t columns);

/// The sentences, with the names in them shortened so that together they fit if they can.
std::vector<Sentence> fitted(const Picture& picture, std::vector<Sentence> sentences,
                             std::size_t columns);

}  // namespace rollcall::cli::monitor
