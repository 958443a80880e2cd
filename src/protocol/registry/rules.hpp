// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string_view>

#include "protocol/registry/commands.hpp"
#include "protocol/registry/types.hpp"

/// The rules for the details of members and groups. The decoders apply them; code that builds
/// commands from user input applies them first, to report problems in the same words.
namespace rollcall::registry {

/// Both live as long as the program.
struct SpecProblem {
  std::string_view field;    // "ttl", "check.interval"
  std::string_view allowed;  // "0 (no lease), or 100ms to 24h"
};

/// The first rule that a spec breaks; nothing: it keeps all.
std::optional<SpecProblem> problem_with(const MemberSpec& spec);
/// Of a check alone, which may be none.
std::optional<SpecProblem> problem_with(const Check& check);
std::optional<SpecProblem> problem_with(const Meta& meta);
std::optional<SpecProblem> problem_with(const Terms& terms);
/// Also whether the terms fit the group's name and the member.
std::optional<SpecProblem> problem_with_terms(const Join& join);
std::optional<SpecProblem> problem_with_id(std::string_view id);
/// Of a group that clients may join or leave: `auto` is one, `cluster` is not.
std::optional<SpecProblem> problem_with_group_name(std::string_view group);

/// What a value of meta may be; keys are shorter and without control characters.
bool is_meta_value(std::string_view value);

}  // namespace rollcall::registry
