// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace rollcall::seal {

inline constexpr std::size_t secret_bytes = 32;
using Secret = std::array<unsigned char, secret_bytes>;

/// A key of a cluster, and the secrets derived from it, each for one purpose and one cluster. All
/// of them are wiped with it.
struct Key {
  /// Names it on the wire; says nothing about it. 0: no key, what is said is readable.
  std::uint32_t id = 0;
  Secret itself{};
  Secret datagrams{};
  Secret datagrams_aes{};
  Secret streams{};
  Secret parcels{};
  Secret quic{};

  /// Stands for speaking in the open.
  Key() = default;
  Key(const Secret& secret, std::string_view cluster);
  ~Key();
  Key(const Key&) = default;
  Key& operator=(const Key&) = default;

  /// Shows that a QUIC connection id was made by a holder of this key.
  [[nodiscard]] std::array<unsigned char, 16> quic_mark(std::string_view nonce) const;
  [[nodiscard]] bool is_open() const { return id == 0; }
};

/// The keys that a member has: it seals with the first, and opens with all. The word "open" in the
/// place of a key means that others may speak in the open, or, as the first, that this member does:
/// that is how a running cluster gets its first key.
class KeyRing {
 public:
  static constexpr std::size_t keys_max = 16;

  /// One key a line, as new_key() gives it; '#' begins a comment line. Errors name the line and
  /// never show what stands in it.
  static std::expected<KeyRing, std::string> parse(std::string_view text, std::string_view cluster);
  /// At least one key, and each of them once.
  explicit KeyRing(std::vector<Key> keys) : keys_(std::move(keys)) {}

  [[nodiscard]] const Key& first() const { return keys_.front(); }
  /// Null if there is none of that id.
  [[nodiscard]] const Key* find(std::uint32_t id) const;
  [[nodiscard]] const std::vector<Key>& keys() const { return keys_; }
  [[nodiscard]] bool accepts_open() const { return find(0) != nullptr; }

  /// The key with that id, which must be there, comes first.
  [[nodiscard]] KeyRing led_by(std::uint32_t id) const;
  /// The text of a key file with these keys. The comments of the file before are kept, above them.
  [[nodiscard]] std::string file_text(std::string_view before) const;

 private:
  std::vector<Key> keys_;
};

using SharedKeys = std::shared_ptr<const KeyRing>;

/// Before anything secret is drawn or read; any number of times.
void begin_sodium();

/// A key that nobody has yet, in base64.
std::string new_key();
/// Overwrites what it had.
void wipe(std::string& text);
/// Eight hexadecimal digits; "open" for 0.
std::string key_id_text(std::uint32_t id);
/// As key_id_text() writes it; nothing if it is neither.
std::optional<std::uint32_t> parse_key_id(std::string_view text);

}  // namespace rollcall::seal
