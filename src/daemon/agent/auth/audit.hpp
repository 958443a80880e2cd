// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/rate_limit.hpp"
#include "daemon/agent/auth/token_file.hpp"
#include "daemon/agent/telemetry/log_queue.hpp"
#include "rollcall/groups.hpp"
#include "rollcall/member.hpp"
#include "system/http/server.hpp"

namespace rollcall::agent {

enum class AuditKind : std::uint8_t {
  important,  // always logged
  routine,    // a program may do it all day, so each token gets a limited number of lines
  denied      // a warning, limited likewise
};

/// How to log a request that takes something away from a member of a group: always if another token
/// made that member, and not at all if this token did. It is routine if that is not known.
std::optional<AuditKind> kind_of_change(const Token& token,
                                        const std::expected<GroupOutcome, Error>& outcome);

/// The method and the decoded path.
std::string request_text(const http::Request& request);

/// Logs which token asked for a change, and the status that it got.
///
/// Threads: one server's. record_change(), and the responders that it returns, may be used on any.
class Audit {
 public:
  explicit Audit(std::shared_ptr<LogQueue> log) : log_(std::move(log)) {}

  /// Returns a responder that also writes the line. `details` are left out if the request is
  /// refused as wrong, because it may then hold a secret in the wrong place.
  [[nodiscard]] http::Responder record(AuditKind kind, const Token& token,
                                       const http::Request& request,
                                       const http::Responder& responder, LogFields details = {});

  /// Likewise for a registration, unless it only repeats the last one of that service.
  [[nodiscard]] http::Responder record_registration(const Token& token,
                                                    const http::Request& request,
                                                    const http::Responder& responder,
                                                    const Member& self, const Service& service);
  /// For a request, or one call of a batch, that is outside the token's prefixes.
  void record_denial(const Token& token, const http::Request& request, const std::string& reason);
  /// For a request about a member of a group, once kind_of_change() has its outcome.
  void record_change(AuditKind kind, const Token& token, const std::string& request,
                     const LogFields& details);

 private:
  struct Allowance {
    RateLimit limit{10, std::chrono::seconds(10)};
    std::uint64_t omitted = 0;
  };

  /// Nothing if the token has used up its lines of that kind.
  std::optional<LogLine> begin_line(AuditKind kind, const Token& token, const std::string& request);

  std::shared_ptr<LogQueue> log_;
  std::mutex allowances_mutex_;
  std::map<std::pair<std::string, AuditKind>, Allowance> allowances_;  // by the token's hash
  std::map<std::size_t, std::size_t> registrations_;  // hashes of an id and its last body
};

}  // namespace rollcall::agent
