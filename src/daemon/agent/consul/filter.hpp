// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

namespace rollcall::agent::consul {

/// Whether an object of an answer is wanted.
using Filter = std::function<bool(const nlohmann::ordered_json& object)>;

/// Parses ?filter=, such as 'Service.Meta.env == "prod" and "eu" in Service.Tags': the comparisons
/// ==, !=, in, contains, matches, is empty, joined by and, or, not and parentheses. `fields` is one
/// of filter_fields.hpp, which live forever.
///
/// Errors: a sentence that names the invalid syntax or the unknown field.
/// Limits: depth_max parentheses and nots in one another; expression_bytes_max of memory for each
///         regular expression, which takes time in proportion to the text.
/// Source: developer.hashicorp.com, "Filtering", and hashicorp/go-bexpr.
std::expected<Filter, std::string> parse_filter(std::string_view text,
                                                const nlohmann::ordered_json& fields);

}  // namespace rollcall::agent::consul
