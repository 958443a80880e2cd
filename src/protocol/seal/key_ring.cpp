// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/key_ring.hpp"

#include <algorithm>
#include <format>
#include <iterator>
#include <optional>
#include <system_error>

#include <sodium.h>

#include "base/check.hpp"
#include "base/numbers.hpp"
#include "base/trim.hpp"
#include "protocol/seal/base64.hpp"
#include "protocol/seal/text_lines.hpp"

namespace rollcall::seal {
namespace {

constexpr std::string_view open_text = "open";

/// A secret for one purpose: BLAKE2b, keyed with the cluster's key, of the purpose and the
/// cluster's name.
template <std::size_t bytes>
std::array<unsigned char, bytes> derive(const Secret& secret, std::string_view purpose,
                                        std::string_view cluster) {
  crypto_generichash_state state;
  std::array<unsigned char, bytes> out{};
  const auto add = [&state](std::string_view text) {
    crypto_generichash_update(&state, reinterpret_cast<const unsigned char*>(text.data()),
                              text.size());
  };
  crypto_generichash_init(&state, secret.data(), secret.size(), out.size());
  add(purpose);
  add(std::string_view("\0", 1));  // so that no two pairs are one text
  add(cluster);
  crypto_generichash_final(&state, out.data(), out.size());
  sodium_memzero(&state, sizeof state);
  return out;
}

std::uint32_t id_of(const Secret& secret) {
  const auto bytes = derive<crypto_generichash_BYTES_MIN>(secret, "rollcall key id 1", {});
  std::uint32_t id = 0;
  for (std::size_t i = 0; i < sizeof id; ++i) id = id << 8U | bytes[i];
  return std::max(id, std::uint32_t{1});  // 0 says that there is no key
}

std::optional<Key> read_key(std::string_view line, std::string_view cluster) {
  if (line == open_text) return Key();
  auto secret = from_base64<secret_bytes>(line);
  if (!secret || sodium_is_zero(secret->data(), secret->size()) == 1) return std::nullopt;
  Key key(*secret, cluster);
  sodium_memzero(secret->data(), secret->size());
  return key;
}

std::string key_name(std::uint32_t id) {
  return id == 0 ? "the word open" : "key " + key_id_text(id);
}

std::string secret_text(const Secret& secret) {
  return to_base64(std::as_bytes(std::span(secret)));
}

std::string line_text(std::size_t number) {
  return "line " + std::to_string(number) + ": ";
}

}  // namespace

void begin_sodium() {
  const bool is_ready = sodium_init() >= 0;
  ROLLCALL_CHECK(is_ready);
}

Key::Key(const Secret& secret, std::string_view cluster)
    : id(id_of(secret)),
      itself(secret),
      datagrams(derive<secret_bytes>(secret, "rollcall datagrams 1", cluster)),
      datagrams_aes(derive<secret_bytes>(secret, "rollcall datagrams aes 1", cluster)),
      streams(derive<secret_bytes>(secret, "rollcall streams 1", cluster)),
      parcels(derive<secret_bytes>(secret, "rollcall parcels 1", cluster)),
      quic(derive<secret_bytes>(secret, "rollcall quic 1", cluster)) {}

std::array<unsigned char, 16> Key::quic_mark(std::string_view nonce) const {
  return derive<16>(itself, "rollcall quic mark 1", nonce);
}

Key::~Key() {
  for (Secret* const secret : {&itself, &datagrams, &datagrams_aes, &streams, &parcels, &quic}) {
    sodium_memzero(secret->data(), secret->size());
  }
}

std::expected<KeyRing, std::string> KeyRing::parse(std::string_view text,
                                                   std::string_view cluster) {
  begin_sodium();
  KeyRing ring({});
  std::size_t number = 0;
  while (!text.empty()) {
    ++number;
    const std::string_view line = trim(take_line(text));
    if (is_comment(line)) continue;
    const auto key = read_key(line, cluster);
    if (!key) {
      return std::unexpected(line_text(number) + "this is not a key (" +
                             std::to_string(line.size()) +
                             " characters); allowed: 32 bytes in base64, 44 characters, as "
                             "`rollcall keygen` prints them, or the word open");
    }
    if (ring.find(key->id) != nullptr) {
      return std::unexpected(line_text(number) + key_name(key->id) +
                             " appears twice; allowed: each key once");
    }
    if (ring.keys_.size() == keys_max) {
      return std::unexpected(line_text(number) + "more than " + std::to_string(keys_max) +
                             " keys; remove those that no member encrypts with any more");
    }
    ring.keys_.push_back(*key);
  }
  if (ring.keys_.empty()) {
    return std::unexpected("there is no key; `rollcall keygen` prints a new one");
  }
  return ring;
}

const Key* KeyRing::find(std::uint32_t id) const {
  const auto found = std::ranges::find(keys_, id, &Key::id);
  return found == keys_.end() ? nullptr : &*found;
}

KeyRing KeyRing::led_by(std::uint32_t id) const {
  KeyRing ring = *this;
  const auto found = std::ranges::find(ring.keys_, id, &Key::id);
  ROLLCALL_CHECK(found != ring.keys_.end());
  std::rotate(ring.keys_.begin(), found, std::next(found));
  return ring;
}

std::string KeyRing::file_text(std::string_view before) const {
  std::string text;
  while (!before.empty()) {
    const std::string_view line = take_line(before);
    if (is_comment(trim(line))) text.append(line).append("\n");
  }
  for (const Key& key : keys_) {
    text.append(key.is_open() ? std::string(open_text) : secret_text(key.itself)).append("\n");
  }
  return text;
}

std::string new_key() {
  begin_sodium();
  Secret secret{};
  randombytes_buf(secret.data(), secret.size());
  std::string text = secret_text(secret);
  sodium_memzero(secret.data(), secret.size());
  return text;
}

void wipe(std::string& text) {
  sodium_memzero(text.data(), text.size());
  text.clear();
}

std::string key_id_text(std::uint32_t id) {
  return id == 0 ? std::string(open_text) : std::format("{:08x}", id);
}

std::optional<std::uint32_t> parse_key_id(std::string_view text) {
  if (text == open_text) return 0;
  constexpr std::size_t digits = 8;
  const auto id = parse_number<std::uint32_t>(text, 16);
  return text.size() == digits && id != 0U ? id : std::nullopt;
}

}  // namespace rollcall::seal
