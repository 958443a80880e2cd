// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

/// Advice on settings of the systems in docs/coming-from.md that rollcall does not take.
namespace rollcall::agent {

/// What to do about such a key or flag; empty for any other.
std::string_view instead_of(std::string_view key);

/// Likewise for a value that was refused for one of our keys.
std::string_view instead_of_value(std::string_view key, std::string_view value);

}  // namespace rollcall::agent
