// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

#include "embedded/lease_server/messages.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::lease_server {

/// The position of a member in the agent's copy of the registry. Empty if `name` has an incarnation
/// that the copy does not have.
Position position_in(const registry::Registry& registry, const registry::MemberName& name);

/// Whether a candidate would learn anything from `after`. Changes of other members do not count, so
/// a release wakes only the next in line.
bool is_news(const Position& before, const Position& after);

/// Whether a join with this claim created the member.
Creator creator_in(const registry::Registry& registry, const registry::MemberName& name,
                   std::string_view claim);

}  // namespace rollcall::lease_server
