// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "daemon/agent/config/config.hpp"

/// Finds mistakes that are valid syntax and leave a protection off. A protection is a setting that
/// is off while it has no value: the key, the identity, tokens, TLS, the allow list.
namespace rollcall::agent {

bool is_protection(const Key& key);

/// Lines of a file that read like a protection, but were parsed as a part of another value, such as
/// a tag. `parsed` holds the assignments of that file.
ConfigProblems swallowed_protections(std::string_view text, const std::string& file,
                                     const RawConfig& parsed);

/// Warnings for protections that are off because their value or their variable is empty.
std::vector<std::string> empty_protections(const Config& config,
                                           const std::vector<std::string>& own_variables);

}  // namespace rollcall::agent
