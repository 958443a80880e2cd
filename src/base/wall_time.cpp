// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/wall_time.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "base/numbers.hpp"

namespace rollcall {
namespace {

/// Replaces the zeros that end at `end` with the number.
void fill_digits(std::string& text, std::size_t end, std::int64_t number) {
  for (; number > 0; number /= 10) text[--end] = static_cast<char>('0' + number % 10);
}

}  // namespace

// Without printf: a list of members has a time for each. The clock's years all have four digits.
std::string exact_time_text(WallTime time) {
  const auto micros = std::chrono::floor<std::chrono::microseconds>(time);
  const auto day = std::chrono::floor<std::chrono::days>(micros);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(micros - day);
  std::string text = "0000-00-00T00:00:00.000000Z";
  fill_digits(text, 4, static_cast<int>(date.year()));
  fill_digits(text, 7, static_cast<unsigned>(date.month()));
  fill_digits(text, 10, static_cast<unsigned>(date.day()));
  fill_digits(text, 13, clock.hours().count());
  fill_digits(text, 16, clock.minutes().count());
  fill_digits(text, 19, clock.seconds().count());
  fill_digits(text, 26, clock.subseconds().count());
  return text;
}

std::string time_text(WallTime time) {
  std::string text = exact_time_text(time);
  text.replace(text.size() - 4, 4, "Z");
  return text;
}

std::optional<WallTime> parse_time(std::string_view text) {
  constexpr int year_min = 1678;  // the clock's range
  constexpr int year_max = 2261;
  // Not sscanf, which expects the decimal mark of the host program's locale.
  const auto take_field = [&text](char end) {
    const int number = take_number<int>(text).value_or(-1);
    if (!text.starts_with(end)) return -1;
    text.remove_prefix(1);
    return number;
  };
  const int year = take_field('-');
  const int month = take_field('-');
  const int day = take_field('T');
  const int hour = take_field(':');
  const int minute = take_field(':');
  const double seconds = take_number<double>(text).value_or(-1);
  const auto date = std::chrono::year(year) / month / day;
  const bool is_date = year >= year_min && year <= year_max && month <= 12 && day <= 31 &&
                       std::min(month, day) > 0 && date.ok();
  const bool is_clock =
      hour >= 0 && hour <= 24 && minute >= 0 && minute < 60 && seconds >= 0 && seconds <= 61;
  if (!text.starts_with('Z') || !is_date || !is_clock) return std::nullopt;
  return std::chrono::sys_days(date) + std::chrono::hours(hour) + std::chrono::minutes(minute) +
         std::chrono::round<std::chrono::microseconds>(std::chrono::duration<double>(seconds));
}

std::string milliseconds_text(WallTime time) {
  return std::to_string(
      std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch()).count());
}

std::optional<WallTime> parse_milliseconds(std::string_view text) {
  constexpr auto latest = std::chrono::floor<std::chrono::milliseconds>(WallTime::duration::max());
  const auto count = parse_number<std::chrono::milliseconds::rep>(text);
  if (!count || *count < 0 || *count > latest.count()) return {};
  return WallTime(std::chrono::milliseconds(*count));
}

}  // namespace rollcall
