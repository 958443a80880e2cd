// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/groups_board.hpp"

#include <chrono>

#include "base/ids.hpp"
#include "embedded/runtime/agreement/log_engine.hpp"
#include "protocol/member/log/status_pacer.hpp"
#include "protocol/registry/limits.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::runtime {
namespace {

std::vector<LimitUsage> limits_in(const consensus::LogStatus& status) {
  if (!status.usage) return {};
  const registry::Usage& used = *status.usage;
  return {{"groups", used.groups - used.empty_groups, registry::groups_max},
          {"members", used.members, registry::members_max},
          {"largest_group", used.largest_group, registry::members_per_group_max},
          {"bytes", used.content_bytes, registry::content_bytes_max},
          {"shards", used.shards, registry::shards_max},
          {"sharded_groups", used.sharded_groups, registry::sharded_groups_max},
          {"workers", used.most_workers, registry::workers_per_group_max}};
}

}  // namespace

std::expected<ClusterLeader, Error> GroupsBoard::leader() const {
  std::shared_ptr<const ClusterLeader> leader;
  std::shared_ptr<const Published> published;
  {
    const std::scoped_lock lock(mutex_);
    if (is_stopped_) {
      return std::unexpected(Error{ErrorCode::closed, to_text(status_->status.trouble)});
    }
    leader = leader_;
    published = status_;
  }
  const auto stale_for =
      member::staleness(published->status.stale_for, io::current_instant() - published->at);
  const std::string trouble = to_text(published->status.trouble);
  if (leader && consensus::may_name_leader(stale_for.value_or(Duration::zero()))) return *leader;
  if (leader) {
    return std::unexpected(Error{ErrorCode::no_quorum,
                                 (trouble.empty() ? "this member is not up to date" : trouble) +
                                     "; the last leader known here is " + leader->name +
                                     ", of view " + std::to_string(leader->view),
                                 {}});
  }
  if (const std::string unready = to_text(published->status.unready);
      trouble.empty() && !unready.empty()) {
    return std::unexpected(Error{ErrorCode::no_quorum, "no leader is known yet: " + unready, {}});
  }
  return std::unexpected(Error{ErrorCode::no_quorum,
                               "the cluster's leader is not known: " +
                                   (trouble.empty() ? "nothing was agreed on yet" : trouble),
                               {}});
}

AgreementStatus GroupsBoard::status() const {
  std::shared_ptr<const Published> published;
  DurationHistogram write_times;
  {
    const std::scoped_lock lock(mutex_);
    published = status_;
    write_times = write_times_;
  }
  const consensus::LogStatus& status = published->status;
  std::vector<AgreementStatus::GivenUp> given_up;
  given_up.reserve(status.given_up.size());
  for (const auto& [ended, file] : status.given_up) {
    given_up.push_back(
        {.log = to_text(ended.log), .successor = to_text(ended.successor), .file = file});
  }
  std::vector<std::string> stuck;
  stuck.reserve(status.stuck_learners.size());
  for (const consensus::Absentee& one : status.stuck_learners) stuck.push_back(to_text(one));
  return {.engine = status.engine,
          .log = status.log.is_nobody() ? std::string() : to_text(status.log),
          .role = status.role,
          .term = status.term,
          .leader = status.leader,
          .commit = status.commit,
          .applied = status.applied,
          .voters = status.voters,
          .learners = status.learners,
          .stale_for = member::staleness(status.stale_for, io::current_instant() - published->at),
          .trouble = to_text(status.trouble),
          .voters_in_memory = status.voters_in_memory,
          .voters_wanted = status.voters_wanted,
          .unready = to_text(status.unready),
          .given_up = std::move(given_up),
          .voters_lack = to_text(status.voters_lack),
          .write_times = write_times,
          .leases = status.leases,
          .snapshots_taken = status.snapshots_taken,
          .snapshots_received = status.snapshots_received,
          .is_still_needed = status.is_still_needed,
          .voters_without_data = status.voters_without_data,
          .fork = to_text(status.fork),
          .stuck_learners = std::move(stuck),
          .limits = limits_in(status),
          .cannot_apply = status.cannot_apply,
          .outdated_absent = status.outdated_absent,
          .registry_version = status.registry_version};
}

void GroupsBoard::set_leader(std::optional<ClusterLeader> leader) {
  auto next = leader ? std::make_shared<const ClusterLeader>(std::move(*leader)) : nullptr;
  const std::scoped_lock lock(mutex_);
  if (!is_stopped_) std::swap(leader_, next);
}

void GroupsBoard::set_status(consensus::LogStatus status, Instant now) {
  auto next = std::make_shared<const Published>(Published{std::move(status), now});
  const std::scoped_lock lock(mutex_);
  if (!is_stopped_) std::swap(status_, next);
}

void GroupsBoard::set_stopped(const std::string& why) {
  const auto last = std::make_shared<Published>();
  last->status.stale_for = stale_forever;
  last->status.trouble = last->status.unready = {consensus::Reason::Kind::stopped, why};
  const std::scoped_lock lock(mutex_);
  is_stopped_ = true;
  leader_ = nullptr;
  status_ = last;
}

}  // namespace rollcall::runtime
