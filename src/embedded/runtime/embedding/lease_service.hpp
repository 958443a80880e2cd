// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "client/lease/backend.hpp"
#include "embedded/runtime/agreement/tether_witness.hpp"
#include "rollcall/groups.hpp"
#include "system/io/process/unique_fd.hpp"

/// A member's side of elections, for its own candidates and for those of the HTTP API.
/// Threads: as for Groups.
namespace rollcall::runtime {

/// The process that a batch comes from.
struct LeaseCaller {
  /// Another process, by the id that add_witness() was given.
  WitnessedRequest request = {};
  /// Or the member's own process.
  bool is_self = false;
  /// See registry::Origin.
  std::string token_name = {};
  /// If set, it gets the outcome of each release, hand-over, drain and change of meta.
  std::function<void(election::Action, const LeaseHolder&,
                     const std::expected<GroupOutcome, Error>&)>
      on_given_up = {};
};

/// The arguments of Groups::join(), and the name of the client's API token.
struct JoinRequest {
  const std::string& group;
  const GroupMemberSpec& member;
  const std::string& token_name;
  Groups::Timeout timeout;
};
void join_as(Groups& groups, const JoinRequest& request, Groups::Callback<GroupOutcome> done);

/// If a release fails, the member keeps trying by itself, because its caller may exit.
void serve_lease(Groups& groups, const lease::Call& call, const LeaseCaller& caller,
                 Duration timeout, const Groups::Callback<election::Position>& done);
/// Serves all calls at the same time.
void serve_leases(Groups& groups, const lease::Batch& batch, const LeaseCaller& caller,
                  lease::OnAnswers done);

/// Reports the position of an id in a group: now, and whenever that is election::is_news(). Its
/// view is 0 while the member cannot tell. A program's own implementation of Groups reports every
/// view.
[[nodiscard]] Subscription follow_position(Groups& groups, const std::string& group,
                                           const std::string& id, lease::Backend::OnNews on_news);

/// See TetherWitness::add().
void add_witness(Groups& groups, const WitnessedRequest& request,
                 std::shared_ptr<std::vector<io::UniqueFd>> descriptors,
                 Groups::Callback<void> done);

}  // namespace rollcall::runtime
