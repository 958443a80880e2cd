// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/groups_impl.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/errors.hpp"
#include "base/text.hpp"
#include "client/election/agent_side.hpp"
#include "client/election/position.hpp"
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

/// Adds what only a join tells.
Groups::Callback<GroupOutcome> with_position(AgreementLoop& loop, std::string id,
                                             Groups::Callback<GroupOutcome> done) {
  return [&loop, id = std::move(id), done = std::move(done)](auto outcome) {
    const registry::Group* const found = outcome ? loop.registry().find(outcome->group) : nullptr;
    if (const registry::Member* const member = found == nullptr ? nullptr : found->find(id)) {
      outcome->leads = found->is_holder(*member);
      if (outcome->changed && member->since == outcome->view) outcome->incarnation = outcome->view;
    }
    done(std::move(outcome));
  };
}

std::expected<GroupOutcome, Error> after_heartbeat(
    AgreementLoop& loop, const election::Renewal& renewal, const std::string& process,
    const std::expected<registry::Heartbeat, RequestFailure>& result) {
  if (!result) {
    if (result.error() == RequestFailure::timeout && !loop.is_stopped()) {
      const std::string cause = to_text(loop.trouble());
      return std::unexpected(
          Error{ErrorCode::timeout, "no majority of voters has confirmed the renewal in time" +
                                        (cause.empty() ? "" : ": " + cause)});
    }
    const bool was_sent = result.error() != RequestFailure::no_leader;
    const auto stale = was_sent ? std::nullopt : loop.stale_error();
    return std::unexpected(stale ? *stale : failure_error(loop, result.error()));
  }
  const registry::MemberName& name = renewal.name();
  if (auto renewed = to_heartbeat_answer(*result, loop.registry(), name); !renewed) {
    return std::unexpected(std::move(renewed).error());
  }
  GroupOutcome outcome{.group = name.group, .incarnation = renewal.found_incarnation()};
  if (!process.empty() && !loop.is_stopped()) {
    outcome.is_watched = loop.witness().watch(name, *member::parse_process(process));
  }
  if (!loop.read_gate().is_open() || name.incarnation == 0) return outcome;
  // A member leads until it goes, so an old view that has it first is still right.
  if (const registry::Member* const member = loop.registry().find_member(name)) {
    const registry::Group& group = *loop.registry().find(name.group);
    // It was drained after the renewal.
    if (member->state.is_drained) {
      return std::unexpected(
          to_heartbeat_answer(registry::Heartbeat::expiring, loop.registry(), name).error());
    }
    outcome.view = group.number();
    outcome.leads = group.is_holder(*member);
    const auto origin = process.empty() ? registry::Origin() : member->spec.origin();
    if (origin != registry::Origin()) outcome.token_name = origin.token_name;
    if (group.shards() != nullptr) {
      outcome.shards = election::position_in(loop.registry(), name).shards;
    }
  }
  return outcome;
}

void send_renewal(AgreementLoop& loop, election::Renewal renewal, std::string process,
                  Duration timeout, Groups::Callback<GroupOutcome> done) {
  registry::MemberName name = renewal.name();
  loop.heartbeat(std::move(name), timeout,
                 [&loop, renewal = std::move(renewal), process = std::move(process),
                  until = io::current_instant() + timeout,
                  done = std::move(done)](const auto& result) mutable {
                   if (!result || !renewal.on_answer(*result)) {
                     return done(after_heartbeat(loop, renewal, process, result));
                   }
                   const Duration left = std::max(until - io::current_instant(), Duration::zero());
                   send_renewal(loop, std::move(renewal), {}, left, std::move(done));
                 });
}

}  // namespace

// --- Writes ----------------------------------------------------------------------------------

void GroupsImpl::join(const std::string& group, const GroupMemberSpec& member, Timeout timeout,
                      Callback<GroupOutcome> done) {
  join_as({}, group, member, timeout, std::move(done));
}

void GroupsImpl::join_as(Joiner joiner, const std::string& group, const GroupMemberSpec& member,
                         Timeout timeout, Callback<GroupOutcome> done) {
  auto join = checked_join(group, member);
  if (!join) return done(std::unexpected(std::move(join).error()));
  join->member.claim = std::move(joiner.claim);
  join->member.token_name = std::move(joiner.token_name);
  join->member.agent = loop_->self();
  if (member.ends_with_member) join->member.ends_with = loop_->self();
  run(loop_, std::move(done),
      [join = std::move(*join), timeout](AgreementLoop& loop, auto answer) mutable {
        if (join.member.check.kind != registry::CheckKind::none) {
          auto tied = tie_to_host(join.member.check, loop.self(), loop.own_address());
          if (!tied) return answer(std::unexpected(std::move(tied).error()));
        }
        auto on_result = outcome_of(loop, join.group, join.member.id,
                                    with_position(loop, join.member.id, std::move(answer)));
        loop.submit(std::move(join), timeout, std::move(on_result));
      });
}

void GroupsImpl::leave(const std::string& group, const std::string& id, Timeout timeout,
                       Callback<GroupOutcome> done) {
  dismiss({{group, id}, DismissReason::leave}, timeout, std::move(done));
}

void GroupsImpl::remove(const std::string& group, const std::string& id, Timeout timeout,
                        Callback<GroupOutcome> done) {
  dismiss({{group, id}, DismissReason::remove}, timeout, std::move(done));
}

void GroupsImpl::remove_now(const std::string& group, const std::string& id, Timeout timeout,
                            Callback<GroupOutcome> done) {
  dismiss({{group, id}, DismissReason::remove_now}, timeout, std::move(done));
}

void GroupsImpl::release(const LeaseHolder& holder, ReleaseCause cause, Timeout timeout,
                         Callback<GroupOutcome> done) {
  DismissReason reason = holder.incarnation == 0 ? DismissReason::leave : DismissReason::released;
  if (cause == ReleaseCause::expired) reason = DismissReason::process_ended;
  dismiss({{holder.group, holder.id, holder.incarnation}, reason}, timeout, std::move(done));
}

void GroupsImpl::dismiss(const registry::Dismiss& command, Timeout timeout,
                         Callback<GroupOutcome> done) {
  const registry::MemberName& name = command.member;
  const bool is_by_operator = command.reason >= DismissReason::remove;
  auto checked =
      is_by_operator ? check_removal(name.group, name.id) : check_client(name.group, name.id);
  if (!checked) return done(std::unexpected(std::move(checked).error()));
  const auto submit = [command, timeout](AgreementLoop& loop, auto answer) {
    const auto tell = [answer = std::move(answer)](auto outcome) {
      if (outcome) outcome->stays = outcome->incarnation != 0;
      answer(std::move(outcome));
    };
    loop.submit(command, timeout, outcome_of(loop, command.member.group, command.member.id, tell));
  };
  run<Priority::urgent>(loop_, std::move(done), submit);
}

void GroupsImpl::set_meta(const registry::MemberName& name, const Tags& meta, Timeout timeout,
                          Callback<GroupOutcome> done) {
  auto entries = check_client(name.group, name.id).and_then([&] { return checked_meta(meta); });
  if (!entries) return done(std::unexpected(std::move(entries).error()));
  const auto submit = [change = registry::SetMeta{name, *std::move(entries)}, timeout](
                          AgreementLoop& loop, auto answer) {
    const auto tell = [&loop, holder = change.member, answer = std::move(answer)](auto outcome) {
      if (outcome || outcome.error().code != ErrorCode::unknown_member) {
        return answer(std::move(outcome));
      }
      answer(std::unexpected(
          to_heartbeat_answer(registry::Heartbeat::expiring, loop.registry(), holder).error()));
    };
    loop.submit(change, timeout, outcome_of(loop, change.member.group, change.member.id, tell));
  };
  run(loop_, std::move(done), submit);
}

void GroupsImpl::heartbeat(const std::string& group, const std::string& id, Timeout timeout,
                           Callback<void> done) {
  renew({.group = group, .id = id}, timeout, [done = std::move(done)](const auto& outcome) {
    outcome ? done({}) : done(std::unexpected(outcome.error()));
  });
}

void GroupsImpl::renew(const LeaseHolder& holder, Timeout timeout, Callback<GroupOutcome> done) {
  if (auto checked = check_client(holder.group, holder.id); !checked) {
    return done(std::unexpected(std::move(checked).error()));
  }
  if (!holder.process.empty() &&
      (holder.incarnation == 0 || !member::parse_process(holder.process))) {
    return done(std::unexpected(invalid_option(
        "process", "found '" + shown(holder.process) + "'; allowed: " +
                       std::string(member::process_name_rule) + ", together with an incarnation")));
  }
  run_caught_up<Priority::urgent>(
      loop_, consensus::topic_of(holder.group), std::move(done),
      [holder = holder, timeout](AgreementLoop& loop, auto answer) mutable {
        const bool may_guess = holder.incarnation == 0 && loop.read_gate().is_open();
        election::Renewal renewal(
            {std::move(holder.group), std::move(holder.id), holder.incarnation},
            may_guess ? &loop.registry() : nullptr);
        send_renewal(loop, std::move(renewal), std::move(holder.process), timeout,
                     std::move(answer));
      });
}

void GroupsImpl::add_witness(const WitnessedRequest& request,
                             std::shared_ptr<std::vector<io::UniqueFd>> descriptors,
                             Callback<void> done) {
  run<Priority::urgent>(
      loop_, std::move(done),
      [request, sent = std::move(descriptors)](AgreementLoop& loop, const auto& answer) {
        answer(loop.witness().tethers().add(request, std::move(*sent)));
      });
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
    loop.submit_leader(name, timeout,
                       outcome_of(loop, std::string(registry::cluster_group), name,
                                  [answer](const std::expected<GroupOutcome, Error>& outcome) {
                                    outcome ? answer({}) : answer(std::unexpected(outcome.error()));
                                  }));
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
          answer(std::unexpected(failure_error(loop, result.error())));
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

void GroupsImpl::read_position(const registry::MemberName& asker, const std::string& claim,
                               Timeout timeout, Callback<election::Position> done) {
  const auto locate = [name = registry::MemberName{asker.group, asker.id}, claim](
                          AgreementLoop& loop, const auto& answer) {
    election::Position position = election::position_in(loop.registry(), name);
    position.creator = election::creator_in(loop.registry(), name, claim);
    answer(position);
  };
  const auto read = [timeout, locate](AgreementLoop& loop, const auto& answer) {
    after_read(loop, timeout, answer, locate);
  };
  if (asker.incarnation == 0) return run(loop_, std::move(done), read);
  run<Priority::urgent>(loop_, std::move(done), read);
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
