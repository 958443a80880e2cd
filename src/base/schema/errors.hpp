// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "rollcall/error.hpp"

/// Errors of the embedding API that several files answer with.
namespace rollcall {

inline Error invalid_option(std::string_view field, std::string message) {
  return {ErrorCode::invalid_option, std::move(message), std::string(field)};
}

std::optional<Error> group_name_error(std::string_view name);
/// For the id of a group's member.
std::optional<Error> name_error(std::string_view field, std::string_view name);
std::optional<Error> service_name_error(std::string_view name);

inline Error closed_error() {
  return {ErrorCode::closed, "the agent is closed", {}};
}

inline Error forked_error() {
  return {ErrorCode::closed, "this belongs to the parent process; create another after fork()", {}};
}

inline Error frozen_error() {
  return {ErrorCode::frozen,
          "this member is frozen on purpose, so nothing was changed; set other faults, or none, to "
          "end that",
          {}};
}

inline Error storage_error(std::string message) {
  return {ErrorCode::storage, std::move(message), "data-dir"};
}

}  // namespace rollcall
