// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

#include "base/ids.hpp"
#include "protocol/seal/key_ring.hpp"

namespace rollcall::seal {

/// Caches the keys of recent senders. XChaCha20 derives a separate key for each sender from the
/// cluster's key and the sender's life. A member hears from the same few again and again, and
/// deriving a key takes a sixth of the time that opening a ping takes.
///
/// Limits: kept, the latest of each place.
/// Source: draft-irtf-cfrg-xchacha-03, section 2.
class SenderKeys {
 public:
  static constexpr std::size_t kept = 64;
  static constexpr std::size_t life_bytes = 16;

  SenderKeys() = default;
  ~SenderKeys() { clear(); }
  SenderKeys(const SenderKeys&) = delete;
  SenderKeys& operator=(const SenderKeys&) = delete;

  /// Valid until the next call. The life as it stands in a datagram; the secret is one of the key
  /// with that id, always the same one.
  const Secret& find(std::uint32_t key, const Secret& secret,
                     std::span<const std::byte, life_bytes> sender);
  void clear();

 private:
  struct Entry {
    std::array<std::byte, life_bytes> sender{};
    std::uint32_t key = 0;  // which no key has
    Secret secret{};
  };
  std::array<Entry, kept> entries_;
};

}  // namespace rollcall::seal
