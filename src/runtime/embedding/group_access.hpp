// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "rollcall/candidate.hpp"

namespace rollcall::runtime {

/// What a Candidate needs of its group, through a member in this process or through an agent.
///
/// Threads: one calls; answers and news come on any.
class GroupAccess {
 public:
  struct Listener {
    std::function<void(const ViewChange&)> on_change;
    /// In place of views that were skipped.
    std::function<void(const Group&)> on_group;
    /// The agent may have restarted, and forgotten the holder's process.
    std::function<void()> on_reconnect;
  };

  GroupAccess() = default;
  GroupAccess(const GroupAccess&) = delete;
  GroupAccess& operator=(const GroupAccess&) = delete;
  virtual ~GroupAccess() = default;

  /// Errors: invalid_option, with the field; overloaded.
  static std::expected<Candidate, Error> stand(std::unique_ptr<GroupAccess> access,
                                               const CandidateOptions& options,
                                               Candidate::OnChange on_change);

  /// Once, before all else. Throws if it needs a thread that cannot start.
  virtual void listen(Listener listener) = 0;
  /// The listener needs all views after this one, for as long as the result lives.
  virtual std::expected<Subscription, Error> follow(std::uint64_t view) = 0;
  /// Linearizable.
  virtual void read(Groups::Callback<Group> done) = 0;
  virtual void join(const GroupMemberSpec& member, Groups::Callback<GroupOutcome> done) = 0;
  virtual void renew(const LeaseHolder& holder, Groups::Callback<GroupOutcome> done) = 0;
  virtual void release(const LeaseHolder& holder, Groups::Callback<GroupOutcome> done) = 0;
};

}  // namespace rollcall::runtime
