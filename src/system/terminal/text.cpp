// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/text.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <ctime>

#include "base/phrases.hpp"

namespace rollcall::terminal {
namespace {

using namespace std::chrono_literals;

template <class... Numbers>
std::string formatted(const char* format, Numbers... numbers) {
  std::array<char, 64> text{};
  std::snprintf(text.data(), text.size(), format, numbers...);
  return text.data();
}

}  // namespace

std::size_t width(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count_if(
      text, [](char symbol) { return (static_cast<unsigned char>(symbol) & 0xC0U) != 0x80U; }));
}

std::vector<std::string> split_at(std::string_view text, char separator) {
  std::vector<std::string> parts;
  for (std::size_t begin = 0; begin <= text.size(); begin += parts.back().size() + 1) {
    parts.emplace_back(text.substr(begin, text.find(separator, begin) - begin));
  }
  return parts;
}

std::string clock_text(WallTime time) {
  const auto since = time.time_since_epoch();
  const auto millis = std::chrono::floor<std::chrono::milliseconds>(since).count();
  const auto second = static_cast<std::time_t>(millis / 1000);
  std::tm parts{};
  localtime_r(&second, &parts);
  return formatted("%02d:%02d:%02d.%03d", parts.tm_hour, parts.tm_min, parts.tm_sec,
                   static_cast<int>(millis % 1000));
}

std::string age_text(std::chrono::system_clock::duration age) {
  const auto milliseconds = std::chrono::floor<std::chrono::milliseconds>(std::max(age, 0 * age));
  const auto seconds = static_cast<long>(milliseconds.count() / 1000);
  if (milliseconds < 10s) {
    return formatted("%.1fs", static_cast<double>(milliseconds.count()) / 1000);
  }
  if (milliseconds < 1min) return formatted("%lds", seconds);
  if (milliseconds < 1h) return formatted("%ldm%02lds", seconds / 60, seconds % 60);
  if (milliseconds < 24h) return formatted("%ldh%02ldm", seconds / 3600, seconds / 60 % 60);
  return formatted("%ldd", seconds / 86'400);
}

}  // namespace rollcall::terminal
