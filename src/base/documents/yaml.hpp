// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string_view>

#include <yaml-cpp/yaml.h>

#include "base/documents/problem.hpp"

namespace rollcall::documents {

/// Parses UTF-8 text that holds one YAML or JSON document. An empty text gives a null node.
/// Merge keys are resolved, and the result is within TreeLimits.
///
/// Errors: syntax errors, and the mistakes at which YAML::Load() silently drops a part of the text:
///         a quote that is not closed, a second document, a character that it takes for the end,
///         a value that it takes for a type.
std::expected<YAML::Node, Problem> parse_yaml(std::string_view text);

}  // namespace rollcall::documents
