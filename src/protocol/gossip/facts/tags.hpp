// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/gossip/facts/fact_list.hpp"
#include "protocol/gossip/membership/member_table.hpp"
#include "protocol/wire/tags.hpp"

/// Topic::tags: a record has room for 1 KiB of tags; the others travel as facts. Members that speak
/// version 1 see only those in the record.
namespace rollcall::gossip {

/// Room kept for rollcall's own tags in a record whose tags do not all fit. They change by
/// themselves, and no other tag should have to move for them.
inline constexpr std::size_t system_tags_bytes_max = 256;

/// All tags of a member. The rest of its facts' room is for what rollcall itself tells of it.
inline constexpr std::size_t tags_bytes_all_max = std::size_t{60} << 10U;

/// What is wrong with a member's tags, if anything, as "…; allowed: …".
std::optional<std::string> problem_with_tags(const wire::Tags& tags);

struct PartedTags {
  ByteVector in_record;  // encoded
  FactMap more;
};
/// Keeps rollcall's own tags and the shortest others in the record, and that much of it free. The
/// tags must have no problem.
PartedTags part_tags(const wire::Tags& tags, std::size_t room_kept = 0);

/// All tags of a member, as far as they are known here.
wire::Tags tags_of(const MemberTable& table, Slot slot);
/// The same without rollcall's own.
wire::Tags user_tags_of(const MemberTable& table, Slot slot);
std::optional<std::string_view> tag_of(const MemberTable& table, Slot slot, std::string_view key);

}  // namespace rollcall::gossip
