// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include "base/time.hpp"
#include "rollcall/phase.hpp"

/// When an agent says that it is ready.
namespace rollcall::member {

/// Why the member does not count as part of the cluster; empty if it does. One that may bootstrap
/// counts while it is alone: members that are started one after the other, each when the one before
/// is ready, would otherwise never get beyond the first.
inline std::string why_not_in_cluster(Phase phase, bool is_shut_out, bool may_bootstrap) {
  if (is_shut_out) {
    return "this member is not in the cluster: the members to join have another key, or require "
           "another identity, or belong to different clusters, or run a release that is too old; "
           "its log says which";
  }
  if (phase == Phase::joined || (phase == Phase::alone && may_bootstrap)) return {};
  return "this member is not in the cluster: its phase is " + std::string(to_text(phase));
}

/// Why a load balancer should send this member no writes now; empty if it may. Other voters may be
/// missing, as long as the rest decide.
inline std::string why_not_serving(const std::string& trouble, bool has_caught_up) {
  if (!trouble.empty() || has_caught_up) return trouble;
  return "this member has not caught up with the Raft log yet";
}

/// Why no member should be stopped now; empty if one may. Unlike plain readiness, this also counts
/// a voter that was lost after this member's start.
inline std::string why_not_to_restart(const std::string& unready, const std::string& voters_lack) {
  return unready.empty() ? voters_lack : unready;
}

/// Why programs that use services should not be started yet; empty if they may.
inline std::string why_services_wait(bool knows_services, bool has_checked_services) {
  if (!knows_services) return "this member does not know the services of the others yet";
  return has_checked_services ? "" : "this member has not checked its own services yet";
}

}  // namespace rollcall::member
