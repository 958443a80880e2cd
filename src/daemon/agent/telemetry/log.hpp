// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <memory>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include "base/schema/settings.hpp"

namespace rollcall::agent {

using schema::LogLevel;

/// What belongs to a line, by name, in the order to be shown.
using LogFields = nlohmann::ordered_json;

bool is_stderr_the_journal();

/// The agent's log: one line for each thing that happened, as text ("message name=value …") or
/// as JSON ({"time","level","message",…}); and records, which are JSON in both.
///
/// Errors:  a line that cannot be written is lost; the agent goes on.
/// Threads: any. A line is written before write() returns, so the protocol's thread never calls.
class Log {
 public:
  /// Opens the file, or standard error if there is none.
  static std::expected<Log, std::string> open(const schema::Settings& settings);
  Log(Log&&) noexcept;
  Log& operator=(Log&&) noexcept;
  ~Log();

  void write(LogLevel level, std::string_view message, const LogFields& fields = {}) const;
  /// Like write(), but adds the line to `lines`, so that many share one system call.
  void collect(std::string& lines, LogLevel level, std::string_view message,
               const LogFields& fields) const;
  /// Writes and clears them.
  void flush(std::string& lines) const;
  /// Writes a warning at every log level. For a configuration that does not do what it says.
  void warn_always(std::string_view message, const LogFields& fields = {}) const;

  /// A record for programs: a line of JSON alone, in a log of text too, with its "time" last.
  void record(LogLevel level, LogFields fields) const;

  /// Opens the file anew, after something else moved it away.
  std::expected<void, std::string> reopen();
  void set_level(LogLevel level);

 private:
  struct Impl;
  explicit Log(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

/// "name=value other=\"two words\"": quotes only where they are needed, and one line whatever the
/// values are.
std::string fields_text(const LogFields& fields);

}  // namespace rollcall::agent
