// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/telemetry/group_log.hpp"

#include <array>

#include "embedded/runtime/embedding/member_groups.hpp"

namespace rollcall::agent {
namespace {

LogLine loss_line(const member::GroupNote& note) {
  const member::LostLease& loss = note.loss;
  LogFields fields = {{"group", loss.group}, {"id", loss.id}, {"reason", loss.reason}};
  if (!loss.agent.empty()) fields["agent"] = loss.agent;
  if (!loss.token_name.empty()) fields["token"] = loss.token_name;
  if (loss.joined_at) fields["joined"] = time_text(*loss.joined_at);
  if (note.is_agent_gone) fields["note"] = "that agent is not in the cluster now";
  if (note.omitted > 0) fields["omitted"] = note.omitted;
  return {loss.is_by_operator ? LogLevel::info : LogLevel::warn, "lease-lost", std::move(fields)};
}

}  // namespace

Subscription log_group_changes(runtime::MemberGroups& groups,
                               const std::shared_ptr<LogQueue>& log) {
  using Kind = member::GroupNote::Kind;
  return groups.on_notes([log](const member::GroupNote& note) {
    if (note.kind == Kind::loss) return log->add(loss_line(note));
    constexpr std::array messages = {"group-leader", "group-workers", "group-removal",
                                     "worker-condemned"};
    LogFields fields = {{"group", note.group}, {"view", note.view}, {"cause", note.cause}};
    if (!note.left.empty()) fields["left"] = note.left;
    if (note.kind == Kind::leader) fields["leader"] = note.leader;
    if (note.kind == Kind::workers && !note.joined.empty()) fields["joined"] = note.joined;
    if (note.kind == Kind::condemnation) {
      fields["worker"] = note.worker;
      fields["note"] =
          std::string(note.cause == "stuck" ? "it released no shard within hand_over_time of an ask"
                                            : "it was removed, but may still be working") +
          "; its lease is not renewed any more";
    }
    if (note.is_busy) {
      fields["note"] = "this group is busy; only removals are logged until it is calm for a minute";
    }
    if (note.omitted > 0) fields["omitted"] = note.omitted;
    const LogLevel level = note.cause == "stuck" ? LogLevel::warn : LogLevel::info;
    log->add({level, messages.at(std::to_underlying(note.kind)), std::move(fields)});
  });
}

}  // namespace rollcall::agent
