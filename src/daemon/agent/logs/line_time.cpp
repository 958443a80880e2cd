// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/line_time.hpp"

#include <array>
#include <cstddef>
#include <ctime>

namespace rollcall::agent {
namespace {

/// Further behind, a time is a part of the message.
constexpr std::size_t search_bytes = 100;

struct ClockReading {
  int year = 0;
  int month = 0;  // from 1
  int day = 0;
  int hour = 0;
  int minute = 0;
  int second = 0;
};

/// Reads a text from left to right; after a mistake it reads nothing more.
class TimeReader {
 public:
  explicit TimeReader(std::string_view text) : text_(text) {}

  [[nodiscard]] bool is_ok() const { return is_ok_; }
  [[nodiscard]] char peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  [[nodiscard]] bool has_digit() const { return peek() >= '0' && peek() <= '9'; }

  int number(std::size_t digits) {
    int value = 0;
    for (; digits > 0; --digits) {
      if (!has_digit()) is_ok_ = false;
      if (!is_ok_) return 0;
      value = value * 10 + (text_[at_++] - '0');
    }
    return value;
  }
  /// One of these characters.
  void one_of(std::string_view allowed) {
    is_ok_ = is_ok_ && at_ < text_.size() && allowed.contains(text_[at_]);
    if (is_ok_) ++at_;
  }
  bool skip(char c) {
    const bool is_there = is_ok_ && peek() == c;
    if (is_there) ++at_;
    return is_there;
  }
  bool skip(std::string_view word) {
    const bool is_there = is_ok_ && text_.substr(at_).starts_with(word);
    if (is_there) at_ += word.size();
    return is_there;
  }
  int month() {
    constexpr std::string_view names = "JanFebMarAprMayJunJulAugSepOctNovDec";
    const std::size_t place = names.find(text_.substr(at_, 3));
    is_ok_ = is_ok_ && text_.size() >= at_ + 3 && place % 3 == 0;
    if (!is_ok_) return 0;
    at_ += 3;
    return static_cast<int>(place / 3) + 1;
  }
  void clock(ClockReading& clock) {
    clock.hour = number(2);
    one_of(":");
    clock.minute = number(2);
    one_of(":");
    clock.second = number(2);
  }

 private:
  std::string_view text_;
  std::size_t at_ = 0;
  bool is_ok_ = true;
};

std::chrono::year_month_day date_of(const ClockReading& clock) {
  return {std::chrono::year(clock.year), std::chrono::month(static_cast<unsigned>(clock.month)),
          std::chrono::day(static_cast<unsigned>(clock.day))};
}

bool is_real(const ClockReading& clock) {
  return date_of(clock).ok() && clock.hour < 24 && clock.minute < 60 && clock.second <= 60;
}

LogTime in_utc(const ClockReading& clock) {
  return std::chrono::sys_days(date_of(clock)) + std::chrono::hours(clock.hour) +
         std::chrono::minutes(clock.minute) + std::chrono::seconds(clock.second);
}

LogTime in_this_zone(const ClockReading& clock) {
  std::tm parts{};
  parts.tm_year = clock.year - 1900;
  parts.tm_mon = clock.month - 1;
  parts.tm_mday = clock.day;
  parts.tm_hour = clock.hour;
  parts.tm_min = clock.minute;
  parts.tm_sec = clock.second;
  parts.tm_isdst = -1;
  return LogTime(std::chrono::seconds(std::mktime(&parts)));
}

/// Behind a time: ".123", then "Z", " UTC", " GMT", "+01:00", " +0100" or nothing.
std::optional<LogTime> with_zone(const ClockReading& clock, TimeReader& in) {
  if (!in.is_ok() || !is_real(clock)) return std::nullopt;
  std::chrono::milliseconds fraction{0};
  if (in.skip('.') || in.skip(',')) {
    for (int unit = 100; in.has_digit(); unit /= 10) {
      fraction += std::chrono::milliseconds(in.number(1) * unit);
    }
  }
  if (in.skip('Z') || in.skip(" UTC") || in.skip(" GMT")) return in_utc(clock) + fraction;
  TimeReader zone = in;
  zone.skip(' ');
  const bool is_behind = zone.peek() == '-';
  zone.one_of("+-");
  const std::chrono::hours hours(zone.number(2));
  zone.skip(':');
  const std::chrono::minutes offset = hours + std::chrono::minutes(zone.number(2));
  if (!zone.is_ok()) return in_this_zone(clock) + fraction;
  return in_utc(clock) + fraction + (is_behind ? offset : -offset);
}

std::optional<LogTime> iso_time(std::string_view text) {
  TimeReader in(text);
  ClockReading clock;
  clock.year = in.number(4);
  in.one_of("-/");
  clock.month = in.number(2);
  in.one_of("-/");
  clock.day = in.number(2);
  in.one_of("T ");
  in.clock(clock);
  return with_zone(clock, in);
}

std::optional<LogTime> web_time(std::string_view text) {
  TimeReader in(text);
  ClockReading clock;
  clock.day = in.number(2);
  in.one_of("/");
  clock.month = in.month();
  in.one_of("/");
  clock.year = in.number(4);
  in.one_of(":");
  in.clock(clock);
  return with_zone(clock, in);
}

std::optional<LogTime> syslog_time(std::string_view text, LogTime now) {
  TimeReader in(text);
  ClockReading clock;
  clock.month = in.month();
  in.one_of(" ");
  clock.day = in.skip(' ') ? in.number(1) : in.number(2);
  in.one_of(" ");
  in.clock(clock);
  const std::chrono::year_month_day today(std::chrono::floor<std::chrono::days>(now));
  clock.year = static_cast<int>(today.year());
  if (!in.is_ok()) return std::nullopt;
  // Clocks differ, and so do zones: up to a day ahead is still this year.
  constexpr std::chrono::days ahead_max{1};
  if (is_real(clock) && in_this_zone(clock) <= now + ahead_max) return in_this_zone(clock);
  --clock.year;
  return is_real(clock) ? std::optional(in_this_zone(clock)) : std::nullopt;
}

}  // namespace

std::optional<LogTime> line_time(std::string_view line, LogTime now) {
  if (line.starts_with('<')) line.remove_prefix(line.find('>') + 1);  // syslog's priority
  if (!line.empty() && line.front() >= 'A' && line.front() <= 'S') {
    if (const auto time = syslog_time(line, now)) return time;
  }
  constexpr std::string_view digits = "0123456789";
  const std::string_view head = line.substr(0, search_bytes);
  for (std::size_t at = head.find_first_of(digits); at != std::string_view::npos;) {
    const std::size_t end = std::min(head.find_first_not_of(digits, at), head.size());
    const std::string_view rest = line.substr(at);
    std::optional<LogTime> time;
    if (end - at == 4) time = iso_time(rest);
    if (end - at == 2) time = web_time(rest);
    if (time) return time;
    at = head.find_first_of(digits, end);
  }
  return std::nullopt;
}

}  // namespace rollcall::agent
