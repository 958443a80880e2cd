// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "base/address.hpp"
#include "base/bytes.hpp"
#include "embedded/runtime/network/datagram_batch.hpp"
#include "embedded/runtime/network/keys_in_force.hpp"
#include "protocol/gossip/node.hpp"
#include "protocol/seal/datagram_seal.hpp"

namespace rollcall::runtime {

/// Seals each datagram for the member that it goes to, and opens those that arrive.
///
/// A datagram is sealed for the life that was last heard from the address; otherwise for the live
/// member there; otherwise for any receiver, because a failed member may be back with another life,
/// and should learn that others are looking for it.
///
/// Limits:  the result of seal() stays valid until on_settled(), for at most two batches.
/// Threads: none; the loop's thread only.
class SealedDatagrams {
 public:
  /// The node must outlive it.
  SealedDatagrams(std::shared_ptr<KeysInForce> keys, const gossip::Node& node);

  /// Others are in force.
  void on_keys_changed();

  [[nodiscard]] Bytes seal(const Address& to, Bytes datagram);
  /// If the datagram repeats a ping that got no answer: that ping alone, for any receiver. The
  /// member may have restarted without knowing anybody, and cannot open what is for its old life.
  [[nodiscard]] std::optional<Bytes> ping_for_next_life(const Address& to, Bytes datagram);
  [[nodiscard]] Bytes seal_for_all(Bytes datagram);
  /// Nothing if it is not genuine, or came before; else valid until the next call.
  [[nodiscard]] std::optional<Bytes> open(const Address& from, Bytes sealed, Instant now);
  /// The answers to what was opened have been sealed, and all that was sealed is sent.
  void on_settled() {
    next_ = 0;  // most buffers are then never touched, and take no memory
    heard_.clear();
    is_batch_new_ = true;
  }

  [[nodiscard]] std::uint64_t refused() const { return refused_; }

 private:
  static constexpr std::size_t lives_kept = 3;
  /// What is cast to the LAN lies among those that wait for a batch to be full.
  static constexpr std::size_t datagrams_kept = 2 * DatagramBatch::size_max;
  using Buffer = std::array<std::byte, seal::DatagramSeal::sealed_bytes_max>;

  [[nodiscard]] Bytes seal_for(const LifeId& receiver, const seal::Key& key, Bytes datagram);
  [[nodiscard]] LifeId life_at(const Address& address) const;
  void note_own_life();

  const gossip::Node& node_;
  std::shared_ptr<KeysInForce> keys_;
  SharedKeys known_;  // as they were when they last changed
  seal::DatagramSeal seal_;
  /// This member's own, the newest first: others may not have heard of the newest yet.
  std::array<LifeId, lives_kept> own_{};
  std::vector<std::pair<Address, LifeId>> heard_;
  std::unique_ptr<std::array<Buffer, datagrams_kept>> sealed_;
  std::size_t next_ = 0;
  bool is_batch_new_ = true;
  std::uint64_t refused_ = 0;
};

}  // namespace rollcall::runtime
