// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <string>

#include <nlohmann/json_fwd.hpp>

#include "daemon/agent/consul/filter.hpp"

namespace rollcall::agent::consul {

enum class Operation : std::uint8_t { equals, contains, matches, is_empty };

/// One comparison of a filter, as it is written.
struct Question {
  std::string field;  // Service.Meta.env, or Service.Meta["env"]
  Operation operation{};
  std::string text = {};
};

/// Compares as Consul does: for a list, one matching item is enough, even if the comparison is
/// negated; a missing key of a map has no value at all.
///
/// Errors: a sentence: the field does not exist, it cannot be compared in this way, or the text is
///         invalid.
std::expected<Filter, std::string> make_comparison(const nlohmann::ordered_json& fields,
                                                   const Question& question, bool is_negated);

}  // namespace rollcall::agent::consul
