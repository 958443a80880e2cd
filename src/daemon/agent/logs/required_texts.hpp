// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace rollcall::agent {

/// What stands in every match of a regular expression: at least one of these texts. Empty if that
/// is not known. Looking for them first is several times faster than the expression.
///
/// Source: RE2's syntax. What is rare in searches, such as (?i) or \x41, is taken as unknown.
std::vector<std::string> required_texts(std::string_view expression);

}  // namespace rollcall::agent
