// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <memory>
#include <span>

#include "base/bytes.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
#include "protocol/seal/key_ring.hpp"
#include "protocol/seal/replay_guard.hpp"
#include "protocol/seal/sender_keys.hpp"

namespace rollcall::seal {

/// Seals the datagrams of one member, and opens those of others.
///
/// The envelope stays readable but is authenticated. The rest is encrypted with a key that belongs
/// to the sender's life, and a number that only increases, so replays are detected. The life of the
/// receiver is authenticated too, so a recorded datagram is useless at another member, and at the
/// same one after a restart.
///
/// AES-256-GCM takes a third of the time that ChaCha20-Poly1305 takes, on processors that have
/// instructions for it. Each member says in its envelopes whether its processor does, and gets its
/// answers in that cipher.
///
/// Limits:  datagrams of datagram_bytes_max bytes; they grow by overhead.
/// Threads: none; one thread uses it.
/// Source:  PROTOCOL.md, "Sealing"; draft-irtf-cfrg-xchacha-03; NIST SP 800-38D.
class DatagramSeal {
 public:
  static constexpr std::size_t overhead = 8 + 16;
  static constexpr std::size_t sealed_bytes_max = 1440;

  enum class Refusal : std::uint8_t {
    open,         // it is not sealed, and none of the keys allows that
    unknown_key,  //
    forged,       // or damaged, or meant for somebody else
    repeated
  };

  /// Whether this processor has instructions for AES-256-GCM.
  static bool has_aes();

  /// `first`: above all numbers that this process has sealed with before.
  DatagramSeal(std::shared_ptr<const KeyRing> keys, std::uint64_t first, bool uses_aes = has_aes())
      : keys_(std::move(keys)),
        next_(first),
        has_aes_(uses_aes) {}

  /// From now on. What was opened before is remembered.
  void set_keys(std::shared_ptr<const KeyRing> keys) {
    keys_ = std::move(keys);
    chacha_keys_.clear();
    aes_keys_.clear();
  }

  /// Datagrams are numbered from there on, unless their numbers are higher already.
  void skip_to(std::uint64_t number) { next_ = std::max(next_, number); }

  /// Writes the sealed form and returns its size. With `nobody` as the receiver, any member can
  /// open it.
  std::size_t seal(const Key& key, Bytes datagram, const LifeId& receiver,
                   std::span<std::byte, sealed_bytes_max> out);
  struct Opened {
    Bytes datagram;  // as it was before seal(), valid until the next call
    std::uint32_t key = 0;
  };
  /// `own`: the lives that this member has had, the newest first.
  std::expected<Opened, Refusal> open(Bytes sealed, std::span<const LifeId> own, Instant now);
  /// Of a datagram that open() gave.
  static LifeId sender_of(Bytes datagram);

 private:
  /// Members that have said lately that they can open AES-256-GCM.
  static constexpr std::size_t aes_members_kept = 256;

  [[nodiscard]] bool decrypt(const Secret& secret, Bytes sealed, const LifeId& receiver);
  /// The one that the datagram's sender seals it with.
  const Secret& secret_for(const Key& key, const std::byte* datagram);
  [[nodiscard]] LifeId& aes_member(const LifeId& life) {
    return aes_members_[life.low % aes_members_kept];
  }

  std::shared_ptr<const KeyRing> keys_;
  std::uint64_t next_;
  ReplayGuard guard_;
  bool has_aes_;
  SenderKeys chacha_keys_;
  SenderKeys aes_keys_;
  std::array<LifeId, aes_members_kept> aes_members_{};
  std::array<std::byte, sealed_bytes_max> opened_{};
};

}  // namespace rollcall::seal
