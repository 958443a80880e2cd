// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/prng.hpp"
#include "client/api/types/queries.hpp"
#include "daemon/agent/logs/line_time.hpp"

namespace rollcall::agent {

/// A text, and how many lines have it.
using api::CountedText;

/// What a generated log is like. Equal recipes make equal logs.
struct LogRecipe {
  std::uint64_t bytes = 0;
  std::vector<CountedText> texts;
  std::uint64_t seed = 1;
  LogTime begin;
  std::string member;
};

/// The lines of a generated log, in order, with the texts spread evenly over it. The first is the
/// mark by which such a log is known.
class GeneratedLines {
 public:
  static constexpr std::string_view mark =
      "# made by 'rollcall logs generate', which may replace it\n";

  explicit GeneratedLines(LogRecipe recipe);

  [[nodiscard]] bool is_done() const;
  /// Appends the next line.
  void append_to(std::string& log);

  /// How many lines really have each text: more than asked for if ordinary lines have it, too.
  [[nodiscard]] const std::vector<CountedText>& counts() const { return counts_; }
  [[nodiscard]] std::uint64_t lines() const { return lines_; }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }

 private:
  void append_entry(std::string& line);
  void append_message(std::string& line);

  LogRecipe recipe_;
  Prng prng_;
  LogTime time_;
  std::vector<std::uint64_t> placed_;
  std::vector<CountedText> counts_;
  std::uint64_t lines_ = 0;
  std::uint64_t bytes_ = 0;
};

}  // namespace rollcall::agent
