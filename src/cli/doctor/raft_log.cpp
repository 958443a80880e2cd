// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/doctor/raft_log.hpp"

#include "base/phrases.hpp"
#include "base/text.hpp"

namespace rollcall::cli::doctor {
namespace {

Finding fork_alarm(const AgentFacts& agent) {
  return {.check = "history",
          .verdict = Verdict::wrong,
          .text = agent.fork,
          .advice = {{"first save the copy of each voter, and of each member named here",
                      "rollcall backup --local FILE"}}};
}

Finding other_cluster(const AgentFacts& agent, const OtherCluster& other) {
  const std::string who = other.member + " at " + other.address;
  const std::string id = other.id.empty() ? "" : " (id " + other.id + ")";
  if (other.is_copy) {
    // Ids begin with the time at which they were drawn.
    const std::string copy = other.id > agent.cluster_id ? "that" : "this";
    return {.check = "other-cluster",
            .verdict = Verdict::wrong,
            .text = who + " is in another cluster" + id + ", and " + copy +
                    " one is a restored or recovered copy: jobs may run in both",
            .advice = {{"stop the cluster that you do not want, and empty its data directories"}}};
  }
  return {.check = "other-cluster",
          .verdict = Verdict::wrong,
          .text = who + " is in another cluster with the same name" + id + ", which stays apart",
          .advice = {{"if it belongs here, stop it and empty its data directory"},
                     {"otherwise correct 'join' in both; if a failed member had that address",
                      "rollcall force-leave NAME"}}};
}

Finding diskless_voters(const AgentFacts& agent) {
  return {
      .check = "voters",
      .verdict = Verdict::wrong,
      .text = "these voters have no data directory, so writes may be on no disk: " +
              first_few(agent.voters_in_memory, "more"),
      .advice = {{"restart them with --data-dir, one at a time, or add members that have one"}}};
}

Finding stuck_learners(const AgentFacts& agent) {
  return {.check = "learners",
          .verdict = Verdict::warning,
          .text = "these members cannot take a vote: " + first_few(agent.stuck_learners, "more"),
          .advice = {{"other spares are tried meanwhile; check each of these machines",
                      "rollcall doctor"}}};
}

Finding unfit_members(const AgentFacts& agent) {
  return {.check = "raft-log",
          .verdict = Verdict::wrong,
          .text = "these members cannot apply the Raft log, so they serve no groups or leases: " +
                  first_few(agent.cannot_apply, "more"),
          .advice = {{"upgrade those that run an older version first, one at a time; they may be "
                      "stopped although they are not ready, if the other voters work"},
                     {"on the others, ask for the reason", "rollcall doctor"}}};
}

Finding distant_voters(const AgentFacts& agent) {
  const VoterDistance& far = agent.farthest_voters;
  using Tenths = std::chrono::duration<std::int64_t, std::deci>;
  return {.check = "elections",
          .verdict = Verdict::warning,
          .text = "a round trip between the voters " + far.from + " and " + far.to + " takes " +
                  duration_text(std::chrono::round<std::chrono::milliseconds>(far.round_trip)) +
                  ", more than half of election-timeout (" + duration_text(agent.election_timeout) +
                  ")",
          .advice = {{"elections may need several rounds; set election-timeout to " +
                      duration_text(std::chrono::ceil<Tenths>(3 * far.round_trip)) +
                      " on all members"}}};
}

}  // namespace

void judge_raft_log(const AgentFacts& agent, std::vector<Finding>& findings) {
  if (!agent.fork.empty()) findings.push_back(fork_alarm(agent));
  for (const OtherCluster& other : agent.other_clusters) {
    findings.push_back(other_cluster(agent, other));
  }
  // A trial without any disk is told so under "data directory".
  if (!agent.voters_in_memory.empty() && agent.voters_in_memory.size() < agent.voters.size()) {
    findings.push_back(diskless_voters(agent));
  }
  if (!agent.cannot_apply.empty()) findings.push_back(unfit_members(agent));
  if (!agent.stuck_learners.empty()) findings.push_back(stuck_learners(agent));
  const Duration timeout = agent.election_timeout;
  if (timeout > Duration::zero() && 2 * agent.farthest_voters.round_trip > timeout) {
    findings.push_back(distant_voters(agent));
  }
}

}  // namespace rollcall::cli::doctor
