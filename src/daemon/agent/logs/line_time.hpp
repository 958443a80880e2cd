// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

namespace rollcall::agent {

using LogTime = std::chrono::sys_time<std::chrono::milliseconds>;

/// When a line was logged, if it says so near its beginning:
///   2026-01-31T12:00:00.123+01:00   ISO 8601; the T may be a space, the fraction may follow a
///   comma Jan 31 12:00:00                 syslog; of the last year before `now`
///   31/Jan/2026:12:00:00 +0100      web servers
/// A time without a zone is in this host's.
std::optional<LogTime> line_time(std::string_view line, LogTime now);

}  // namespace rollcall::agent
