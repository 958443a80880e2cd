// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/drain_service.hpp"

#include <utility>

#include "base/schema/errors.hpp"
#include "embedded/runtime/embedding/groups_impl.hpp"
#include "embedded/runtime/embedding/groups_requests.hpp"
#include "embedded/runtime/embedding/shard_service.hpp"

namespace rollcall::runtime {

void drain_member(Groups& groups, const LeaseHolder& member, const std::string& successor,
                  Groups::Timeout timeout, Groups::Callback<GroupOutcome> done) {
  const auto* const own = dynamic_cast<const GroupsImpl*>(&groups);
  if (own == nullptr) {
    return ShardService(groups, timeout)
        .set_state(member, ShardMap::WorkerState::draining, std::move(done));
  }
  if (auto checked = check_client(member.group, member.id); !checked) {
    return done(std::unexpected(std::move(checked).error()));
  }
  if (auto error = successor.empty() ? std::nullopt : name_error("to", successor)) {
    return done(std::unexpected(*std::move(error)));
  }
  run(own->shared_loop(), std::move(done),
      [member, successor, timeout](AgreementLoop& loop, auto answer) {
        loop.submit(registry::Drain{{member.group, member.id}, successor}, timeout,
                    outcome_of(loop, member.group, member.id, std::move(answer)));
      });
}

void resume_member(Groups& groups, const LeaseHolder& member, Groups::Timeout timeout,
                   const Groups::Callback<GroupOutcome>& done) {
  ShardService(groups, timeout)
      .set_state(member, ShardMap::WorkerState::active, [done](auto outcome) {
        if (!outcome && outcome.error().code == ErrorCode::not_allowed) {
          outcome.error().message +=
              "; the drain of a lease cannot be undone, but its holder can join again";
        }
        done(std::move(outcome));
      });
}

}  // namespace rollcall::runtime
