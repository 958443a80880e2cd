// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "protocol/registry/registry.hpp"
#include "rollcall/error.hpp"

/// How the registry's refusals are told to users.
namespace rollcall::lease_server {

/// `found` is the group in this member's copy, or null. It only adds details.
Error refusal_error(registry::Status status, const std::string& group, const std::string& id,
                    const registry::Group* found);

std::string drained_text(const std::string& group, const std::string& id);
Error no_shards_error(const std::string& group);
Error unknown_group(const std::string& group);
Error unknown_client(const std::string& group, const std::string& id);

}  // namespace rollcall::lease_server
