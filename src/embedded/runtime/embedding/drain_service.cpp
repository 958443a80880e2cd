// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/drain_service.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "client/election/agent_side.hpp"
#include "embedded/runtime/embedding/groups_impl.hpp"
#include "embedded/runtime/embedding/groups_requests.hpp"
#include "embedded/runtime/embedding/shard_service.hpp"
#include "protocol/registry/marks.hpp"
#include "protocol/registry/origin.hpp"

namespace rollcall::runtime {
namespace {

/// On the agreement's thread, after a read.
void drain_lease(AgreementLoop& loop, const LeaseHolder& name, Duration timeout,
                 const Groups::Callback<GroupOutcome>& done) {
  const registry::Member* const member = loop.registry().find_member({name.group, name.id});
  if (member == nullptr) {
    return done(std::unexpected(
        Error{ErrorCode::unknown_member,
              "the group '" + name.group + "' has no member '" + name.id + "' (any more)", "id"}));
  }
  if (member->spec.ttl() == Duration::zero()) {
    return done(std::unexpected(
        Error{ErrorCode::not_allowed,
              "'" + name.id + "' has no lease in the group '" + name.group +
                  "', so nothing shows when its work has ended; stop it, and then use "
                  "'rollcall group remove'",
              "id"}));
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

/// Threads: the agreement's.
struct MemberDismissal {
  /// After a read.
  void start() {
    const registry::Group* const group = loop->registry().find(name.group);
    const registry::Member* const member = loop->registry().find_member(name);
    if (member == nullptr) {
      const auto status =
          group == nullptr ? registry::Status::no_such_group : registry::Status::no_such_member;
      return done(to_outcome({.status = status, .group = {}}, name.group, name.id));
    }
    name.incarnation = member->since;
    if (const auto origin = registry::origin_of(member->spec)) token_name = origin->token_name;
    const auto cause = how == Dismissal::leave ? registry::Cause::left : registry::Cause::removed;
    const bool is_now = how == Dismissal::remove_now;
    if (group->shards() != nullptr) {
      // The registry condemns a worker for any cause but these: its release, and its known end.
      return evict(is_now ? registry::Cause::expired : registry::Cause::removed);
    }
    if (is_now || !election::must_keep_turn(*group, *member, cause)) return evict(cause);
    drain_lease(*loop, {name.group, name.id}, time_left(),
                [self = *this, cause](const auto& drained) mutable {
                  drained ? self.after_drain(drained->changed, cause) : self.done(drained);
                });
  }

  /// A waiter is drained too, because its turn could come before the eviction does. No agent tells
  /// a drained member of a turn, so one that still waits now will never work.
  void after_drain(bool is_news, registry::Cause cause) {
    has_changed = is_news;
    is_drained = true;
    const registry::Member* const member = loop->registry().find_member(name);
    if (member == nullptr || loop->registry().find(name.group)->is_holder(*member)) return finish();
    evict(cause);
  }

  void evict(registry::Cause cause) const {
    loop->remove({name, cause}, time_left(), [self = *this](const auto& result) mutable {
      if (!result) return self.done(std::unexpected(failure_error(*self.loop, result.error())));
      const auto outcome = to_outcome(*result, self.name.group, self.name.id);
      // A waiter that hears of its drain may be quicker to leave.
      const bool has_left = !outcome && outcome.error().code == ErrorCode::unknown_member;
      if (!outcome && !(has_left && self.is_drained)) return self.done(outcome);
      self.has_changed = has_left || outcome->changed;
      self.finish(outcome ? outcome->view : 0);
    });
  }

  /// `view` is 0 if the request has made none.
  void finish(std::uint64_t view = 0) const {
    const registry::Group* const group = loop->registry().find(name.group);
    const bool stays = loop->registry().find_member(name) != nullptr;
    done(GroupOutcome{.changed = has_changed,
                      .group = name.group,
                      .view = view == 0 && group != nullptr ? group->number() : view,
                      .incarnation = stays ? name.incarnation : 0,
                      .token_name = token_name,
                      .stays = stays});
  }

  [[nodiscard]] Duration time_left() const {
    return std::max(until - io::current_instant(), Duration::zero());
  }

  AgreementLoop* loop = nullptr;
  registry::MemberName name;
  Dismissal how = Dismissal::leave;
  Instant until{};
  Groups::Callback<GroupOutcome> done;
  std::optional<std::string> token_name = {};
  bool has_changed = false;
  bool is_drained = false;
};

}  // namespace

void dismiss_member(AgreementLoop& loop, const LeaseHolder& member, Dismissal how,
                    Groups::Timeout timeout, const Groups::Callback<GroupOutcome>& done) {
  MemberDismissal dismissal{.loop = &loop,
                            .name = {member.group, member.id},
                            .how = how,
                            .until = io::current_instant() + timeout,
                            .done = done};
  submit_after_read(
      loop, timeout,
      [&loop, done](const auto& failed) {
        done(std::unexpected(failure_error(loop, failed.error())));
      },
      [dismissal = std::move(dismissal)](Duration, const auto&) mutable { dismissal.start(); });
}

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
