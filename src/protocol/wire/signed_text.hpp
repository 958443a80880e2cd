// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

#include "base/bytes.hpp"
#include "protocol/wire/messages.hpp"

/// What a member signs when it says something of itself, byte for byte.
///
/// Source: PROTOCOL.md, "Identities".
namespace rollcall::wire {

/// Has the proof: a tag in a member's record, and a fact in each list of its facts.
inline constexpr std::string_view proof_key = "rollcall.id";

/// The record as its live member publishes it, at that incarnation, without the proof.
ByteVector signed_text(const Update& record, std::uint32_t incarnation);
/// The whole list at one version, without the proof.
ByteVector signed_text(const Facts& facts);

}  // namespace rollcall::wire
