// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/datagram_seal.hpp"

#include <algorithm>
#include <cstring>

#include <sodium.h>

#include "base/check.hpp"
#include "protocol/seal/little_endian.hpp"

namespace rollcall::seal {
namespace {

// The envelope: "RC" version flags cluster:u32 key:u32 sender:life-id health.
constexpr std::size_t envelope_bytes = 29;
constexpr std::size_t flags_at = 3;
constexpr std::size_t key_at = 8;
constexpr std::size_t sender_at = 12;
constexpr std::size_t life_bytes = 16;
constexpr std::size_t number_bytes = 8;
constexpr std::size_t tag_bytes = crypto_aead_xchacha20poly1305_ietf_ABYTES;
// Of the flags.
constexpr std::byte is_sealed{0x01};
constexpr std::byte is_by_aes{0x02};
constexpr std::byte opens_aes{0x04};
/// Of the number: meant for anybody who hears it.
constexpr std::uint64_t for_anybody = std::uint64_t{1} << 63U;

static_assert(DatagramSeal::overhead == number_bytes + tag_bytes);
static_assert(life_bytes + number_bytes == crypto_aead_xchacha20poly1305_ietf_NPUBBYTES);
static_assert(life_bytes == SenderKeys::life_bytes);

/// What is vouched for beside what is encrypted: the envelope, and whom it is for.
using Context = std::array<std::byte, envelope_bytes + life_bytes>;

Context context_of(const std::byte* envelope, const LifeId& receiver) {
  Context context;
  std::memcpy(context.data(), envelope, envelope_bytes);
  put(context.data() + envelope_bytes, receiver.high);
  put(context.data() + envelope_bytes + sizeof receiver.high, receiver.low);
  return context;
}

/// Four zeros, and the number: what XChaCha20's nonce has after the sender's life.
using Nonce = std::array<std::byte, crypto_aead_chacha20poly1305_ietf_NPUBBYTES>;
static_assert(crypto_aead_aes256gcm_NPUBBYTES == sizeof(Nonce));
static_assert(crypto_aead_aes256gcm_ABYTES == tag_bytes);

Nonce nonce_of(const std::byte* datagram) {
  Nonce nonce{};
  std::memcpy(&nonce[nonce.size() - number_bytes], datagram + envelope_bytes, number_bytes);
  return nonce;
}

}  // namespace

bool DatagramSeal::has_aes() {
  return crypto_aead_aes256gcm_is_available() == 1;
}

std::size_t DatagramSeal::seal(const Key& key, Bytes datagram, const LifeId& receiver,
                               std::span<std::byte, sealed_bytes_max> out) {
  ROLLCALL_CHECK(datagram.size() >= envelope_bytes && datagram.size() + overhead <= out.size());
  if (key.is_open()) {
    std::memcpy(out.data(), datagram.data(), datagram.size());
    return datagram.size();
  }
  std::memcpy(out.data(), datagram.data(), envelope_bytes);
  const bool by_aes = has_aes_ && !receiver.is_nobody() && aes_member(receiver) == receiver;
  out[flags_at] = is_sealed;
  if (has_aes_) out[flags_at] |= opens_aes;
  if (by_aes) out[flags_at] |= is_by_aes;
  put(&out[key_at], key.id);
  put(&out[envelope_bytes], next_++ | (receiver.is_nobody() ? for_anybody : 0));
  const Context context = context_of(out.data(), receiver);
  const Nonce nonce = nonce_of(out.data());
  const Bytes text = datagram.subspan(envelope_bytes);
  const auto encrypt =
      by_aes ? crypto_aead_aes256gcm_encrypt : crypto_aead_chacha20poly1305_ietf_encrypt;
  encrypt(raw(&out[envelope_bytes + number_bytes]), nullptr, raw(text.data()), text.size(),
          raw(context.data()), context.size(), nullptr, raw(nonce.data()),
          secret_for(key, out.data()).data());
  return datagram.size() + overhead;
}

bool DatagramSeal::decrypt(const Secret& secret, Bytes sealed, const LifeId& receiver) {
  const Context context = context_of(sealed.data(), receiver);
  const Nonce nonce = nonce_of(sealed.data());
  const Bytes text = sealed.subspan(envelope_bytes + number_bytes);
  const bool by_aes = (sealed[flags_at] & is_by_aes) != std::byte{0};
  const auto decrypt_text =
      by_aes ? crypto_aead_aes256gcm_decrypt : crypto_aead_chacha20poly1305_ietf_decrypt;
  return decrypt_text(raw(&opened_[envelope_bytes]), nullptr, nullptr, raw(text.data()),
                      text.size(), raw(context.data()), context.size(), raw(nonce.data()),
                      secret.data()) == 0;
}

const Secret& DatagramSeal::secret_for(const Key& key, const std::byte* datagram) {
  const std::span<const std::byte, life_bytes> sender(datagram + sender_at, life_bytes);
  const bool by_aes = (datagram[flags_at] & is_by_aes) != std::byte{0};
  return by_aes ? aes_keys_.find(key.id, key.datagrams_aes, sender)
                : chacha_keys_.find(key.id, key.datagrams, sender);
}

LifeId DatagramSeal::sender_of(Bytes datagram) {
  return {.high = get<std::uint64_t>(&datagram[sender_at]),
          .low = get<std::uint64_t>(&datagram[sender_at + sizeof(std::uint64_t)])};
}

std::expected<DatagramSeal::Opened, DatagramSeal::Refusal> DatagramSeal::open(
    Bytes sealed, std::span<const LifeId> own, Instant now) {
  const std::byte flags = sealed.size() > flags_at ? sealed[flags_at] : std::byte{0};
  if ((flags & is_sealed) == std::byte{0}) {
    const bool is_allowed = keys_->accepts_open() && sealed.size() >= envelope_bytes;
    if (is_allowed) return Opened{.datagram = sealed};
    return std::unexpected(Refusal::open);
  }
  if (sealed.size() < envelope_bytes + overhead || sealed.size() > sealed_bytes_max) {
    return std::unexpected(Refusal::forged);
  }
  const bool is_for_aes = (flags & is_by_aes) != std::byte{0};
  if (is_for_aes && !has_aes_) return std::unexpected(Refusal::forged);
  const Key* const key = keys_->find(get<std::uint32_t>(&sealed[key_at]));
  if (key == nullptr || key->is_open()) return std::unexpected(Refusal::unknown_key);
  const Secret& secret = secret_for(*key, sealed.data());
  const auto number = get<std::uint64_t>(&sealed[envelope_bytes]);
  const bool is_genuine = (number & for_anybody) != 0
                              ? decrypt(secret, sealed, {})
                              : std::ranges::any_of(own, [&](const LifeId& life) {
                                  return decrypt(secret, sealed, life);
                                });
  if (!is_genuine) return std::unexpected(Refusal::forged);
  const LifeId sender = sender_of(sealed);
  if ((flags & opens_aes) != std::byte{0}) aes_member(sender) = sender;
  if (!guard_.pass(sender, number & ~for_anybody, now)) {
    return std::unexpected(Refusal::repeated);
  }
  std::memcpy(opened_.data(), sealed.data(), envelope_bytes);
  opened_[flags_at] = std::byte{0};
  put(&opened_[key_at], std::uint32_t{0});
  return Opened{.datagram = Bytes(opened_).first(sealed.size() - overhead), .key = key->id};
}

}  // namespace rollcall::seal
