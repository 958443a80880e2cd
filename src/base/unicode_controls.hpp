// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

/// Characters beyond ASCII that command a terminal: the C1 controls, the line and paragraph
/// separators, and those that change the direction of the text after them.
namespace rollcall {

/// The text with these characters escaped. JSON keeps its meaning.
std::string escape_unicode_controls(std::string_view text);

}  // namespace rollcall
