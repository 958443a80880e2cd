// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include "base/time.hpp"
#include "rollcall/phase.hpp"

/// When an agent says that it is ready, and when it answers lookups.
namespace rollcall::member {

/// Why the member does not count as part of the cluster; empty if it does. One that may bootstrap
/// counts while it is alone: members that are started one after the other, each when the one before
/// is ready, would otherwise never get beyond the first.
inline std::string why_not_in_cluster(Phase phase, bool is_shut_out, bool may_bootstrap) {
  if (is_shut_out) {
    return "this member is not in the cluster: the members to join have another key, or require "
           "another identity; its log says which";
  }
  if (phase == Phase::joined || (phase == Phase::alone && may_bootstrap)) return {};
  return "this member is not in the cluster: its phase is " + std::string(to_text(phase));
}

/// Why a load balancer should send this member no writes now; empty if it may. Other voters may be
/// missing, as long as the rest decide.
inline std::string why_not_serving(const std::string& trouble, bool has_caught_up) {
  if (!trouble.empty() || has_caught_up) return trouble;
  return "this member has not caught up with the replicated log yet";
}

/// Why no member should be stopped now; empty if one may. Unlike plain readiness, this also counts
/// a voter that was lost after this member's start.
inline std::string why_not_to_restart(const std::string& unready, const std::string& voters_lack) {
  return unready.empty() ? voters_lack : unready;
}

/// After its start an agent answers lookups at the latest, whatever has come of joining: it may be
/// the first, or alone.
inline constexpr std::chrono::seconds lookup_delay_max{3};

/// Whether an agent may say that a service has no instances. `since_joined` is nothing while it is
/// not in the cluster.
inline bool may_answer_lookups(Duration since_start, std::optional<Duration> since_joined) {
  constexpr std::chrono::seconds listen_time{1};
  return since_start >= lookup_delay_max || (since_joined && *since_joined >= listen_time);
}

}  // namespace rollcall::member
