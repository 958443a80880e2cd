// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/key_parcel.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstring>
#include <span>
#include <utility>
#include <vector>

#include <sodium.h>

#include "base/bytes.hpp"
#include "base/check.hpp"
#include "protocol/seal/little_endian.hpp"

namespace rollcall::seal {
namespace {

// parcel = nonce:24 lids:u16 lid* sealed:(n * 32 + 16)
// lid    = key:u32 sealed:(32 + 16)
constexpr std::size_t parcel_nonce_bytes = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES;
constexpr std::size_t lid_tag_bytes = crypto_aead_xchacha20poly1305_ietf_ABYTES;
constexpr std::size_t lids_at = parcel_nonce_bytes + sizeof(std::uint16_t);
constexpr std::size_t lid_bytes = sizeof(std::uint32_t) + secret_bytes + lid_tag_bytes;

/// Each of the keys below seals once with the nonce, which is random.
struct Closing {
  std::span<const std::byte> nonce;
  std::array<std::byte, sizeof(std::uint64_t)> change{};

  Closing(std::span<const std::byte> of, std::uint64_t number) : nonce(of) {
    put(change.data(), number);
  }
  void close(const Secret& key, std::span<const std::byte> text, std::byte* out) const {
    crypto_aead_xchacha20poly1305_ietf_encrypt(raw(out), nullptr, raw(text.data()), text.size(),
                                               raw(change.data()), change.size(), nullptr,
                                               raw(nonce.data()), key.data());
  }
  [[nodiscard]] bool open(const Secret& key, std::span<const std::byte> closed,
                          std::byte* out) const {
    return crypto_aead_xchacha20poly1305_ietf_decrypt(
               raw(out), nullptr, nullptr, raw(closed.data()), closed.size(), raw(change.data()),
               change.size(), raw(nonce.data()), key.data()) == 0;
  }
};

/// The key that the parcel was closed with, if the member can open one of its lids.
std::optional<Secret> open_lid(const Closing& closing, std::span<const std::byte> lids,
                               const std::vector<Lid>& own) {
  for (; !lids.empty(); lids = lids.subspan(lid_bytes)) {
    const auto id = get<std::uint32_t>(lids.data());
    const auto closed = lids.first(lid_bytes).subspan(sizeof id);
    for (const Lid& lid : own) {
      Secret inner{};
      const bool is_open = lid.id == id && closing.open(lid.secret, closed,
                                                        reinterpret_cast<std::byte*>(inner.data()));
      if (is_open) return inner;
    }
  }
  return std::nullopt;
}

/// The word "open" is a secret of zeros here, which no key is.
std::optional<KeyRing> read_keys(std::span<const std::byte> secrets, std::string_view cluster) {
  std::vector<Key> keys;
  for (; !secrets.empty(); secrets = secrets.subspan(secret_bytes)) {
    Secret secret{};
    std::memcpy(secret.data(), secrets.data(), secret.size());
    const bool is_open = sodium_is_zero(secret.data(), secret.size()) == 1;
    const Key key = is_open ? Key() : Key(secret, cluster);
    sodium_memzero(secret.data(), secret.size());
    if (std::ranges::find(keys, key.id, &Key::id) != keys.end()) return std::nullopt;
    keys.push_back(key);
  }
  if (keys.empty() || keys.size() > KeyRing::keys_max) return std::nullopt;
  return KeyRing(std::move(keys));
}

}  // namespace

Lid::~Lid() {
  sodium_memzero(secret.data(), secret.size());
}

std::vector<Lid> lids_between(const KeyRing& keys, const KeyRing& before) {
  std::vector<Lid> stay;
  std::vector<Lid> go;
  for (const Key& key : before.keys()) {
    if (key.is_open()) continue;
    (keys.find(key.id) != nullptr ? stay : go).emplace_back(key.id, key.parcels);
  }
  return stay.empty() ? go : stay;
}

std::vector<Lid> lids_of(const KeyRing& own) {
  std::vector<Lid> lids;
  for (const Key& key : own.keys()) {
    if (!key.is_open()) lids.emplace_back(key.id, key.parcels);
  }
  return lids;
}

std::optional<Lid> lid_between(const Identity& own, const PublicKey& other, const PublicKey& to) {
  const auto secret = own.secret_with(other);
  if (!secret) return std::nullopt;
  return Lid(get<std::uint32_t>(std::as_bytes(std::span(to)).data()), *secret);
}

std::string pack_keys(std::uint64_t change, const KeyRing& keys, const std::vector<Lid>& lids) {
  ROLLCALL_CHECK(!lids.empty() && lids.size() <= UINT16_MAX);
  ByteVector secrets;
  for (const Key& key : keys.keys()) {
    const Bytes secret = std::as_bytes(std::span(key.itself));
    secrets.insert(secrets.end(), secret.begin(), secret.end());
  }

  ByteVector parcel(lids_at + lids.size() * lid_bytes + secrets.size() + lid_tag_bytes);
  randombytes_buf(parcel.data(), parcel_nonce_bytes);
  put(&parcel[parcel_nonce_bytes], static_cast<std::uint16_t>(lids.size()));
  const Closing closer(Bytes(parcel).first(parcel_nonce_bytes), change);
  Secret inner{};
  randombytes_buf(inner.data(), inner.size());
  std::byte* at = parcel.data() + lids_at;
  for (const Lid& lid : lids) {
    put(at, lid.id);
    closer.close(lid.secret, std::as_bytes(std::span(inner)), at + sizeof lid.id);
    at += lid_bytes;
  }
  closer.close(inner, secrets, at);
  sodium_memzero(inner.data(), inner.size());
  sodium_memzero(secrets.data(), secrets.size());
  return std::string(as_text(parcel));
}

std::optional<KeyRing> unpack_keys(std::string_view parcel, std::uint64_t change,
                                   const std::vector<Lid>& lids, std::string_view cluster) {
  const Bytes bytes = as_bytes(parcel);
  if (bytes.size() < lids_at) return std::nullopt;
  const std::size_t lids_size = get<std::uint16_t>(&bytes[parcel_nonce_bytes]) * lid_bytes;
  if (bytes.size() < lids_at + lids_size + lid_tag_bytes) return std::nullopt;
  const Bytes closed = bytes.subspan(lids_at + lids_size);
  if ((closed.size() - lid_tag_bytes) % secret_bytes != 0) return std::nullopt;

  const Closing closer(bytes.first(parcel_nonce_bytes), change);
  auto inner = open_lid(closer, bytes.subspan(lids_at, lids_size), lids);
  if (!inner) return std::nullopt;
  ByteVector secrets(closed.size() - lid_tag_bytes);
  const bool is_genuine = closer.open(*inner, closed, secrets.data());
  sodium_memzero(inner->data(), inner->size());
  auto keys = is_genuine ? read_keys(secrets, cluster) : std::nullopt;
  sodium_memzero(secrets.data(), secrets.size());
  return keys;
}

}  // namespace rollcall::seal
