// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "protocol/consensus/log.hpp"
#include "protocol/wire/versions.hpp"
#include "rollcall/member.hpp"

/// The details that a member publishes in reserved tags.
///
/// Layout: PROTOCOL.md, "Agreement streams".
namespace rollcall::member {

/// A member's part in the log, as other members learn it: consensus::Peer's fields of the same
/// names.
struct Advertisement {
  std::uint64_t voter = 0;
  consensus::LogId log = {};
  std::uint16_t expects = 0;
  bool votes_from_memory = false;
  bool gives_up_vote = false;
  bool knows_a_log = false;
  bool is_stopping = false;
  bool is_preferred = false;
  bool avoids_leading = false;
  bool cannot_store = false;
  bool has_seen_fork = false;
  bool cannot_apply = false;
  bool knows_version_7 = true;
  /// Not in this tag: the log that it follows, and consensus::Replica::is_tentative().
  consensus::LogId followed_log = {};
  bool is_tentative = false;

  bool operator==(const Advertisement&) const = default;
};

/// Holds the Advertisement.
/// It is a tag and not a fact, for it must be known with the record: a newcomer that knows a
/// member, and not yet that this has a log, could begin another.
inline constexpr std::string_view advertisement_tag = "rollcall.vote";

inline bool is_system_tag(std::string_view key) {
  return key.starts_with(wire::system_tag_prefix);
}
/// Adds which versions of the protocol this program speaks.
void add_version_tag(Tags& tags);

/// Never empty: a member with this tag takes part in the agreement, even if there is nothing else
/// to publish.
std::string advertisement_text(const Advertisement& vote);
/// Nothing: nobody of this version wrote that.
std::optional<Advertisement> parse_advertisement(std::string_view text);
/// Member::is_short_lived, from the tags of its record.
bool is_short_lived(Bytes tags);

}  // namespace rollcall::member
