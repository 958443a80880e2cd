// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

#include "rollcall/error.hpp"
#include "rollcall/groups.hpp"
#include "rollcall/member.hpp"

namespace rollcall::runtime {

/// False for a member that has never been up to date.
bool is_stale(const Groups& groups);

/// Why this member must not say that a service or another member does not exist; empty if it may.
/// What it does know of them, it may always give.
///
/// Errors: no_quorum; not_ready if it has never caught up with its log, which may take only a
/// moment.
std::optional<Error> cut_off_error(const MemberList& members, const AgreementStatus& log);

/// `groups` is null if agreement is off.
inline std::optional<Error> cut_off_error(const MemberList& members, const Groups* groups) {
  return cut_off_error(members, groups == nullptr ? AgreementStatus() : groups->status());
}

}  // namespace rollcall::runtime
