// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/schema/settings.hpp"
#include "daemon/agent/auth/file_version.hpp"
#include "daemon/agent/telemetry/log.hpp"
#include "rollcall/error.hpp"
#include "system/io/tls/tls_context.hpp"

namespace rollcall::agent {

/// What is wrong with the names of the files for TLS: one is missing that another needs.
std::vector<FieldProblem> problems_of_certificate(const schema::Settings& settings);

/// The files themselves, read and checked.
std::expected<io::TlsIdentity, FieldProblem> read_certificate(
    const schema::Settings& settings, std::chrono::system_clock::time_point now);

/// Reloads the certificate of the HTTP API when its files change. If the new files are invalid, the
/// previous certificate stays in use, and the log says why.
///
/// Order:   changed files are read once they have stayed the same from one look to the next,
///          because a certificate and its key are replaced one after the other.
/// Threads: one.
class CertificateWatch {
 public:
  using Clock = std::chrono::steady_clock;
  using WallTime = std::chrono::system_clock::time_point;
  /// Whether the file of the clients' authorities is another than in the context before.
  enum class Authorities : std::uint8_t { same, changed };
  using Show = std::function<void(std::shared_ptr<io::TlsContext>, Authorities)>;
  using Say = std::function<void(LogLevel, const std::string&)>;
  static constexpr std::chrono::days warned_before{14};

  /// The identity was read from the files just now.
  CertificateWatch(schema::Settings settings, const io::TlsIdentity& identity, Show show, Say say);

  /// To be called about once a second.
  void look(Clock::time_point now, WallTime wall_now);

 private:
  using Versions = std::array<std::optional<FileVersion>, 3>;

  [[nodiscard]] Versions versions() const;
  /// Says why the files are refused only if they are new.
  void read_again(WallTime wall_now, bool is_new);
  void tell_expiry(Clock::time_point now, WallTime wall_now);

  schema::Settings settings_;
  Show show_;
  Say say_;
  std::chrono::sys_seconds valid_until_;
  Versions read_;  // as they were when they were read last
  Versions seen_;  // as they were at the last look
  Versions in_use_;
  bool is_refused_ = false;  // what was read last
  Clock::time_point next_warning_ = Clock::time_point::min();
};

}  // namespace rollcall::agent
