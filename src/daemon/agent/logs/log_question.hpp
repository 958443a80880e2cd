// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "daemon/agent/logs/line_matcher.hpp"
#include "daemon/agent/logs/line_time.hpp"

namespace rollcall::agent {

/// The query that members answer with what they find in their logs.
inline constexpr std::string_view log_search_query = "rollcall-logs";

/// What to look for in the logs of a member.
struct LogQuestion {
  enum class Gives : std::uint8_t { lines, counts };

  LinePattern pattern;
  /// Files, by patterns; empty: all that may be searched.
  std::vector<std::string> files;
  Gives gives = Gives::lines;
  bool counts_lines = false;
  std::optional<LogTime> since;
  std::optional<LogTime> until;
  /// Ends the search of a member; 0: there is no limit.
  std::uint64_t lines_max = 0;
};

/// As the payload of the query. Source: PROTOCOL.md, "The query rollcall-logs".
std::string to_payload(const LogQuestion& question);
/// Errors: what is wrong with it, for members of another version ask, too.
std::expected<LogQuestion, std::string> parse_log_question(std::string_view payload);

}  // namespace rollcall::agent
