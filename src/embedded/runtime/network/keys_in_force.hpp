// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <unordered_map>
#include <utility>

#include "base/address.hpp"
#include "protocol/seal/key_ring.hpp"

namespace rollcall::runtime {

using seal::SharedKeys;

/// The keys that a member has now, shared by everything that seals with them.
///
/// While the cluster changes its key, members seal with different ones. Each is answered with the
/// key that it uses itself, so that members which lag behind still understand what they are told.
///
/// Limits:  peers_max members are remembered that use another key than this one; beyond that all
///          are forgotten, and learned again.
/// Threads: any.
class KeysInForce {
 public:
  static constexpr std::size_t peers_max = 65'536;

  explicit KeysInForce(SharedKeys keys) : keys_(std::move(keys)) {}

  [[nodiscard]] SharedKeys all() const;
  /// The same keys; the one that the member at that address uses comes first.
  [[nodiscard]] SharedKeys for_peer(const Address& peer) const;

  /// Whether all members seal with the first key, as far as is known.
  [[nodiscard]] bool are_shared() const { return !has_others_; }

  /// Grows whenever others are set.
  [[nodiscard]] std::uint64_t version() const { return version_; }

  void set(SharedKeys keys);
  /// A member has used that key, which is one of these.
  void note_key(const Address& peer, std::uint32_t key);
  /// A member does not know the key that for_peer() put first: the next one is tried.
  void note_refusal(const Address& peer);

 private:
  void remember(const Address& peer, std::uint32_t key);

  mutable std::mutex mutex_;
  SharedKeys keys_;
  /// Of members that use another key than the first.
  std::unordered_map<Address, std::uint32_t> others_;
  std::atomic<std::uint32_t> first_{keys_->first().id};
  std::atomic<bool> has_others_ = false;
  std::atomic<std::uint64_t> version_ = 0;
};

/// The key that a stream was opened with; a stream must not outlive it.
///
/// Threads: one at a time.
class HeldKey {
 public:
  HeldKey() = default;
  HeldKey(std::shared_ptr<const KeysInForce> keys, std::uint32_t id)
      : keys_(std::move(keys)),
        id_(id),
        seen_(UINT64_MAX) {}

  [[nodiscard]] bool is_held() const { return keys_ != nullptr; }
  /// Always, where there are no keys.
  [[nodiscard]] bool is_in_force();

 private:
  std::shared_ptr<const KeysInForce> keys_;
  std::uint32_t id_ = 0;
  std::uint64_t seen_ = 0;
};

}  // namespace rollcall::runtime
