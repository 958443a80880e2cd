// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/documents/yaml_surrogates.hpp"

#include <charconv>
#include <optional>

#include "base/documents/yaml_quotes.hpp"
#include "base/letters.hpp"

namespace rollcall::documents {
namespace {

constexpr std::string_view pair_mask = R"(\u0020\u0020)";
constexpr unsigned first_of_pairs = 0x10000;
constexpr std::size_t escape_size = pair_mask.size() / 2;

/// The ten bits of the escape that the text begins with, if it is in the range from `first`.
std::optional<unsigned> surrogate_bits(std::string_view text, unsigned first) {
  if (text.size() < escape_size || !text.starts_with("\\u")) return std::nullopt;
  unsigned code = 0;
  std::from_chars(text.data() + 2, text.data() + escape_size, code, 16);
  return code >= first && code < first + 0x400 ? std::optional(code - first) : std::nullopt;
}

}  // namespace

SurrogatePairs::SurrogatePairs(std::string_view text) : text_(text) {
  for (std::size_t at = text.find('\\'); at < text.size(); at = text.find('\\', at + 2)) {
    if (text.substr(at).starts_with("\\_")) found_.emplace(at, 0xA0);
    if (text.substr(at).starts_with("\\N")) found_.emplace(at, 0x85);
    const auto high = surrogate_bits(text.substr(at), 0xD800);
    if (!high) continue;
    const auto low = surrogate_bits(text.substr(at + escape_size), 0xDC00);
    if (low) found_.emplace(at, first_of_pairs + (*high << 10U) + *low);
  }
}

std::string SurrogatePairs::masked() const {
  std::string text(text_);
  for (const auto& [at, code] : found_) {
    if (code >= first_of_pairs) text.replace(at, pair_mask.size(), pair_mask);
  }
  return text;
}

void SurrogatePairs::note_scalar(std::size_t position) {
  quoted_.insert(found_.lower_bound(position),
                 found_.lower_bound(double_quoted_end(text_, position)));
}

std::string SurrogatePairs::converted() const {
  std::string text;
  std::size_t copied = 0;
  for (const auto& [at, code] : quoted_) {
    text.append(text_.substr(copied, at - copied)).append("\\U");
    for (unsigned bits = 32; bits > 0; bits -= 4) text += hex_digits[(code >> (bits - 4)) & 0xFU];
    copied = at + (code >= first_of_pairs ? pair_mask.size() : 2);
  }
  return text.append(text_.substr(copied));
}

}  // namespace rollcall::documents
