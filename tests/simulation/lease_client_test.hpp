// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include "base/lease_keeper.hpp"
#include "log_script_test.hpp"

namespace rollcall::sim::agreement {

inline constexpr Duration lease_time = 10s;
inline constexpr std::string_view leased_group = "nightly-backup";

/// A client that joins through one member as soon as its id is free, and wants to lead.
class LeaseClient {
 public:
  LeaseClient(WholeCluster& world, std::size_t agent, std::string id, registry::Meta meta = {})
      : world_(world),
        agent_(agent),
        id_(std::move(id)),
        meta_(std::move(meta)) {}

  /// Looks at its member's view, and sends a request if one is due.
  void step() {
    if (!world_.is_running(agent_)) return;
    if (std::exchange(run_, world_.run(agent_)) != world_.run(agent_)) {  // no answer will come
      is_asking_ = false;
      claim_at_ = world_.now();
    }
    if (keeper_.state() == LeaseState::none) return claim();
    if (!keeper_.is_held()) return;
    if (!world_.is_paused(agent_)) see_view();
    if (is_asking_ || world_.now() < keeper_.next_heartbeat()) return;
    is_asking_ = true;
    world_.log(agent_)->heartbeat(name(), LeaseTerms{lease_time}.request_timeout(),
                                  [this, sent = world_.now()](const auto& answer) {
                                    is_asking_ = false;
                                    keeper_.on_heartbeat(result_of(answer), sent, world_.now());
                                  });
  }
  [[nodiscard]] std::uint64_t token() const { return keeper_.token(world_.now()); }
  [[nodiscard]] registry::MemberName name() const {
    return {std::string(leased_group), id_, keeper_.incarnation()};
  }
  [[nodiscard]] bool is_held() const { return keeper_.is_held(); }
  [[nodiscard]] std::size_t agent() const { return agent_; }
  [[nodiscard]] const std::string& id() const { return id_; }
  [[nodiscard]] int failed_claims() const { return failed_claims_; }

 private:
  static HeartbeatResult result_of(
      const std::expected<registry::Heartbeat, consensus::RequestFailure>& answer) {
    if (!answer || answer == registry::Heartbeat::not_leading) return HeartbeatResult::failed;
    return answer == registry::Heartbeat::renewed ? HeartbeatResult::renewed
                                                  : HeartbeatResult::unknown_member;
  }
  void claim() {
    if (world_.now() < claim_at_) return;
    claim_at_ = never;
    world_.log(agent_)->read(5s, [this](const auto& registry) {
      if (!registry) return on_claim_failed();
      const registry::Group* const group = (*registry)->find(leased_group);
      if (group == nullptr || group->find(id_) == nullptr) {
        world_.after({}, [this] { join(); });
      } else {
        claim_later();
      }
    });
  }
  void claim_later() { claim_at_ = world_.now() + LeaseTerms::claim_pause; }
  void on_claim_failed() {
    ++failed_claims_;
    claim_later();
  }

  void join() {
    if (!world_.is_running(agent_)) return;
    registry::MemberSpec spec{
        .id = id_, .address = "10.20.0.7:8443", .ttl = lease_time, .meta = meta_};
    const auto on_joined = [this, sent = world_.now()](const auto& result) {
      if (!result) return on_claim_failed();
      const registry::Registry& registry = world_.log(agent_)->registry();
      const registry::Member* const self = registry.find_member(name());
      if (self == nullptr) return on_claim_failed();
      const JoinResult joined{.view = result->number,
                              .changed = result->status == registry::Status::done,
                              .leads = registry.find(leased_group)->leader() == self,
                              .incarnation = result->number};
      if (!keeper_.claim(joined, self->since)) return on_claim_failed();
      keeper_.on_granted(sent, world_.now());
    };
    world_.log(agent_)->join({.group = std::string(leased_group), .member = spec}, 5s, on_joined);
  }
  void see_view() {
    if (world_.log(agent_)->registry().find(leased_group) == nullptr) return;
    const registry::Group& group = *world_.log(agent_)->registry().find(leased_group);
    const registry::Member* const self = group.find(id_);
    keeper_.on_view({.view = group.number(),
                     .leads = self != nullptr && group.leader() == self,
                     .has_left = self == nullptr,
                     .joined = self == nullptr ? std::nullopt : std::optional(self->since)});
  }

  WholeCluster& world_;
  std::size_t agent_;
  std::string id_;
  registry::Meta meta_;
  Run run_;
  LeaseKeeper<Instant> keeper_{lease_time};
  Instant claim_at_{};
  int failed_claims_ = 0;
  bool is_asking_ = false;
};

}  // namespace rollcall::sim::agreement
