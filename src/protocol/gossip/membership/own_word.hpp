// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "protocol/gossip/config.hpp"
#include "protocol/gossip/facts/fact_list.hpp"
#include "protocol/gossip/membership/record.hpp"

/// Members that have identities believe about a member only what it said itself: that it is there,
/// as which life, where, with which tags and facts. What others find out about it is whether it
/// lives.
///
/// Source: PROTOCOL.md, "Identities".
namespace rollcall::gossip {

/// What the proof takes in a record's tags: its key, two lengths, an incarnation.
inline constexpr std::size_t proof_tag_bytes_max = Notary::proof_bytes_max + 32;

/// The room that a record must keep for it.
inline std::size_t proof_room(const Config& config) {
  return config.notary != nullptr ? proof_tag_bytes_max : 0;
}

/// The tags of this member's record, with the proof.
ByteVector signed_tags(const Record& own, const Notary& notary);
/// Adds the proof to this member's facts, as a change of its own.
void sign(FactList& list, const LifeId& owner, const Notary& notary);

/// An update as far as it may count.
struct Sifted {
  std::optional<wire::Update> update;
  /// Why it may not; empty where nobody needs to know: its member's own word will come.
  std::string_view why;
};
/// `known` is the record of the same name, if there is one.
Sifted sift(const wire::Update& update, const Record* known, const Config& config);

/// The proof that a member's record has, without its incarnation; nothing: there is none.
std::optional<std::string_view> proof_of(const Record& record);

/// Why a member's facts may not count; empty: they may.
std::string_view objection(const FactList& list, const Record& owner, const Config& config);

}  // namespace rollcall::gossip
