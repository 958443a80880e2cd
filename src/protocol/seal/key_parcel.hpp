// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/seal/identity.hpp"
#include "protocol/seal/key_ring.hpp"

/// The keys of a cluster on their way to its members. Anybody may carry a parcel; only members that
/// have one of the secrets it is closed with can open it.
///
/// The keys are encrypted with a key made for the parcel, and that one with each of the secrets, by
/// XChaCha20-Poly1305. The change number is authenticated with them.
///
/// Source: PROTOCOL.md, "Changing keys".
namespace rollcall::seal {

/// What a parcel is closed with: a secret that its maker and some members have. They know it by its
/// number, which may be the same for several.
struct Lid {
  std::uint32_t id = 0;
  Secret secret{};

  Lid(std::uint32_t number, const Secret& of) : id(number), secret(of) {}
  ~Lid();
  Lid(const Lid&) = default;
  Lid& operator=(const Lid&) = default;
};

/// Those of the keys that `before` has, too, for all members have these; if there are none, those
/// that `before` has.
std::vector<Lid> lids_between(const KeyRing& keys, const KeyRing& before);
/// Those that a member with these keys can open.
std::vector<Lid> lids_of(const KeyRing& own);
/// The one that only these two members can open; nothing if no member can have such a key. Its
/// number is that of the member it is for.
std::optional<Lid> lid_between(const Identity& own, const PublicKey& other, const PublicKey& to);

/// There must be a lid.
std::string pack_keys(std::uint64_t change, const KeyRing& keys, const std::vector<Lid>& lids);

/// Nothing if none of the lids is on it, or if it is damaged.
std::optional<KeyRing> unpack_keys(std::string_view parcel, std::uint64_t change,
                                   const std::vector<Lid>& lids, std::string_view cluster);

}  // namespace rollcall::seal
