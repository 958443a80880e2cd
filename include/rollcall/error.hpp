// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace rollcall {

/// Says what the caller should do; the message says what happened.
enum class ErrorCode : std::uint8_t {
  invalid_option,    // correct the named field; nothing was started or changed
  address_in_use,    // another process has the port; nothing was started
  cannot_bind,       // not an address of this host, not permitted, or a name that cannot be looked
                     // up now; nothing was started
  storage,           // the data directory cannot be used; nothing was started, or a change is not
                     // stored
  name_in_use,       // another live member has this name; this member is up, outside the cluster
  join_failed,       // no seed could be joined; this member is up, and otherwise unchanged
  timeout,           // not done in time; it may still happen
  unknown_member,    // no such member; nothing changed
  not_allowed,       // refused in this state; nothing changed
  version_mismatch,  // the settings have another version: read them again; nothing changed
  no_quorum,         // no majority of voters can be reached; nothing changed: try again
  overloaded,        // too many requests are waiting, or this process is short of descriptors or
                     // threads; nothing changed: try again later
  gone,              // the requested history is no longer kept: start from the current state
  frozen,            // the member is frozen on purpose (Agent::set_faults); nothing changed
  closed,            // the agent is closed; a write that was under way may still take effect
  not_ready,         // the member does not know this yet; try again
  unreachable,       // a Client cannot reach its agent; nothing changed: try again
  denied             // the token or a certificate is refused; nothing changed
};

/// "invalid-option", "no-quorum", …
std::string_view to_text(ErrorCode code);

/// One problem with a request.
struct FieldProblem {
  std::string field = {};    // as in the configuration file
  std::string message = {};  // what was found, and what is allowed
};

struct Error {
  ErrorCode code{};
  /// One sentence: what was found, and what is allowed or what to do.
  std::string message = {};
  /// The invalid option or argument, named as in the configuration file; empty if there is none.
  std::string field = {};
  /// All problems, for calls that can report several at once (Agent::change_settings); otherwise
  /// empty.
  std::vector<FieldProblem> problems = {};
  /// After a timeout of lock(): the cluster has answered that others hold the lock. If this is
  /// false, the cluster could not be asked, and the lock may be free.
  bool is_held = false;
};

}  // namespace rollcall
