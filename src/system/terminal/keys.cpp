// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/keys.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "base/text.hpp"

namespace rollcall::terminal {
namespace {

constexpr char escape_byte = '\x1B';
/// No key that terminals send is longer.
constexpr std::size_t sequence_bytes_max = 32;

/// What the bytes begin with: how many belong to it (0: more must come), and the key, if it is one.
struct Piece {
  std::size_t size = 0;
  std::optional<Key> key = {};
};

std::optional<Key> key_of_sequence(std::string_view sequence) {
  constexpr std::array<std::pair<std::string_view, KeyKind>, 16> known{{{"[A", KeyKind::up},
                                                                        {"OA", KeyKind::up},
                                                                        {"[B", KeyKind::down},
                                                                        {"OB", KeyKind::down},
                                                                        {"[5~", KeyKind::page_up},
                                                                        {"[6~", KeyKind::page_down},
                                                                        {"[H", KeyKind::home},
                                                                        {"OH", KeyKind::home},
                                                                        {"[1~", KeyKind::home},
                                                                        {"[7~", KeyKind::home},
                                                                        {"[F", KeyKind::end},
                                                                        {"OF", KeyKind::end},
                                                                        {"[4~", KeyKind::end},
                                                                        {"[8~", KeyKind::end},
                                                                        {"OM", KeyKind::enter}}};
  const auto* const found =
      std::ranges::find(known, sequence, &std::pair<std::string_view, KeyKind>::first);
  if (found == known.end() || sequence.empty()) return std::nullopt;
  return Key{.kind = found->second};
}

/// Of bytes that begin with Escape.
/// Source: ECMA-48, section 5.4: parameters and what stands between, then one final byte.
Piece sequence_in(std::string_view bytes) {
  if (bytes.size() == 1) return {};
  if (bytes[1] != '[' && bytes[1] != 'O') return {.size = 1, .key = Key{KeyKind::escape}};
  const auto is_final = [](char byte) { return byte >= '@' && byte <= '~'; };
  const auto last = std::ranges::find_if(bytes.substr(2), is_final);
  if (last == bytes.end()) return {.size = bytes.size() > sequence_bytes_max ? bytes.size() : 0};
  const auto size = static_cast<std::size_t>(last - bytes.begin()) + 1;
  return {.size = size, .key = key_of_sequence(bytes.substr(1, size - 1))};
}

std::size_t letter_size(char first) {
  const auto byte = static_cast<unsigned char>(first);
  if (byte >= 0xF0U) return 4;
  if (byte >= 0xE0U) return 3;
  return byte >= 0xC0U ? 2 : 1;
}

Piece letter_in(std::string_view bytes) {
  const std::size_t size = letter_size(bytes.front());
  if (size > bytes.size()) return {};
  const std::string_view letter = bytes.substr(0, size);
  if (!is_utf8(letter)) return {.size = 1};
  return {.size = size, .key = Key{.letter = std::string(letter)}};
}

Piece piece_in(std::string_view bytes) {
  const auto key = [](KeyKind kind) { return Piece{.size = 1, .key = Key{kind}}; };
  switch (bytes.front()) {
    case escape_byte:
      return sequence_in(bytes);
    case '\r':
    case '\n':
      return key(KeyKind::enter);
    case '\b':
    case '\x7F':
      return key(KeyKind::backspace);
    case '\x15':
      return key(KeyKind::clear);
    case '\f':
      return key(KeyKind::redraw);
    default:
      break;
  }
  const bool is_control = static_cast<unsigned char>(bytes.front()) < 0x20U;
  return is_control ? Piece{.size = 1} : letter_in(bytes);
}

}  // namespace

std::vector<Key> KeyReader::read(std::string_view bytes) {
  rest_ += bytes;
  std::vector<Key> keys;
  std::string_view left = rest_;
  while (!left.empty()) {
    Piece piece = piece_in(left);
    if (piece.size == 0) break;
    if (piece.key) keys.push_back(*std::move(piece.key));
    left.remove_prefix(piece.size);
  }
  rest_ = std::string(left);
  return keys;
}

std::vector<Key> KeyReader::finish() {
  const std::string rest = std::exchange(rest_, {});
  if (rest != std::string_view(&escape_byte, 1)) return {};
  return {Key{KeyKind::escape}};
}

}  // namespace rollcall::terminal
