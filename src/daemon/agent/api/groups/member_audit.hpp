// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <optional>
#include <string>

#include "daemon/agent/api/routing/call.hpp"

namespace rollcall::agent {

/// Logs one request about members of groups, unless its outcome shows that its own token made them.
///
/// Threads: any, after the constructor.
class MemberAudit {
 public:
  using Outcome = std::expected<GroupOutcome, Error>;

  /// Logs nothing.
  MemberAudit() = default;
  /// `if_own` says how to log a change of the token's own member.
  explicit MemberAudit(const Call& call, std::optional<AuditKind> if_own = {})
      : audit_(if_own || !call.token->hash.empty() ? call.context.audit : nullptr),
        token_(call.token),
        request_(audit_ == nullptr ? "" : request_text(call.request)),
        if_own_(if_own) {}

  [[nodiscard]] bool is_active() const { return audit_ != nullptr; }

  /// Calls `details()` only if there is a line.
  template <class Details>
  void on_outcome(const Outcome& outcome, const Details& details) const {
    if (audit_ == nullptr) return;
    auto kind = kind_of_change(*token_, outcome);
    if (!kind) kind = if_own_;
    if (!kind) return;
    LogFields fields = details();
    if (kind == AuditKind::important && outcome && outcome->token_name) {
      fields["holder_token"] = *outcome->token_name;
    }
    fields["status"] = outcome ? 200 : failure_problem(outcome.error()).status;
    audit_->record_change(*kind, *token_, request_, fields);
  }

 private:
  Audit* audit_ = nullptr;
  SharedToken token_;
  std::string request_;
  std::optional<AuditKind> if_own_;
};

}  // namespace rollcall::agent
