// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "system/terminal/table.hpp"

namespace rollcall::cli {

/// One event of the stream as a line for people: time, index, type, member, cause and reason. Text
/// that is not an agent's event is shown as it is.
std::string event_line(const std::string& data, terminal::Colours colours);

}  // namespace rollcall::cli
