// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>

#include "protocol/consensus/founding.hpp"
#include "rollcall/error.hpp"

namespace rollcall::runtime {

/// What the caller of bootstrap() is told if its request ends at this step.
inline std::expected<void, Error> founding_result(consensus::Founding step) {
  using enum consensus::Founding;
  const auto unready = [](const std::string& why) {
    return std::unexpected(Error{ErrorCode::not_ready, "no Raft log was created: " + why});
  };
  const auto refused = [](const std::string& why) {
    return std::unexpected(Error{ErrorCode::not_allowed, why});
  };
  switch (step) {
    case joining:
      return unready(
          "this member is still trying its seeds, or they keep it out; its log says which");
    case seeds_silent:
      return unready(
          "half or more of the members to join are absent, and may have one; start them first");
    case listening:
      return unready(
          "this member still listens for a running cluster; allow more time than begin-after");
    case asking:
      return unready(
          "another member does not answer, or remembers a Raft log; run 'rollcall doctor' on each");
    case storing:
      return std::unexpected(Error{ErrorCode::timeout,
                                   "the new Raft log is not stored yet; check this member's disk"});
    case log_known:
      return refused(
          "this cluster has been founded already, so nothing was changed; 'rollcall voters' shows "
          "the state of its Raft log");
    case cannot_vote:
      return refused(
          "this member has 'vote: never' or cannot use its raft.db; found the cluster at a member "
          "that can vote");
    case has_no_disk:
      return refused(
          "this member has no data directory, so a restart would lose all groups; start it with "
          "--data-dir, or with --is-introducer for a trial");
    case not_needed:
      return refused("etcd keeps this cluster's groups, so there is no Raft log to create");
    case adding_voters:
    case founded:
      break;
  }
  return {};
}

}  // namespace rollcall::runtime
