// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/lease_service.hpp"

#include <algorithm>
#include <atomic>
#include <set>
#include <utility>

#include "base/schema/errors.hpp"
#include "client/election/agent_side.hpp"
#include "embedded/runtime/agreement/groups_conversion.hpp"
#include "embedded/runtime/embedding/groups_impl.hpp"
#include "embedded/runtime/embedding/groups_requests.hpp"
#include "embedded/runtime/embedding/shard_service.hpp"

namespace rollcall::runtime {
namespace {

using OnPosition = Groups::Callback<election::Position>;

/// Threads: the agreement's.
struct PositionFollower {
  void report(const AgreementLoop& loop) {
    auto position = filter.next(loop.readable_registry());
    if (position) on_news->call(*std::move(position));
  }

  election::PositionFilter filter;
  std::shared_ptr<io::CallbackSlot<const election::Position&>> on_news;
};

/// Bounds the answer to a batch that names one large worker again and again.
///
/// Threads: the agreement's, on which alone answers have shards.
class ListedShards {
 public:
  election::Answer pass(std::uint64_t worker, election::Answer answer) {
    if (!answer || answer->shards.empty() || workers_.insert(worker).second) return answer;
    repeated_ += answer->shards.size();
    if (repeated_ <= repeated_max) return answer;
    return std::unexpected(
        Error{ErrorCode::timeout,
              "this batch names one worker too often to list its shards for each call"});
  }

 private:
  static constexpr std::size_t repeated_max = 2 * std::size_t{registry::shards_per_group_max};

  std::set<std::uint64_t> workers_;
  std::size_t repeated_ = 0;
};

/// For a program's own implementation of Groups, as is the next.
election::Answer answer_of_read(const std::expected<Group, Error>& group, const std::string& id) {
  if (!group && group.error().code == ErrorCode::unknown_member) return {};
  if (!group) return std::unexpected(group.error());
  const auto member = std::ranges::find_if(
      group->members, [&id](const GroupMember& one) { return one.spec.id == id; });
  return election::Position{.view = group->view.number,
                            .incarnation = member == group->members.end() ? 0 : member->since,
                            .leads = group->view.leader == id,
                            .leader = group->view.leader,
                            .is_renumbered = group->view.cause == "renumbered"};
}

election::Answer answer_of_write(const std::expected<GroupOutcome, Error>& outcome,
                                 election::Action action) {
  using election::Position;
  if (!outcome) return std::unexpected(outcome.error());
  // A join's `leads` can be of a later view than its `view`, which then is too low as a token.
  if (action == election::Action::join) return Position{.incarnation = outcome->incarnation};
  return Position{.view = outcome->view, .leads = outcome->leads};
}

/// One call. `member_` is null for a program's own implementation of Groups, which then gets only
/// the public functions.
class ServedCall {
 public:
  ServedCall(Groups& groups, const lease::Call& call, const LeaseCaller& caller, Duration timeout)
      : groups_(groups),
        member_(dynamic_cast<GroupsImpl*>(&groups)),
        call_(call),
        caller_(caller),
        holder_{call.group, call.member.id, call.request.incarnation},
        timeout_(timeout) {}

  void start(const OnPosition& done) const {
    switch (call_.request.action) {
      case election::Action::read:
        return read(done);
      case election::Action::join:
        if (!member_) return groups_.join(call_.group, call_.member, timeout_, then_locate(done));
        return member_->join_as({caller_.token_name, call_.claim}, call_.group, call_.member,
                                timeout_, then_locate(done));
      case election::Action::renew:
        if (caller_.is_self && !call_.wants_witness && member_) withdraw_own_note();
        return groups_.renew(holder_, timeout_, then_locate(done));
      case election::Action::release:
        return release(done);
      case election::Action::hand_over:
        return ShardService(groups_, timeout_)
            .release(holder_.group, holder_.id, call_.request.shards, reported(then_locate(done)));
      case election::Action::drain:
        return ShardService(groups_, timeout_)
            .set_state(holder_, ShardMap::WorkerState::draining, reported(then_locate(done)));
      case election::Action::set_meta:
        if (!member_) {
          return done(std::unexpected(Error{ErrorCode::not_allowed, "this member sets no meta"}));
        }
        return member_->set_meta(name(), call_.member.meta, timeout_, reported(then_locate(done)));
    }
  }

 private:
  [[nodiscard]] registry::MemberName name() const {
    return {holder_.group, holder_.id, holder_.incarnation};
  }
  [[nodiscard]] AgreementLoop* loop() const { return member_ ? &member_->loop() : nullptr; }

  void read(const OnPosition& done) const {
    if (member_) {
      return member_->read_position(name(), call_.claim, timeout_, done);
    }
    groups_.get(call_.group, Consistency::linearizable, timeout_,
                [done, id = holder_.id](const auto& group) { done(answer_of_read(group, id)); });
  }

  /// Does not wait for the renewal, which needs a majority.
  void withdraw_own_note() const {
    const auto withdraw = [here = loop(), own = name()](AgreementLoop::Standing) {
      here->witness().set_own(own, /*ends_with_restart=*/false);
    };
    loop()->post(withdraw, Priority::urgent);
  }

  /// A member reports success on the agreement's thread.
  [[nodiscard]] Groups::Callback<GroupOutcome> then_locate(const OnPosition& done) const {
    return
        [done, here = loop(), name = name(), action = call_.request.action,
         is_self = caller_.is_self, request = caller_.request, wants_witness = call_.wants_witness,
         has_lapsed = call_.request.has_lapsed](const auto& outcome) mutable {
          if (!outcome || here == nullptr) return done(answer_of_write(outcome, action));
          if (action == election::Action::join) name.incarnation = outcome->incarnation;
          election::Position position =
              election::position_after(action, here->readable_registry(), name);
          if (name.incarnation == 0 || here->is_stopped()) return done(position);
          if (action != election::Action::join && action != election::Action::renew) {
            return done(position);
          }
          if (has_lapsed && action == election::Action::renew) here->report_lapse(name);
          if (is_self) {
            here->witness().set_own(name, wants_witness);
          } else if (wants_witness) {
            position.is_watched = here->witness().tethers().watch(name, request);
          }
          done(position);
        };
  }

  void release(const OnPosition& done) const {
    const registry::Dismiss removal = election::release_of(name(), call_.request);
    const auto answer = [done, here = loop(), removal](const auto& outcome) {
      if (outcome) {
        const registry::Registry* const copy = here ? here->readable_registry() : nullptr;
        return done(election::position_after(election::Action::release, copy, removal.member));
      }
      // Such failures come on the agreement's thread.
      if (here && election::is_release_repeated(outcome.error().code)) here->end_lease(removal);
      done(std::unexpected(outcome.error()));
    };
    if (member_) return member_->dismiss(removal, timeout_, reported(answer));
    groups_.release(holder_, ReleaseCause::left, timeout_, reported(answer));
  }

  [[nodiscard]] Groups::Callback<GroupOutcome> reported(Groups::Callback<GroupOutcome> next) const {
    if (!caller_.on_given_up) return next;
    return [report = caller_.on_given_up, action = call_.request.action, holder = holder_,
            next = std::move(next)](const auto& outcome) {
      report(action, holder, outcome);
      next(outcome);
    };
  }

  Groups& groups_;
  GroupsImpl* member_;
  const lease::Call& call_;
  const LeaseCaller& caller_;
  LeaseHolder holder_;
  Duration timeout_;
};

}  // namespace

void join_as(Groups& groups, const JoinRequest& request, Groups::Callback<GroupOutcome> done) {
  const auto& [group, member, token_name, timeout] = request;
  auto* const own = dynamic_cast<GroupsImpl*>(&groups);
  if (own == nullptr) return groups.join(group, member, timeout, std::move(done));
  own->join_as({.token_name = token_name}, group, member, timeout, std::move(done));
}

void serve_lease(Groups& groups, const lease::Call& call, const LeaseCaller& caller,
                 Duration timeout, const Groups::Callback<election::Position>& done) {
  ServedCall(groups, call, caller, timeout).start(done);
}

void serve_leases(Groups& groups, const lease::Batch& batch, const LeaseCaller& caller,
                  lease::OnAnswers done) {
  struct Gathering {
    lease::Answers answers;
    std::atomic<std::size_t> missing;
    lease::OnAnswers done;
    ListedShards shards = {};
  };
  const std::size_t count = batch.calls.size();
  if (count == 0) return done({});
  const auto all = std::make_shared<Gathering>(lease::Answers(count), count, std::move(done));
  for (std::size_t i = 0; i < count; ++i) {
    const std::uint64_t worker =
        hash_bytes(batch.calls[i].member.id, hash_bytes(batch.calls[i].group));
    serve_lease(groups, batch.calls[i], caller, batch.timeout,
                [all, i, worker](election::Answer answer) {
                  all->answers[i] = all->shards.pass(worker, std::move(answer));
                  if (--all->missing == 0) all->done(std::move(all->answers));
                });
  }
}

Subscription follow_position(Groups& groups, const std::string& group, const std::string& id,
                             lease::Backend::OnNews on_news) {
  auto* const member = dynamic_cast<GroupsImpl*>(&groups);
  if (member == nullptr) {
    Subscription views =
        groups.on_change_of(group, [on_news](const auto&) { on_news(election::Position()); });
    on_news(election::Position());
    return views;
  }
  const auto slot =
      std::make_shared<io::CallbackSlot<const election::Position&>>(std::move(on_news));
  const auto follower = std::make_shared<PositionFollower>(
      PositionFollower{election::PositionFilter(registry::MemberName{group, id}), slot});
  Subscription views = member->loop().board().positions.subscribe(
      group, id, [follower, loop = &member->loop()] { follower->report(*loop); });
  run_caught_up(member->shared_loop(), consensus::topic_of(group),
                Groups::Callback<void>([slot](const auto& begun) {
                  if (!begun) slot->call(election::Position());
                }),
                [follower](const AgreementLoop& loop, const auto& answer) {
                  follower->report(loop);
                  answer(std::expected<void, Error>());
                });
  return Subscription(std::make_shared<std::pair<Subscription, std::shared_ptr<void>>>(
      std::move(views), io::end_on_release(slot)));
}

void add_witness(Groups& groups, const WitnessedRequest& request,
                 std::shared_ptr<std::vector<io::UniqueFd>> descriptors,
                 Groups::Callback<void> done) {
  auto* const member = dynamic_cast<GroupsImpl*>(&groups);
  if (member) return member->add_witness(request, std::move(descriptors), std::move(done));
  done(std::unexpected(Error{ErrorCode::not_allowed, "this member cannot watch processes"}));
}

}  // namespace rollcall::runtime
