// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/groups_impl.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/errors.hpp"
#include "base/text.hpp"
#include "embedded/lease_server/answers.hpp"
#include "embedded/runtime/agreement/groups_conversion.hpp"
#include "embedded/runtime/embedding/founding_result.hpp"
#include "embedded/runtime/embedding/groups_copies.hpp"
#include "embedded/runtime/embedding/groups_requests.hpp"
#include "protocol/registry/registry.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall {

void Groups::set_voters(std::size_t, Timeout, Callback<void> done) {
  const auto answer = std::move(done);
  answer(std::unexpected(Error{ErrorCode::not_allowed, "nobody votes here", "voters"}));
}

void Groups::bootstrap(Timeout, Callback<void> done) {
  const auto answer = std::move(done);
  answer(std::unexpected(Error{ErrorCode::not_allowed, "nobody votes here", ""}));
}

void Groups::set_leader(const std::string&, Timeout, Callback<void> done) {
  const auto answer = std::move(done);
  answer(std::unexpected(Error{ErrorCode::not_allowed, "nobody leads here", "name"}));
}

Subscription Groups::on_change_of(const std::string& group, OnChange callback) {
  return on_change([group, callback = std::move(callback)](const auto& change) {
    if (change == nullptr || change->view.group == group) callback(change);
  });
}

void Groups::renew(const LeaseHolder& holder, Timeout timeout, Callback<GroupOutcome> done) {
  heartbeat(holder.group, holder.id, timeout, [done = std::move(done)](const auto& renewed) {
    renewed ? done(GroupOutcome()) : done(std::unexpected(renewed.error()));
  });
}

void Groups::release(const LeaseHolder& holder, ReleaseCause, Timeout timeout,
                     Callback<GroupOutcome> done) {
  leave(holder.group, holder.id, timeout, std::move(done));
}

void Groups::remove_now(const std::string& group, const std::string& id, Timeout timeout,
                        Callback<GroupOutcome> done) {
  remove(group, id, timeout, std::move(done));
}

void Groups::backup(Timeout, Callback<std::string> done) {
  const auto answer = std::move(done);
  answer(std::unexpected(Error{ErrorCode::not_allowed, "nothing is kept here", ""}));
}

void Groups::backup_local(Callback<std::string> done) {
  backup(default_timeout, std::move(done));
}

}  // namespace rollcall

namespace rollcall::runtime {
namespace {

using consensus::RequestFailure;

using DismissReason = registry::Dismiss::Reason;

}  // namespace

// --- Writes ----------------------------------------------------------------------------------

void GroupsImpl::join(const std::string& group, const GroupMemberSpec& member, Timeout timeout,
                      Callback<GroupOutcome> done) {
  join_as({}, group, member, timeout, std::move(done));
}

void GroupsImpl::join_as(const std::string& token_name, const std::string& group,
                         const GroupMemberSpec& member, Timeout timeout,
                         Callback<GroupOutcome> done) {
  perform(lease_server::prepare_join(group, member, {loop_->self(), token_name}), timeout,
          std::move(done));
}

void GroupsImpl::perform(lease_server::Prepared operation, Timeout timeout,
                         Callback<GroupOutcome> done) {
  if (!operation) return done(std::unexpected(std::move(operation).error()));
  const Priority rank = lease_server::is_urgent(*operation) ? Priority::urgent : Priority::ordinary;
  auto work = [operation = *std::move(operation), timeout](AgreementLoop& loop,
                                                           auto answer) mutable {
    lease_server::perform(loop, std::move(operation), timeout, std::move(answer));
  };
  run(loop_, std::move(done), std::move(work), rank);
}

void GroupsImpl::leave(const std::string& group, const std::string& id, Timeout timeout,
                       Callback<GroupOutcome> done) {
  perform(lease_server::prepare_dismissal({{group, id}, DismissReason::leave}), timeout,
          std::move(done));
}

void GroupsImpl::remove(const std::string& group, const std::string& id, Timeout timeout,
                        Callback<GroupOutcome> done) {
  perform(lease_server::prepare_dismissal({{group, id}, DismissReason::remove}), timeout,
          std::move(done));
}

void GroupsImpl::remove_now(const std::string& group, const std::string& id, Timeout timeout,
                            Callback<GroupOutcome> done) {
  perform(lease_server::prepare_dismissal({{group, id}, DismissReason::remove_now}), timeout,
          std::move(done));
}

void GroupsImpl::release(const LeaseHolder& holder, ReleaseCause cause, Timeout timeout,
                         Callback<GroupOutcome> done) {
  DismissReason reason = holder.incarnation == 0 ? DismissReason::leave : DismissReason::released;
  if (cause == ReleaseCause::expired) reason = DismissReason::process_ended;
  perform(lease_server::prepare_dismissal({{holder.group, holder.id, holder.incarnation}, reason}),
          timeout, std::move(done));
}

void GroupsImpl::heartbeat(const std::string& group, const std::string& id, Timeout timeout,
                           Callback<void> done) {
  renew({.group = group, .id = id}, timeout, [done = std::move(done)](const auto& outcome) {
    outcome ? done({}) : done(std::unexpected(outcome.error()));
  });
}

void GroupsImpl::renew(const LeaseHolder& holder, Timeout timeout, Callback<GroupOutcome> done) {
  perform(lease_server::prepare_renewal(holder), timeout, std::move(done));
}

void GroupsImpl::set_leader(const std::string& name, Timeout timeout, Callback<void> done) {
  if (!is_valid_name(name)) {
    return done(std::unexpected(
        Error{ErrorCode::invalid_option, "a member's name is " + std::string(name_rule), "name"}));
  }
  const auto submit = [name, timeout](AgreementLoop& loop, const Callback<void>& answer) {
    const Error unknown{ErrorCode::unknown_member,
                        "the cluster's view has no member '" + name + "'", "name"};
    if (loop.registry().cluster().find(name) == nullptr) return answer(std::unexpected(unknown));
    if (std::string why = loop.why_not_leader(name); !why.empty()) {
      return answer(std::unexpected(Error{ErrorCode::not_allowed, std::move(why), "name"}));
    }
    loop.submit_leader(name, timeout, [&loop, name, answer](const auto& result) {
      if (!result) {
        return answer(std::unexpected(lease_server::failure_error(loop, result.error())));
      }
      const std::string cluster(registry::cluster_group);
      answer(lease_server::to_outcome(*result, cluster, name, loop.registry())
                 .transform([](const GroupOutcome&) {}));
    });
  };
  run_read(loop_, {Consistency::linearizable, timeout}, std::move(done), submit);
}

void GroupsImpl::bootstrap(Timeout timeout, Callback<void> done) {
  if (timeout < std::chrono::milliseconds(100) || timeout > std::chrono::minutes(1)) {
    return done(std::unexpected(invalid_option("timeout", "allowed: 100ms to 1m")));
  }
  run(loop_, std::move(done), [timeout](AgreementLoop& loop, auto answer) {
    loop.found(io::current_instant() + timeout, [&loop, answer = std::move(answer)](auto step) {
      answer(loop.is_stopped() ? std::unexpected(closed_error()) : founding_result(step));
    });
  });
}

void GroupsImpl::set_voters(std::size_t voters, Timeout timeout, Callback<void> done) {
  if (voters != 1 && voters != 3 && voters != 5) {
    return done(std::unexpected(
        Error{ErrorCode::invalid_option,
              "found " + std::to_string(voters) + " voters; allowed: 1, 3 or 5", "voters"}));
  }
  run(loop_, std::move(done), [voters, timeout](AgreementLoop& loop, auto answer) {
    if (loop.board().status().engine != "raft") {
      return answer(std::unexpected(
          Error{ErrorCode::not_allowed,
                "the log is kept by an etcd cluster, and etcd's members vote; 'etcdctl member' "
                "changes them",
                "voters"}));
    }
    loop.set_voters(
        static_cast<std::uint8_t>(voters), timeout,
        [&loop, answer = std::move(answer)](std::expected<void, RequestFailure> result) {
          if (result) return answer({});
          answer(std::unexpected(lease_server::failure_error(loop, result.error())));
        });
  });
}

void GroupsImpl::backup(Timeout timeout, Callback<std::string> done) {
  if (loop_->board().status().engine == "etcd") {
    return done(std::unexpected(
        Error{ErrorCode::not_allowed,
              "an etcd cluster keeps what is agreed; 'etcdctl snapshot save' saves it",
              {}}));
  }
  run_read(loop_, {Consistency::linearizable, timeout}, std::move(done),
           [](AgreementLoop& loop, const auto& answer) {
             answer(loop.backup(Consistency::linearizable));
           });
}

void GroupsImpl::backup_local(Callback<std::string> done) {
  if (loop_->board().status().engine == "etcd") return backup(default_timeout, std::move(done));
  run_caught_up(
      loop_, consensus::Topic::all, std::move(done), [](AgreementLoop& loop, const auto& answer) {
        if (loop.read_gate().has_caught_up()) return answer(loop.backup(Consistency::local));
        answer(std::unexpected(Error{
            ErrorCode::no_quorum,
            "this member has not caught up with the replicated log since it started, so it has no "
            "copy "
            "to save: ask a member that has run for longer, or use 'rollcall recover' on a voter",
            {}}));
      });
}

// --- Reads -----------------------------------------------------------------------------------

void GroupsImpl::list(Consistency consistency, Timeout timeout, Callback<std::vector<View>> done) {
  run_read(loop_, {consistency, timeout}, std::move(done),
           [](AgreementLoop& loop, auto answer) { copy_views(loop, std::move(answer)); });
}

void GroupsImpl::get(const std::string& group, Consistency consistency, Timeout timeout,
                     Callback<Group> done) {
  run_read(loop_, {consistency, timeout, subject_of(group)}, std::move(done),
           [group, consistency](AgreementLoop& loop, auto answer) {
             copy_group(loop, group, consistency, std::move(answer));
           });
}

void GroupsImpl::views(std::uint64_t since, Callback<std::vector<View>> done) {
  const auto copy = [since](AgreementLoop& loop, const auto& answer) {
    const registry::Registry& registry = loop.registry();
    const std::size_t size = std::max<std::size_t>(registry.cluster().size(), 1);
    const std::size_t count_max = std::max<std::size_t>(view_members_max / size, 1);
    std::vector<View> views;
    for (registry::View& view : registry.views_since(registry::cluster_group, since, count_max)) {
      views.push_back(to_public(std::move(view)));
    }
    answer(std::move(views));
  };
  run_read(loop_, {Consistency::local, default_timeout, cluster_subject}, std::move(done), copy);
}

void GroupsImpl::changes(const std::string& group, std::uint64_t after,
                         Callback<std::vector<std::shared_ptr<const ViewChange>>> done) {
  run_read(loop_, {Consistency::local, default_timeout, subject_of(group)}, std::move(done),
           [group, after](AgreementLoop& loop, const auto& answer) {
             loop.recall(
                 group, after, recall_timeout, [&loop, group, after, answer](const auto& recalled) {
                   if (!recalled) {
                     return answer(std::unexpected(failed_recall_error(loop, recalled.error())));
                   }
                   copy_changes(loop, group, after, answer);
                 });
           });
}

std::expected<ClusterLeader, Error> GroupsImpl::leader() const {
  return loop_->board().leader();
}

AgreementStatus GroupsImpl::status() const {
  return loop_->board().status();
}

// --- News ------------------------------------------------------------------------------------

Subscription GroupsImpl::on_change(OnChange callback) {
  attend_soon(*loop_, consensus::Topic::all);
  return loop_->board().changes.subscribe(std::move(callback));
}

Subscription GroupsImpl::on_change_of(const std::string& group, OnChange callback) {
  if (const Subject subject = subject_of(group)) attend_soon(*loop_, *subject);
  return loop_->board().changes.subscribe(group, std::move(callback));
}

Subscription GroupsImpl::on_leader(OnLeader callback) {
  return loop_->board().leaders.subscribe(std::move(callback));
}

}  // namespace rollcall::runtime
