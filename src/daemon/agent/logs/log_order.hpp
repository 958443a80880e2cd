// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

#include "daemon/agent/logs/generated_lines.hpp"

namespace rollcall::agent {

/// The query that members answer by writing a log for tests.
inline constexpr std::string_view log_generate_query = "rollcall-logs-generate";

/// The time of the first line, unless another is asked for: 2026-01-01, 00:00 UTC.
inline constexpr std::chrono::milliseconds default_begin{1'767'225'600'000};

/// What to write, and how fast.
struct LogOrder {
  static constexpr std::uint64_t bytes_min = 1000;
  static constexpr std::uint64_t bytes_max = 10'000'000'000;
  /// Of size for each line that a text is to be in: a line is not longer than that without it.
  static constexpr std::uint64_t bytes_per_text = 200;
  static constexpr std::size_t texts_max = 10;
  static constexpr std::size_t text_bytes_max = 100;

  LogRecipe recipe;
  std::uint64_t bytes_per_second = 0;  // 0: as fast as it can
};

api::LogOrder to_api(const LogOrder& order);
/// As the payload of the query. Source: PROTOCOL.md, "The query rollcall-logs-generate".
std::string to_payload(const LogOrder& order);
/// Errors: what is wrong with it, and what is allowed.
std::expected<LogOrder, std::string> parse_log_order(std::string_view payload);

/// What was written: {"file","bytes","lines","texts":[{"text","count"}]}
std::string to_account(const std::string& path, const GeneratedLines& lines);

}  // namespace rollcall::agent
