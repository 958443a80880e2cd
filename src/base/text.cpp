// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/text.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include <boost/locale/utf.hpp>

#include "base/numbers.hpp"
#include "base/unicode_controls.hpp"

namespace rollcall {
namespace {

struct Unit {
  std::string_view suffix;
  Duration size;
};

using namespace std::chrono_literals;
constexpr std::array<Unit, 6> units = {
    {{"h", 1h}, {"m", 1min}, {"s", 1s}, {"ms", 1ms}, {"us", 1us}, {"ns", 1ns}}};
constexpr Duration longest = 10'000h;

constexpr std::size_t name_size_max = 128;

bool is_letter_or_digit(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

/// Digits only, at least one.
/// Nothing, or a point and at least one digit: a number below 1.
std::optional<double> parse_fraction(std::string_view text) {
  if (text.empty()) return 0.0;
  if (text.size() == 1 || text.find('.', 1) != std::string_view::npos) return std::nullopt;
  double number = 0;
  const auto [end, error] =
      std::from_chars(text.data(), text.data() + text.size(), number, std::chars_format::fixed);
  const bool is_whole_text = end == text.data() + text.size();
  // A fraction too small for a double is none.
  if (error == std::errc::result_out_of_range && is_whole_text) return 0.0;
  if (error != std::errc{} || !is_whole_text) return std::nullopt;
  return number;
}

/// The size of the character that the text begins with; 0 when it is none.
std::size_t utf8_size(std::string_view text) {
  namespace utf = boost::locale::utf;
  std::string_view::const_iterator end = text.begin();
  const bool is_letter = utf::is_valid_codepoint(utf::utf_traits<char>::decode(end, text.end()));
  return is_letter ? static_cast<std::size_t>(end - text.begin()) : 0;
}

unsigned char byte_at(std::string_view text, std::size_t at) {
  return at < text.size() ? static_cast<unsigned char>(text[at]) : '\0';
}

/// "\x1B".
std::string escaped(unsigned char byte) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  return {'\\', 'x', digits[byte >> 4U], digits[byte & 0xFU]};
}

/// Days and Go's "µs" are read, but never written: older versions must read what this one writes.
std::optional<Unit> find_unit(std::string_view suffix) {
  if (suffix == "d") return Unit{suffix, 24h};
  if (suffix == "\u00B5s" || suffix == "\u03BCs") return Unit{suffix, 1us};
  const auto unit = std::ranges::find(units, suffix, &Unit::suffix);
  return unit == units.end() ? std::nullopt : std::optional(*unit);
}

std::optional<Duration> parse_multiple(std::string_view number, Duration unit) {
  const std::size_t point = std::min(number.find('.'), number.size());
  const auto whole = parse_number<Duration::rep>(number.substr(0, point));
  const auto fraction = parse_fraction(number.substr(point));
  if (!whole || !fraction || *whole > longest / unit) return std::nullopt;
  // The whole part exactly, for a double would lose nanoseconds after a hundred days.
  return unit * *whole + Duration(std::llround(*fraction * static_cast<double>(unit.count())));
}

}  // namespace

std::optional<Duration> parse_duration(std::string_view text) {
  constexpr std::string_view digits = "0123456789.";
  if (text.empty()) return std::nullopt;
  if (text == "0") return Duration::zero();
  Duration sum{0};
  // Units must get smaller: "1m30m" is a typing error.
  for (Duration previous = Duration::max(); !text.empty();) {
    const std::size_t suffix = std::min(text.find_first_not_of(digits), text.size());
    const std::size_t end = std::min(text.find_first_of(digits, suffix), text.size());
    const auto unit = find_unit(text.substr(suffix, end - suffix));
    if (!unit || unit->size >= previous) return std::nullopt;
    const auto part = parse_multiple(text.substr(0, suffix), unit->size);
    if (!part || *part > longest - sum) return std::nullopt;
    sum += *part;
    previous = unit->size;
    text.remove_prefix(end);
  }
  return sum;
}

std::string duration_text(Duration duration) {
  if (duration == Duration::zero()) return "0s";
  for (const Unit& unit : units) {
    // Hours and minutes only when exact and customary: "90s" reads better than "1.5m".
    if (duration % unit.size == Duration::zero()) {
      return std::to_string(duration / unit.size) + std::string(unit.suffix);
    }
  }
  return std::to_string(duration.count()) + "ns";
}

std::optional<bool> parse_switch(std::string text, std::string_view on, std::string_view off) {
  std::ranges::transform(text, text.begin(), [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  });
  if (text == on || text == "true" || text == "yes" || text == "on") return true;
  if (text == off || text == "false" || text == "no" || text == "off") return false;
  return std::nullopt;
}

bool is_utf8(std::string_view text) {
  while (!text.empty()) {
    const std::size_t size = utf8_size(text);
    if (size == 0) return false;
    text.remove_prefix(size);
  }
  return true;
}

bool is_valid_group_name(std::string_view name) {
  if (name.empty() || name.size() > group_name_bytes_max) return false;
  unsigned char before = 0;
  for (const char c : name) {
    const auto byte = static_cast<unsigned char>(c);
    // U+0080 to U+009F are control characters too.
    if (byte < 0x20 || byte == 0x7F || (before == 0xC2 && byte < 0xA0)) return false;
    before = byte;
  }
  return is_utf8(name);
}

bool is_valid_name(std::string_view name) {
  if (name.empty() || name.size() > name_size_max || !is_letter_or_digit(name.front())) {
    return false;
  }
  return std::ranges::all_of(
      name, [](char c) { return is_letter_or_digit(c) || c == '.' || c == '_' || c == '-'; });
}

std::string shell_word(std::string_view text) {
  constexpr std::string_view plain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./=:,+@%";
  if (!text.empty() && text.find_first_not_of(plain) == std::string_view::npos) {
    return std::string(text);
  }
  std::string word = "'";
  for (const char c : text) c == '\'' ? word += "'\\''" : word += c;
  return word + "'";
}

bool is_valid_label(std::string_view text) {
  constexpr std::size_t size_max = 63;  // of DNS
  return text.size() <= size_max && is_valid_name(text) && !text.contains('.');
}

std::string printable(std::string_view text) {
  std::string visible;
  while (!text.empty()) {
    const std::size_t size = utf8_size(text);
    const std::string_view letter = text.substr(0, std::max<std::size_t>(size, 1));
    const unsigned char last = byte_at(letter, letter.size() - 1);
    const bool is_ascii_control = size == 1 && (last < 0x20U || last == 0x7FU);
    // U+0080 to U+009F, which some terminals obey, are C2 80 to C2 9F in UTF-8.
    const bool is_c1 = size == 2 && byte_at(letter, 0) == 0xC2U && last < 0xA0U;
    if (size == 0 || is_ascii_control || is_c1) {
      visible += escaped(last);
    } else {
      visible += letter;
    }
    text.remove_prefix(letter.size());
  }
  return escape_unicode_controls(visible);
}

std::string shown(std::string_view text) {
  constexpr std::size_t shown_max = 60;
  if (text.size() <= shown_max) return printable(text);
  std::size_t end = shown_max;
  // Not inside a letter: the bytes after its first begin with the bits 10.
  while (end > 0 && (byte_at(text, end) & 0xC0U) == 0x80U) --end;
  return printable(text.substr(0, end)) + "…";
}

}  // namespace rollcall
