// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "protocol/registry/registry.hpp"
#include "rollcall/error.hpp"

/// How the registry's refusals are told to users.
namespace rollcall::runtime {

/// `found` is the group in this member's copy, or null. It only adds details.
Error refusal_error(registry::Status status, const std::string& group, const std::string& id,
                    const registry::Group* found);

std::string drained_text(const std::string& group, const std::string& id);

}  // namespace rollcall::runtime
