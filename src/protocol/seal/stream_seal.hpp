// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "base/bytes.hpp"
#include "protocol/seal/key_ring.hpp"

namespace rollcall::seal {

/// One end of a sealed stream: first a greeting each way, then records.
///
/// The opening side sends a new X25519 key, authenticated by the cluster's key. The accepting side
/// does the same, and authenticates both greetings. The shared secret of the two, the cluster's key
/// and both greetings yield two keys, one for each direction. So a recorded stream cannot be
/// replayed, one side's data cannot be reflected back to it as the other's, and a cluster key that
/// is stolen later does not open earlier streams. The construction is rollcall's own, from
/// libsodium's primitives. It has the two messages of Noise's pattern NNpsk0 but derives its keys
/// differently, so Noise's proofs and test vectors do not apply.
///
/// Records are encrypted by ChaCha20-Poly1305; the nonce is their number, so that none can be left
/// out, repeated or moved. The end of a stream is not authenticated if it falls between two
/// records: frames contain their length, and an end between two of them proves nothing anyway.
///
/// Threads: none; one thread uses it.
/// Source:  PROTOCOL.md, "Sealing"; RFC 7748; RFC 8439; RFC 7693.
class StreamSeal {
 public:
  static constexpr std::size_t greeting_bytes = 56;
  static constexpr std::size_t text_bytes_max = std::size_t{16} << 10U;
  static constexpr std::size_t tag_bytes = 16;
  /// Before each record: how long it is.
  static constexpr std::size_t length_bytes = 2;
  using Greeting = std::array<std::byte, greeting_bytes>;

  StreamSeal();
  ~StreamSeal();
  StreamSeal(StreamSeal&&) = default;
  StreamSeal& operator=(StreamSeal&&) = default;

  /// Whether bytes that begin like this may be a greeting.
  static bool is_greeting(Bytes start);

  /// The id of the key that it was made with.
  static std::uint32_t key_of(const Greeting& greeting);

  /// What the opener says first.
  const Greeting& greet(const Key& key);
  /// What the acceptor says to that; nothing if it is of no key of these.
  std::optional<Greeting> answer(const Greeting& greeting, const KeyRing& keys);
  /// The opener takes the answer; false if it is not of the same key.
  [[nodiscard]] bool take_answer(const Greeting& answer, const KeyRing& keys);

  /// After the greetings: a hash of both, which no other stream has.
  [[nodiscard]] Bytes greetings() const { return greetings_; }

  /// After the greetings. Appends a record, its length before it; the text has at most
  /// text_bytes_max bytes and is not empty.
  void seal(Bytes text, ByteVector& out);
  /// The length of the record that follows these bytes; empty if that length is invalid.
  static std::optional<std::size_t> length_of(std::span<const std::byte, length_bytes> head);
  /// Turns the record into its text in place; nothing if it is forged.
  std::optional<std::span<std::byte>> open(std::span<std::byte> record);

 private:
  struct Way {
    Secret key{};
    std::uint64_t number = 0;
  };

  Greeting make_greeting(const Key& key, Bytes before);
  [[nodiscard]] bool agree(const Key& key, const Greeting& first, const Greeting& second,
                           const Greeting& theirs, bool is_opener);

  Secret own_{};  // the private half of the X25519 key, until both have greeted
  Greeting greeting_{};
  std::array<std::byte, 32> greetings_{};
  Way out_;
  Way in_;
};

}  // namespace rollcall::seal
