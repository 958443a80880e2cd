// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/stream_seal.hpp"

#include <algorithm>
#include <cstring>

#include <sodium.h>

#include "base/check.hpp"
#include "protocol/seal/little_endian.hpp"

namespace rollcall::seal {
namespace {

// greeting = "RS" version:u8(1) zero:u8 key:u32 public:32 tag:16
constexpr std::array<std::byte, 4> greeting_start = {std::byte{'R'}, std::byte{'S'}, std::byte{1},
                                                     std::byte{0}};
constexpr std::size_t greeting_key_at = 4;
constexpr std::size_t public_at = 8;
constexpr std::size_t greeting_tag_at = public_at + crypto_scalarmult_BYTES;
static_assert(greeting_tag_at + StreamSeal::tag_bytes == StreamSeal::greeting_bytes);
static_assert(crypto_scalarmult_SCALARBYTES == secret_bytes);
static_assert(crypto_aead_chacha20poly1305_ietf_KEYBYTES == secret_bytes);
static_assert(crypto_aead_chacha20poly1305_ietf_ABYTES == StreamSeal::tag_bytes);
static_assert(StreamSeal::length_bytes == sizeof(std::uint16_t));

using Tag = std::array<unsigned char, StreamSeal::tag_bytes>;

/// The cluster's key vouches for a greeting, and for what was said before it.
Tag tag_of(const Key& key, Bytes before, const StreamSeal::Greeting& greeting) {
  crypto_generichash_state state;
  Tag tag{};
  crypto_generichash_init(&state, key.streams.data(), key.streams.size(), tag.size());
  crypto_generichash_update(&state, raw(before.data()), before.size());
  crypto_generichash_update(&state, raw(greeting.data()), greeting_tag_at);
  crypto_generichash_final(&state, tag.data(), tag.size());
  return tag;
}

bool is_genuine(const Key& key, Bytes before, const StreamSeal::Greeting& greeting) {
  const Tag tag = tag_of(key, before, greeting);
  return std::ranges::equal(std::span(greeting).first(greeting_start.size()), greeting_start) &&
         sodium_memcmp(tag.data(), &greeting.at(greeting_tag_at), tag.size()) == 0;
}

using RecordNonce = std::array<std::byte, crypto_aead_chacha20poly1305_ietf_NPUBBYTES>;

RecordNonce record_nonce(std::uint64_t number) {
  RecordNonce nonce{};
  put(nonce.data(), number);
  return nonce;
}

}  // namespace

StreamSeal::StreamSeal() = default;

StreamSeal::~StreamSeal() {
  for (Secret* secret : {&own_, &out_.key, &in_.key}) {
    sodium_memzero(secret->data(), secret->size());
  }
}

// --- Greetings -------------------------------------------------------------------------------

bool StreamSeal::is_greeting(Bytes start) {
  const std::size_t size = std::min(start.size(), greeting_start.size());
  return std::ranges::equal(start.first(size), std::span(greeting_start).first(size));
}

std::uint32_t StreamSeal::key_of(const Greeting& greeting) {
  return get<std::uint32_t>(&greeting.at(greeting_key_at));
}

StreamSeal::Greeting StreamSeal::make_greeting(const Key& key, Bytes before) {
  randombytes_buf(own_.data(), own_.size());
  Greeting greeting{};
  std::ranges::copy(greeting_start, greeting.begin());
  put(&greeting.at(greeting_key_at), key.id);
  crypto_scalarmult_base(raw(&greeting.at(public_at)), own_.data());
  const Tag tag = tag_of(key, before, greeting);
  std::memcpy(&greeting.at(greeting_tag_at), tag.data(), tag.size());
  return greeting;
}

const StreamSeal::Greeting& StreamSeal::greet(const Key& key) {
  greeting_ = make_greeting(key, {});
  return greeting_;
}

std::optional<StreamSeal::Greeting> StreamSeal::answer(const Greeting& greeting,
                                                       const KeyRing& keys) {
  const Key* const key = keys.find(key_of(greeting));
  if (key == nullptr || !is_genuine(*key, {}, greeting)) return std::nullopt;
  const Greeting own = make_greeting(*key, greeting);
  if (!agree(*key, greeting, own, greeting, false)) return std::nullopt;
  return own;
}

bool StreamSeal::take_answer(const Greeting& answer, const KeyRing& keys) {
  const Key* const key = keys.find(key_of(greeting_));
  const bool is_same_key = key != nullptr && key_of(answer) == key->id;
  return is_same_key && is_genuine(*key, greeting_, answer) &&
         agree(*key, greeting_, answer, answer, true);
}

/// Makes the keys of both ways, and forgets what they were made of.
bool StreamSeal::agree(const Key& key, const Greeting& first, const Greeting& second,
                       const Greeting& theirs, bool is_opener) {
  Secret shared{};
  // Refuses the few public keys that make the secret known to everybody.
  const int result = crypto_scalarmult(shared.data(), own_.data(), raw(&theirs.at(public_at)));
  sodium_memzero(own_.data(), own_.size());
  if (result != 0) return false;
  crypto_generichash_state state;
  std::array<unsigned char, 2 * secret_bytes> both{};
  crypto_generichash_init(&state, key.streams.data(), key.streams.size(), both.size());
  crypto_generichash_update(&state, shared.data(), shared.size());
  crypto_generichash_update(&state, raw(first.data()), first.size());
  crypto_generichash_update(&state, raw(second.data()), second.size());
  crypto_generichash_final(&state, both.data(), both.size());
  crypto_generichash_init(&state, nullptr, 0, greetings_.size());
  crypto_generichash_update(&state, raw(first.data()), first.size());
  crypto_generichash_update(&state, raw(second.data()), second.size());
  crypto_generichash_final(&state, raw(greetings_.data()), greetings_.size());
  Way& from_opener = is_opener ? out_ : in_;
  Way& to_opener = is_opener ? in_ : out_;
  std::copy_n(both.begin(), secret_bytes, from_opener.key.begin());
  std::copy_n(both.begin() + secret_bytes, secret_bytes, to_opener.key.begin());
  sodium_memzero(shared.data(), shared.size());
  sodium_memzero(both.data(), both.size());
  return true;
}

// --- Records ---------------------------------------------------------------------------------

void StreamSeal::seal(Bytes text, ByteVector& out) {
  ROLLCALL_CHECK(!text.empty() && text.size() <= text_bytes_max);
  const std::size_t begin = out.size();
  const std::size_t size = text.size() + tag_bytes;
  out.resize(begin + length_bytes + size);
  put(&out[begin], static_cast<std::uint16_t>(size));
  const RecordNonce nonce = record_nonce(out_.number++);
  crypto_aead_chacha20poly1305_ietf_encrypt(raw(&out[begin + length_bytes]), nullptr,
                                            raw(text.data()), text.size(), nullptr, 0, nullptr,
                                            raw(nonce.data()), out_.key.data());
}

std::optional<std::size_t> StreamSeal::length_of(std::span<const std::byte, length_bytes> head) {
  const std::size_t size = get<std::uint16_t>(head.data());
  if (size <= tag_bytes || size > text_bytes_max + tag_bytes) return std::nullopt;
  return size;
}

std::optional<std::span<std::byte>> StreamSeal::open(std::span<std::byte> record) {
  const RecordNonce nonce = record_nonce(in_.number++);
  const int result = crypto_aead_chacha20poly1305_ietf_decrypt(
      raw(record.data()), nullptr, nullptr, raw(record.data()), record.size(), nullptr, 0,
      raw(nonce.data()), in_.key.data());
  if (result != 0) return std::nullopt;
  return record.first(record.size() - tag_bytes);
}

}  // namespace rollcall::seal
