// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/drain_service.hpp"

#include <chrono>
#include <utility>

#include "embedded/runtime/embedding/groups_impl.hpp"
#include "embedded/runtime/embedding/groups_requests.hpp"
#include "embedded/runtime/embedding/shard_service.hpp"
#include "protocol/registry/marks.hpp"

namespace rollcall::runtime {
namespace {

std::optional<Error> objection_to_drain(const AgreementLoop& loop, const LeaseHolder& name,
                                        const registry::Member& member) {
  if (member.spec.ttl() == Duration::zero()) {
    return Error{ErrorCode::not_allowed,
                 "'" + name.id + "' has no lease in the group '" + name.group +
                     "', so nothing shows when its work has ended; stop it, and then use "
                     "'rollcall group remove'",
                 "id"};
  }
  const std::string& older = loop.agreement().older_live_member();
  if (older.empty()) return std::nullopt;
  return Error{ErrorCode::not_allowed,
               "draining a lease needs version 0.4 on all running members, and " + older +
                   " is older; upgrade it first, or stop the holder on its host",
               "group"};
}

/// On the agreement's thread, after a read.
void drain_lease(AgreementLoop& loop, const LeaseHolder& name, Duration timeout,
                 const Groups::Callback<GroupOutcome>& done) {
  const registry::Member* const member = loop.registry().find_member({name.group, name.id});
  if (member == nullptr) {
    return done(std::unexpected(
        Error{ErrorCode::unknown_member,
              "the group '" + name.group + "' has no member '" + name.id + "' (any more)", "id"}));
  }
  if (auto error = objection_to_drain(loop, name, *member)) {
    return done(std::unexpected(*std::move(error)));
  }
  const GroupOutcome outcome{.changed = !registry::is_drained(loop.registry(), name.group, *member),
                             .group = name.group,
                             .view = loop.registry().find(name.group)->number(),
                             .incarnation = member->since};
  if (!outcome.changed) return done(outcome);
  loop.submit(registry::mark(registry::MarkKind::drain, {name.group, name.id, member->since},
                             std::chrono::system_clock::now()),
              timeout, [&loop, name, outcome, done](const auto& result) {
                if (!result) return done(std::unexpected(failure_error(loop, result.error())));
                const auto stored = to_outcome(*result, name.group, name.id);
                stored ? done(outcome) : done(std::unexpected(stored.error()));
              });
}

}  // namespace

void drain_member(Groups& groups, const LeaseHolder& member, Groups::Timeout timeout,
                  Groups::Callback<GroupOutcome> done) {
  constexpr auto draining = ShardMap::WorkerState::draining;
  const auto* const own = dynamic_cast<const GroupsImpl*>(&groups);
  if (own == nullptr) {
    return ShardService(groups, timeout).set_state(member, draining, std::move(done));
  }
  if (auto checked = check_client(member.group, member.id); !checked) {
    return done(std::unexpected(std::move(checked).error()));
  }
  const auto drain = [member, timeout, start = io::current_instant()](AgreementLoop& loop,
                                                                      const auto& answer) {
    const Duration left = timeout - (io::current_instant() - start);
    const registry::Group* const group = loop.registry().find(member.group);
    if (group == nullptr || group->terms().shards == 0) {
      return drain_lease(loop, member, left, answer);
    }
    set_worker_state(loop, member, draining, left, answer);
  };
  run_read(own->shared_loop(), {Consistency::linearizable, timeout}, std::move(done), drain);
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
