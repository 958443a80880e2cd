// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

/// HCL as Consul reads it, which is version 1: values and blocks, but no expressions.
namespace rollcall::agent {

/// The same document as a JSON object. Blocks with the same name become a list, except that maps
/// such as `meta` are merged. A number stays as written, in quotes if JSON would change it.
///
/// Errors: "line 3: expected …".
std::expected<nlohmann::ordered_json, std::string> parse_hcl(std::string_view text);

/// Whether it is HCL that says something. No valid configuration or service file is.
bool is_hcl(std::string_view text);

}  // namespace rollcall::agent
