// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

#include "protocol/registry/registry.hpp"

/// What a member needs while its cluster still has members of release 0.4, and so its registry
/// lacks version 7. The next release deletes this folder.
///
/// Source: PROTOCOL.md, "The switch to version 7".
namespace rollcall::registry::upgrade {

/// Writes the highest version that release 0.4 applies. The action must be one that it has.
ByteVector encode_old(const Command& command);

/// Writes the version that this registry has.
inline ByteVector encode_for(const Registry& registry, const Command& command) {
  return registry.has_version_7() ? encode(command) : encode_old(command);
}

/// The join that stores a mark in that group. It replaces the mark of another incarnation.
Join mark(std::string_view group_of_marks, const MemberName& target, WallTime time);
/// Of whichever incarnation; null if there is none.
const Member* find_mark(const Registry& registry, std::string_view group_of_marks,
                        std::string_view group, std::string_view id);

/// Whether the group holds marks, so that no list shows it.
bool is_hidden(const Registry& registry, std::string_view group);

}  // namespace rollcall::registry::upgrade
