// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "base/bytes.hpp"
#include "protocol/seal/key_ring.hpp"

/// Proves which member this is, beyond having the cluster's key: a key pair of its own, and an
/// authority's certificate that it belongs to the member with this name.
///
/// Source: RFC 8032 (Ed25519); PROTOCOL.md, "Identities".
namespace rollcall::seal {

using PublicKey = std::array<unsigned char, 32>;

/// What an authority makes identities with, as the text of a file.
std::string new_authority();
/// A new identity for that member, as the text of a file. Errors name the line of the authority's
/// text and never show what stands in it.
std::expected<std::string, std::string> new_identity(std::string_view authority,
                                                     std::string_view cluster,
                                                     std::string_view name);

/// One member's identity, and the authorities that it trusts for the identities of others.
///
/// A proof contains the member's public key, the authority's signature of that key, and the
/// member's signature of the message. So the receiver only needs to know the authority.
///
/// Limits:  known_max verified public keys are remembered; beyond that all are forgotten, and
///          verified again.
/// Threads: any.
class Identity {
 public:
  static constexpr std::size_t signature_bytes = 64;
  static constexpr std::size_t proof_bytes = sizeof(PublicKey) + 2 * signature_bytes;
  static constexpr std::size_t known_max = 65'536;

  /// As new_identity() wrote it. Errors say what is wrong, never what the secret is.
  static std::expected<std::shared_ptr<const Identity>, std::string> parse(std::string_view text,
                                                                           std::string_view cluster,
                                                                           std::string_view name);
  ~Identity();
  Identity(const Identity&) = delete;
  Identity& operator=(const Identity&) = delete;

  /// That this member says so. What is said for one purpose proves nothing for another.
  [[nodiscard]] std::string prove(std::string_view purpose, Bytes said) const;
  /// Whether the member of that name says so.
  [[nodiscard]] bool is_proven(std::string_view purpose, std::string_view name, Bytes said,
                               std::string_view proof) const;

  /// Whose proof it is; nothing if it cannot be one.
  static std::optional<PublicKey> key_in(std::string_view proof);
  [[nodiscard]] const PublicKey& key() const { return public_; }
  /// Known to this member and to the one with that key, and to nobody else; nothing if no member
  /// can have it.
  [[nodiscard]] std::optional<Secret> secret_with(const PublicKey& other) const;

 private:
  /// The hash of a name, its public key, and an authority's signature.
  using Vouched = std::array<std::uint64_t, 2>;
  struct HashOf {
    std::size_t operator()(const Vouched& vouched) const { return vouched[0]; }
  };

  Identity() = default;
  [[nodiscard]] bool is_vouched_for(std::string_view name, std::string_view certificate) const;

  std::string cluster_;
  std::vector<PublicKey> authorities_;
  PublicKey public_{};
  std::array<unsigned char, 64> secret_{};
  std::string certificate_;  // public key and the authority's signature
  mutable std::mutex mutex_;
  mutable std::unordered_set<Vouched, HashOf> known_;
};

using SharedIdentity = std::shared_ptr<const Identity>;

}  // namespace rollcall::seal
