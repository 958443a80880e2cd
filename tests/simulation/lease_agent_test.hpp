// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "base/leading.hpp"
#include "election/position.hpp"
#include "sim/agreement/whole_cluster.hpp"

namespace rollcall::sim::agreement {

inline constexpr std::string_view leased_group = "nightly-backup";

/// A simulated member serves one request of an election, as an agent does.
class LeaseCall : public std::enable_shared_from_this<LeaseCall> {
 public:
  struct Content {
    election::Request request;
    registry::MemberSpec member;
    std::string claim;
    std::string group = std::string(leased_group);
    registry::Terms terms = {};
  };
  /// Runs inside an input of the member, and not at all if its process ends first.
  using Done = std::function<void(election::Answer)>;

  LeaseCall(WholeCluster& world, std::size_t agent, Content content, Done done)
      : world_(world),
        run_(world.run(agent)),
        content_(std::move(content)),
        done_(std::move(done)) {}

  [[nodiscard]] bool is_connected() const {
    return world_.log(run_.member) != nullptr && world_.run(run_.member) == run_;
  }

  void serve() {
    if (!is_connected()) return;
    switch (content_.request.action) {
      case election::Action::read:
        return log().read(timeout(), then(&LeaseCall::on_read));
      case election::Action::join:
        return log().join(join(), timeout(), then(&LeaseCall::on_joined));
      case election::Action::renew:
        return log().heartbeat(holder(), timeout(), then(&LeaseCall::on_renewed));
      case election::Action::release:
        return log().remove({holder(), registry::Cause::left}, timeout(),
                            then(&LeaseCall::on_removed));
      case election::Action::hand_over:
        return log().submit(release(), timeout(), then(&LeaseCall::on_shards_changed));
      case election::Action::drain:
        return log().submit(registry::SetWorker{holder(), registry::WorkerState::draining},
                            timeout(), then(&LeaseCall::on_shards_changed));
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
    position.creator = election::creator_in(*current, name(0), content_.claim);
    done_(position);
  }
  void on_joined(const registry::Result& result) {
    if (result.status == registry::Status::id_in_use) return fail(ErrorCode::name_in_use);
    if (result.status != registry::Status::done) return done_(election::Position());
    done_(election::position_in(log().registry(), name(result.number)));
  }
  void on_renewed(const registry::Heartbeat& outcome) {
    if (outcome != registry::Heartbeat::renewed) return fail(ErrorCode::unknown_member);
    if (!log().front().is_open()) return done_(election::Position());
    done_(election::position_in(log().registry(), holder()));
  }
  void on_removed(const registry::Result& result) {
    if (result.status != registry::Status::done) return fail(ErrorCode::unknown_member);
    done_(election::Position());
  }
  void on_shards_changed(const registry::Result&) {
    done_(election::position_in(log().registry(), holder()));
  }
  void fail(ErrorCode code) { done_(std::unexpected(Error{code})); }

  [[nodiscard]] registry::Join join() const {
    registry::MemberSpec member = content_.member;
    if (!content_.claim.empty()) {
      member.meta.push_back({std::string(claim_meta_key), content_.claim});
    }
    std::ranges::sort(member.meta, {}, &registry::MetaEntry::key);
    return {.group = content_.group, .member = member, .terms = content_.terms};
  }
  [[nodiscard]] registry::ReleaseShards release() const {
    registry::ReleaseShards command{content_.group, content_.member.id, {}};
    for (const HeldShard& one : content_.request.shards)
      command.grants.push_back({one.shard, one.token});
    return command;
  }
  [[nodiscard]] registry::MemberName name(std::uint64_t incarnation) const {
    return {content_.group, content_.member.id, incarnation};
  }
  [[nodiscard]] registry::MemberName holder() const { return name(content_.request.incarnation); }
  [[nodiscard]] Duration timeout() const {
    return LeaseTerms{content_.member.ttl}.request_timeout();
  }
  [[nodiscard]] LogProcess& log() const { return *world_.log(run_.member); }

  WholeCluster& world_;
  Run run_;
  Content content_;
  Done done_;
};

}  // namespace rollcall::sim::agreement
