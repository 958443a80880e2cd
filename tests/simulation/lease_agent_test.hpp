// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "base/leading.hpp"
#include "client/election/agent_side.hpp"
#include "client/election/calls.hpp"
#include "client/election/position.hpp"
#include "lab/sim/agreement/whole_cluster.hpp"

namespace rollcall::sim::agreement {

inline constexpr std::string_view leased_group = "nightly-backup";

inline const registry::Registry* readable_copy(const LogProcess& log) {
  return log.front().is_open() ? &log.registry() : nullptr;
}

/// A simulated member serves one request of an election, as an agent does.
class LeaseCall : public std::enable_shared_from_this<LeaseCall> {
 public:
  /// Runs inside an input of the member, and not at all if its process ends first.
  using Done = std::function<void(election::Answer)>;

  LeaseCall(WholeCluster& world, std::size_t agent, election::Call call, Duration timeout,
            Done done)
      : world_(world),
        run_(world.run(agent)),
        call_(std::move(call)),
        timeout_(timeout),
        done_(std::move(done)) {}

  [[nodiscard]] bool is_connected() const {
    return world_.log(run_.member) != nullptr && world_.run(run_.member) == run_;
  }

  void serve() {
    if (!is_connected()) return;
    switch (call_.request.action) {
      case election::Action::read:
        return log().read(timeout_, then(&LeaseCall::on_read));
      case election::Action::join:
        return log().join_as("billing", join(), timeout_, then(&LeaseCall::on_joined));
      case election::Action::renew:
        return log().heartbeat(holder(), timeout_, then(&LeaseCall::on_renewed));
      case election::Action::release:
        return log().submit(removal(), timeout_, then(&LeaseCall::on_changed));
      case election::Action::hand_over:
        return log().submit(release(), timeout_, then(&LeaseCall::on_shards_changed));
      case election::Action::drain:
        return log().submit(registry::SetWorker{holder(), registry::WorkerState::draining},
                            timeout_, then(&LeaseCall::on_shards_changed));
      case election::Action::set_meta:
        return log().submit(registry::SetMeta{holder(), join().member.meta}, timeout_,
                            then(&LeaseCall::on_changed));
    }
  }

 private:
  template <class Value>
  LogProcess::Answer<Value> then(void (LeaseCall::*next)(const Value&)) {
    return [self = shared_from_this(), next](const auto& result) {
      if (result) return std::invoke(next, *self, *result);
      const bool is_unknown = result.error() == consensus::RequestFailure::timeout;
      self->fail(is_unknown ? ErrorCode::timeout : ErrorCode::no_quorum);
    };
  }

  void on_read(const registry::Registry* const& current) {
    election::Position position = election::position_in(*current, name(0));
    position.creator = election::creator_in(*current, name(0), call_.claim);
    done_(position);
  }
  void on_joined(const registry::Result& result) {
    if (result.status == registry::Status::id_in_use) return fail(ErrorCode::name_in_use);
    if (result.status == registry::Status::other_kind) return fail(ErrorCode::not_allowed);
    succeed(name(result.status == registry::Status::done ? result.number : 0));
  }
  void on_renewed(const registry::Heartbeat& outcome) {
    if (outcome == registry::Heartbeat::renewed && call_.request.has_lapsed) {
      world_.after({}, [self = shared_from_this()] {
        if (self->is_connected()) self->log().report_lapse(self->holder());
      });
    }
    if (outcome == registry::Heartbeat::renewed) return succeed(holder());
    const registry::Member* const member = log().registry().find_member(holder());
    const bool is_drained = member && member->state.is_drained;
    done_(std::unexpected(Error{
        ErrorCode::unknown_member, {}, std::string(is_drained ? election::drained_field : "")}));
  }
  void on_changed(const registry::Result& result) {
    result.status == registry::Status::done ? succeed(holder()) : fail(ErrorCode::unknown_member);
  }
  void on_shards_changed(const registry::Result&) { succeed(holder()); }
  void succeed(const registry::MemberName& member) {
    done_(election::position_after(call_.request.action, readable_copy(log()), member));
  }
  void fail(ErrorCode code) {
    if (call_.request.action == election::Action::release && election::is_release_repeated(code)) {
      world_.after({}, [self = shared_from_this()] {
        if (self->is_connected()) self->log().end_lease(self->removal());
      });
    }
    done_(std::unexpected(Error{code}));
  }

  [[nodiscard]] registry::Join join() const {
    const GroupMemberSpec& given = call_.member;
    registry::MemberSpec member{.id = given.id, .address = given.address, .ttl = given.ttl};
    for (const auto& [key, value] : given.meta) member.meta.push_back({key, value});
    registry::Terms terms{.limit = given.limit};
    if (given.shards > 0)
      terms = {given.limit, given.shards, given.hand_over_time, given.balance_after};
    member.claim = call_.claim;
    if (given.ends_with_member) member.ends_with = world_.name(run_.member);
    return {.group = call_.group, .member = member, .terms = terms};
  }
  [[nodiscard]] registry::ReleaseShards release() const {
    registry::ReleaseShards command{call_.group, call_.member.id, {}};
    for (const HeldShard& one : call_.request.shards)
      command.grants.push_back({one.shard, one.token});
    return command;
  }
  [[nodiscard]] registry::MemberName name(std::uint64_t incarnation) const {
    return {call_.group, call_.member.id, incarnation};
  }
  [[nodiscard]] registry::MemberName holder() const { return name(call_.request.incarnation); }
  [[nodiscard]] registry::Dismiss removal() const {
    return election::release_of(holder(), call_.request);
  }
  [[nodiscard]] LogProcess& log() const { return *world_.log(run_.member); }

  WholeCluster& world_;
  Run run_;
  election::Call call_;
  Duration timeout_;
  Done done_;
};

}  // namespace rollcall::sim::agreement
