// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/generated_lines.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>
#include <utility>

namespace rollcall::agent {
namespace {

constexpr std::array<std::string_view, 24> words = {
    "request", "accepted", "from",    "client", "session", "opened", "closed", "after",
    "queue",   "length",   "worker",  "took",   "task",    "reply",  "sent",   "to",
    "cache",   "miss",     "refresh", "index",  "page",    "stored", "record", "checked"};
constexpr std::size_t words_per_line = 8;
constexpr std::chrono::milliseconds pause_max{20};

/// FNV-1a: members that are given the same seed write different lines.
std::uint64_t hash_of(std::string_view text) {
  std::uint64_t hash = 0xcbf29ce484222325U;
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3U;
  return hash;
}

void append_number(std::string& line, std::uint64_t value, std::size_t digits) {
  std::string text = std::to_string(value);
  if (text.size() < digits) text.insert(0, digits - text.size(), '0');
  line += text;
}

/// "2026-01-31T12:00:00.123Z"
void append_time(std::string& line, LogTime time) {
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(time - day);
  const auto part = [&line](auto value, std::size_t digits, char end) {
    append_number(line, static_cast<std::uint64_t>(value), digits);
    line += end;
  };
  part(static_cast<int>(date.year()), 4, '-');
  part(static_cast<unsigned>(date.month()), 2, '-');
  part(static_cast<unsigned>(date.day()), 2, 'T');
  part(clock.hours().count(), 2, ':');
  part(clock.minutes().count(), 2, ':');
  part(clock.seconds().count(), 2, '.');
  part(clock.subseconds().count(), 3, 'Z');
}

}  // namespace

GeneratedLines::GeneratedLines(LogRecipe recipe)
    : recipe_(std::move(recipe)),
      prng_(recipe_.seed ^ hash_of(recipe_.member)),
      time_(recipe_.begin),
      placed_(recipe_.texts.size()) {
  for (const CountedText& one : recipe_.texts) counts_.push_back({.text = one.text});
}

bool GeneratedLines::is_done() const {
  const auto is_placed = [this](std::size_t i) { return placed_[i] >= recipe_.texts[i].count; };
  bool are_placed = true;
  for (std::size_t i = 0; i < placed_.size(); ++i) are_placed = are_placed && is_placed(i);
  return bytes_ >= recipe_.bytes && are_placed;
}

void GeneratedLines::append_to(std::string& log) {
  std::string line;
  if (lines_ == 0) {
    line = mark;
  } else {
    append_entry(line);
  }
  for (CountedText& one : counts_) {
    if (line.contains(one.text)) ++one.count;
  }
  ++lines_;
  bytes_ += line.size();
  log += line;
}

void GeneratedLines::append_entry(std::string& line) {
  append_time(line, time_);
  time_ += std::chrono::milliseconds(
      prng_.below(static_cast<std::size_t>(pause_max / std::chrono::milliseconds(1))));
  line.append(" ").append(recipe_.member).append(" app[");
  append_number(line, 1000 + prng_.below(9000), 4);
  line += "]:";
  append_message(line);
  line += '\n';
}

void GeneratedLines::append_message(std::string& line) {
  for (std::size_t i = 0; i < words_per_line; ++i) {
    line.append(" ").append(words.at(prng_.below(words.size())));
  }
  line += " id=";
  append_number(line, prng_.below(1'000'000'000), 1);
  const double share =
      std::min(1.0, static_cast<double>(bytes_ + line.size()) / static_cast<double>(recipe_.bytes));
  for (std::size_t i = 0; i < placed_.size(); ++i) {
    const auto due = static_cast<double>(recipe_.texts[i].count) * share;
    if (static_cast<double>(placed_[i]) + 0.5 > due) continue;
    line.append(" ").append(recipe_.texts[i].text);
    ++placed_[i];
  }
}

}  // namespace rollcall::agent
