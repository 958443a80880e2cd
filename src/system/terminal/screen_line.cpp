// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/screen_line.hpp"

#include <algorithm>
#include <utility>

#include "system/terminal/text.hpp"

namespace rollcall::terminal {
namespace {

/// Where the letter begins that has this many before it.
std::size_t byte_of_letter(std::string_view text, std::size_t letters) {
  std::size_t at = 0;
  for (; at < text.size(); ++at) {
    const bool begins = (static_cast<unsigned char>(text[at]) & 0xC0U) != 0x80U;
    if (begins && letters-- == 0) break;
  }
  return at;
}

}  // namespace

std::string cut_to(std::string_view text, std::size_t columns) {
  if (width(text) <= columns) return std::string(text);
  if (columns == 0) return "";
  return std::string(text.substr(0, byte_of_letter(text, columns - 1))) + "…";
}

std::string cut_around(std::string_view text, std::size_t columns,
                       const std::vector<std::size_t>& places) {
  const std::size_t letters = width(text);
  if (letters <= columns || columns == 0) return cut_to(text, columns);
  // The places get twice as much of their surroundings as the ends do.
  const auto distance = [&](std::size_t letter) {
    std::size_t least = 1 + (2 * std::min(letter, letters - 1 - letter));
    for (const std::size_t place : places) {
      least = std::min(least, std::max(place, letter) - std::min(place, letter));
    }
    return least;
  };
  std::vector<std::pair<std::size_t, std::size_t>> nearest;
  nearest.reserve(letters);
  for (std::size_t letter = 0; letter < letters; ++letter) {
    nearest.emplace_back(distance(letter), letter);
  }
  std::ranges::sort(nearest);

  std::vector<bool> is_kept(letters);
  std::size_t used = 1;
  for (const auto& [ignored, letter] : nearest) {
    // A letter replaces the "…" of its gap, and leaves one on each side where the gap goes on.
    const std::size_t more = (letter > 0 && !is_kept[letter - 1] ? 1U : 0U) +
                             (letter + 1 < letters && !is_kept[letter + 1] ? 1U : 0U);
    if (used + more > columns) continue;
    is_kept[letter] = true;
    used += more;
  }

  std::string shown;
  for (std::size_t letter = 0; letter < letters; ++letter) {
    const std::size_t bytes = byte_of_letter(text, 1);
    if (is_kept[letter]) {
      shown += text.substr(0, bytes);
    } else if (letter == 0 || is_kept[letter - 1]) {
      shown += "…";
    }
    text.remove_prefix(bytes);
  }
  return shown;
}

ScreenLine& ScreenLine::add(std::string_view text, Paint paint) {
  // A value of thousands of bytes is cut first: no more of it can be seen.
  const std::size_t room = columns_ - used_;
  const std::string_view near = text.substr(0, byte_of_letter(text, room + 1));
  std::string shown = cut_to(printable(near), room);
  used_ += width(shown);
  if (!shown.empty()) pieces_.push_back({std::move(shown), paint});
  return *this;
}

ScreenLine& ScreenLine::add_field(std::string_view text, std::size_t columns, Align align,
                                  Paint paint) {
  const std::string shown = cut_to(printable(text), columns);
  const std::string padding(columns - width(shown), ' ');
  if (align == Align::right) add(padding);
  add(shown, paint);
  return align == Align::left ? add(padding) : *this;
}

ScreenLine& ScreenLine::add_at_end(std::string_view text, Paint paint) {
  const std::size_t needed = width(printable(text));
  if (used_ + needed + 1 > columns_) return *this;
  return add(std::string(columns_ - used_ - needed, ' ')).add(text, paint);
}

ScreenLine& ScreenLine::reverse() {
  is_reverse_ = true;
  return *this;
}

std::string ScreenLine::text() const {
  std::string text;
  for (const Piece& piece : pieces_) text += piece.text;
  text.erase(text.find_last_not_of(' ') + 1);
  return text;
}

std::string ScreenLine::codes(Colours colours) const {
  constexpr std::string_view reverse_code = "\x1B[7m";
  constexpr std::string_view plain_code = "\x1B[0m";
  const std::string_view base = is_reverse_ ? reverse_code : "";
  std::string codes(base);
  for (const Piece& piece : pieces_) {
    const bool is_painted = colours == Colours::on && piece.paint != Paint::none;
    codes += painted(piece.text, piece.paint, colours);
    if (is_painted) codes += base;
  }
  if (is_reverse_) codes.append(columns_ - used_, ' ').append(plain_code);
  return codes;
}

}  // namespace rollcall::terminal
