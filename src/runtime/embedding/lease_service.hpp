// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "io/system/unique_fd.hpp"
#include "lease/backend.hpp"
#include "rollcall/groups.hpp"
#include "runtime/agreement/tether_witness.hpp"

/// A member's side of elections, for its own candidates and for those of the HTTP API.
/// Threads: as for Groups.
namespace rollcall::runtime {

/// The process that a batch comes from.
struct LeaseCaller {
  /// Another process, by the id that add_witness() was given.
  WitnessedRequest request = {};
  /// Or the member's own process.
  bool is_self = false;
};

/// Serves all calls at the same time. If a release fails, the member keeps trying by itself,
/// because its caller may exit.
void serve_leases(Groups& groups, const lease::Batch& batch, const LeaseCaller& caller,
                  lease::OnAnswers done);

/// Reports the position of an id in a group: now, and whenever that is election::is_news(). Its
/// view is 0 while the member cannot tell. A program's own implementation of Groups reports every
/// view.
[[nodiscard]] Subscription follow_position(Groups& groups, const std::string& group,
                                           const std::string& id, lease::Backend::OnNews on_news);

/// See TetherWitness::add().
void add_witness(Groups& groups, const WitnessedRequest& request,
                 std::shared_ptr<std::vector<UniqueFd>> descriptors, Groups::Callback<void> done);

}  // namespace rollcall::runtime
