// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <utility>

#include "base/schema/errors.hpp"
#include "base/text.hpp"
#include "embedded/lease_server/checked_values.hpp"
#include "embedded/lease_server/operations.hpp"
#include "protocol/registry/limits.hpp"

namespace rollcall::lease_server {
namespace {

Prepared if_valid(std::expected<void, Error> checked, Operation operation) {
  return std::move(checked).transform([&operation] { return std::move(operation); });
}

}  // namespace

Prepared prepare_join(const std::string& group, const GroupMemberSpec& member, Joiner joiner) {
  auto join = checked_join(group, member);
  if (!join) return std::unexpected(std::move(join).error());
  if (member.ends_with_member) join->member.ends_with = joiner.agent;
  join->member.agent = std::move(joiner.agent);
  join->member.token_name = std::move(joiner.token_name);
  join->member.claim = std::move(joiner.claim);
  return *std::move(join);
}

Prepared prepare_renewal(const LeaseHolder& holder) {
  if (auto checked = check_client(holder.group, holder.id); !checked) {
    return std::unexpected(std::move(checked).error());
  }
  Renew renew{.holder = {holder.group, holder.id, holder.incarnation}};
  if (holder.process.empty()) return renew;
  renew.process = member::parse_process(holder.process);
  if (renew.process && holder.incarnation != 0) return renew;
  return std::unexpected(invalid_option(
      "process", "found '" + shown(holder.process) + "'; allowed: " +
                     std::string(member::process_name_rule) + ", together with an incarnation"));
}

Prepared prepare_dismissal(registry::Dismiss dismissal) {
  const registry::MemberName& name = dismissal.member;
  const bool is_by_operator = dismissal.reason >= registry::Dismiss::Reason::remove;
  auto checked =
      is_by_operator ? check_removal(name.group, name.id) : check_client(name.group, name.id);
  return if_valid(std::move(checked), std::move(dismissal));
}

Prepared prepare_meta_change(registry::MemberName holder, const Tags& meta) {
  auto entries = check_client(holder.group, holder.id).and_then([&] { return checked_meta(meta); });
  if (!entries) return std::unexpected(std::move(entries).error());
  return registry::SetMeta{std::move(holder), *std::move(entries)};
}

Prepared prepare_hand_over(const std::string& group, const std::string& id,
                           const std::vector<HeldShard>& shards) {
  if (shards.size() > registry::shards_per_group_max) {
    return std::unexpected(
        invalid_option("shards", "found " + std::to_string(shards.size()) + "; allowed: at most " +
                                     std::to_string(registry::shards_per_group_max)));
  }
  registry::ReleaseShards release{.group = group, .id = id, .grants = {}};
  for (const HeldShard& one : shards) release.grants.push_back({one.shard, one.token});
  return if_valid(check_client(group, id), std::move(release));
}

Prepared prepare_worker_state(registry::MemberName worker, registry::WorkerState state) {
  auto checked = check_client(worker.group, worker.id);
  return if_valid(std::move(checked), registry::SetWorker{std::move(worker), state});
}

Prepared prepare_drain(const std::string& group, const std::string& id, std::string successor) {
  auto checked = check_client(group, id);
  if (auto error = !checked || successor.empty() ? std::nullopt : name_error("to", successor)) {
    return std::unexpected(*std::move(error));
  }
  return if_valid(std::move(checked), registry::Drain{{group, id}, std::move(successor)});
}

bool is_urgent(const Operation& operation) {
  return !std::holds_alternative<registry::Join>(operation) &&
         !std::holds_alternative<registry::SetMeta>(operation) &&
         !std::holds_alternative<registry::Drain>(operation);
}

}  // namespace rollcall::lease_server
