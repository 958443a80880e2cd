// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/literal.hpp"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <cstring>
#include <utility>

#include "base/check.hpp"

namespace rollcall::agent {
namespace {

using Block = std::uint8_t __attribute__((vector_size(16)));
using Halves = std::uint64_t __attribute__((vector_size(16)));
constexpr std::size_t block_bytes = sizeof(Block);
constexpr std::size_t step = 2 * block_bytes;

Block block_at(const char* at) {
  Block block;
  std::memcpy(&block, at, block_bytes);
  return block;
}

bool has_any(Block block) {
  const auto halves = std::bit_cast<Halves>(block);
  return (halves[0] | halves[1]) != 0;
}

/// Calls back with the number of each byte that is set, until it returns true. Returns whether it
/// did.
template <class Callback>
bool any_set_byte(Block block, Callback callback) {
  constexpr unsigned byte_bits = 8;
  const auto halves = std::bit_cast<Halves>(block);
  for (std::size_t half = 0; half < 2; ++half) {
    std::uint64_t left = halves[half];
    while (left != 0) {
      constexpr bool is_little = std::endian::native == std::endian::little;
      const auto byte =
          static_cast<unsigned>(is_little ? std::countr_zero(left) : std::countl_zero(left)) /
          byte_bits;
      if (callback(half * sizeof(left) + byte)) return true;
      const unsigned shift = byte_bits * (is_little ? byte : sizeof(left) - 1 - byte);
      left &= ~(std::uint64_t{0xff} << shift);
    }
  }
  return false;
}

/// How common a letter is in logs, roughly.
int frequency(char letter) {
  constexpr std::string_view commonest = " e0t1a2nr3iso:4-5d6.l78c9up/m=";
  const std::size_t place = commonest.find(letter);
  if (place != std::string_view::npos) return 100 - static_cast<int>(place);
  if (letter >= 'a' && letter <= 'z') return 50;
  return letter >= 'A' && letter <= 'Z' ? 30 : 20;
}

}  // namespace

std::size_t count_letter(std::string_view text, char letter) {
  const Block wanted = Block{} + static_cast<std::uint8_t>(letter);
  constexpr std::size_t blocks_max = 255;  // what a byte can count
  std::size_t count = 0;
  while (text.size() >= block_bytes) {
    Block sum{};
    const std::size_t blocks = std::min(text.size() / block_bytes, blocks_max);
    for (std::size_t i = 0; i < blocks; ++i) {
      sum -= std::bit_cast<Block>(block_at(text.data() + i * block_bytes) == wanted);
    }
    for (std::size_t i = 0; i < block_bytes; ++i) count += sum[i];
    text.remove_prefix(blocks * block_bytes);
  }
  return count + static_cast<std::size_t>(std::ranges::count(text, letter));
}

Literal::Literal(std::string text) : text_(std::move(text)) {
  ROLLCALL_CHECK(!text_.empty());
  const auto rarest = [this](std::size_t other) {
    std::size_t best = other == 0 && text_.size() > 1 ? 1 : 0;
    for (std::size_t i = 0; i < text_.size(); ++i) {
      if (i != other && frequency(text_[i]) < frequency(text_[best])) best = i;
    }
    return best;
  };
  first_ = rarest(text_.size());
  second_ = rarest(first_);
  if (first_ > second_) std::swap(first_, second_);
}

std::size_t Literal::find(std::string_view in, std::size_t from) const {
  const auto letter = [this](std::size_t place) {
    return Block{} + static_cast<std::uint8_t>(text_[place]);
  };
  const Block one = letter(first_);
  const Block other = letter(second_);
  // As far as whole steps lie within the text, whichever letter of them it begins at.
  for (; from + step + text_.size() <= in.size(); from += step) {
    const char* const at = in.data() + from;
    const auto both = [&](std::size_t offset) {
      return std::bit_cast<Block>((block_at(at + offset + first_) == one) &
                                  (block_at(at + offset + second_) == other));
    };
    const Block front = both(0);
    const Block back = both(block_bytes);
    if (!has_any(front | back)) continue;
    std::size_t place = from;
    const auto is_whole = [&](std::size_t byte) {
      return std::memcmp(in.data() + place + byte, text_.data(), text_.size()) == 0 &&
             (place += byte, true);
    };
    if (any_set_byte(front, is_whole)) return place;
    place = from + block_bytes;
    if (any_set_byte(back, is_whole)) return place;
  }
  return in.find(text_, from);
}

}  // namespace rollcall::agent
