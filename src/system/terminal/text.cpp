// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/text.hpp"

#include <algorithm>
#include <ctime>
#include <format>

#include "base/phrases.hpp"

namespace rollcall::terminal {
namespace {

using namespace std::chrono_literals;

}  // namespace

std::size_t width(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count_if(
      text, [](char symbol) { return (static_cast<unsigned char>(symbol) & 0xC0U) != 0x80U; }));
}

std::string clock_text(WallTime time) {
  const auto since = time.time_since_epoch();
  const auto millis = std::chrono::floor<std::chrono::milliseconds>(since).count();
  const auto second = static_cast<std::time_t>(millis / 1000);
  std::tm parts{};
  localtime_r(&second, &parts);
  return std::format("{:02}:{:02}:{:02}.{:03}", parts.tm_hour, parts.tm_min, parts.tm_sec,
                     static_cast<int>(millis % 1000));
}

std::string age_text(std::chrono::system_clock::duration age) {
  const auto milliseconds = std::chrono::floor<std::chrono::milliseconds>(std::max(age, 0 * age));
  const auto seconds = static_cast<long>(milliseconds.count() / 1000);
  if (milliseconds < 10s) {
    return std::format("{:.1f}s", static_cast<double>(milliseconds.count()) / 1000);
  }
  if (milliseconds < 1min) return std::format("{}s", seconds);
  if (milliseconds < 1h) return std::format("{}m{:02}s", seconds / 60, seconds % 60);
  if (milliseconds < 24h) return std::format("{}h{:02}m", seconds / 3600, seconds / 60 % 60);
  return std::format("{}d", seconds / 86'400);
}

}  // namespace rollcall::terminal
