// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/log_rules.hpp"

#include <algorithm>

#include "base/prng.hpp"
#include "protocol/member/mutants.hpp"
#include "protocol/registry/commands.hpp"

namespace rollcall::member {

namespace raft = consensus::raft;

consensus::ReplicaConfig replica_config(consensus::ReplicaConfig wanted,
                                        const LogDirectory& directory) {
  if (directory.stored_log.is_nobody()) wanted.lost_log = directory.kept_log;
  if (!directory.ended.empty()) wanted.left = directory.ended.back();
  wanted.raft.self = directory.voter;
  if (directory.voter == raft::VoterId::nobody) {
    wanted.begins_alone = false;
    wanted.bootstrap_expect = 0;
  }
  // Voters that took their snapshots at the same index would all be slow at the same time.
  constexpr double spread = 0.25;
  const double later = spread * Prng(raft::number(directory.voter)).unit();
  wanted.raft.snapshot_entries +=
      static_cast<std::uint64_t>(static_cast<double>(wanted.raft.snapshot_entries) * later);
  return wanted;
}

std::uint16_t members_expected(const consensus::ReplicaConfig& config) {
  return config.begins_alone ? std::uint16_t{1} : config.bootstrap_expect;
}

Advertisement advertisement_of(const consensus::Replica& replica, std::uint16_t expects,
                               bool votes_from_memory) {
  const raft::Raft* const own = replica.raft();
  if (own == nullptr) {
    return {.log = replica.log(),
            .has_seen_fork = replica.has_seen_fork(),
            .followed_log = replica.log()};
  }
  const bool has_entries = own->stored() > raft::Index::none;
  const bool follows = !has_entries && !replica.announced_log().is_nobody();
  return {.voter = raft::number(own->config().self),
          .log = has_entries || replica.has_seen_fork() ? replica.log() : consensus::LogId{},
          .expects = expects,
          .votes_from_memory = votes_from_memory,
          .gives_up_vote = replica.gives_up_vote(),
          .knows_a_log = follows && !is_mutant(Mutant::followers_hide_the_log),
          .is_stopping = replica.is_stopping(),
          .is_preferred = replica.config().is_preferred,
          .cannot_store = own->store_failing(),
          .has_seen_fork = replica.has_seen_fork(),
          .followed_log = replica.announced_log(),
          .is_tentative = replica.is_tentative()};
}

Advertisement with_agreement(Advertisement of_log, const consensus::AgreementConfig& config,
                             const consensus::LogId& log, const consensus::Agreement& agreement) {
  of_log.avoids_leading = config.avoids_leading;
  of_log.knows_version_7 = config.knows_version_7;
  if (agreement.stopped_at() != never) of_log.cannot_apply = true;
  if (of_log.voter == 0) of_log.followed_log = log;  // etcd has it
  return of_log;
}

bool is_for_agreement(const consensus::Frame& frame) {
  return std::holds_alternative<consensus::Renew>(frame) ||
         std::holds_alternative<consensus::RenewReply>(frame) ||
         std::holds_alternative<consensus::CutReport>(frame) ||
         std::holds_alternative<consensus::HistoryRequest>(frame) ||
         std::holds_alternative<consensus::HistoryReply>(frame) ||
         std::holds_alternative<consensus::CheckFailed>(frame);
}

std::optional<consensus::ProposeRefused> refusal_of(const consensus::Frame& frame) {
  const auto* const proposed = std::get_if<consensus::ProposeFrame>(&frame);
  if (proposed == nullptr) return std::nullopt;
  const auto decoded = registry::decode_command(proposed->command);
  if (decoded) return std::nullopt;
  const bool is_too_new = decoded.error() == registry::CommandError::too_new;
  return consensus::ProposeRefused{
      .token = proposed->token,
      .why = is_too_new ? consensus::LogRefusal::no_leader : consensus::LogRefusal::too_large};
}

std::vector<std::string> missed_voters(const consensus::LogStatus& status,
                                       const consensus::Peers& peers) {
  std::vector<std::string> missed;
  if (status.role != "leader" && status.role != "voter") return missed;
  for (const consensus::Peer& peer : peers) {
    if (!peer.is_live() && std::ranges::find(status.voters, peer.name) != status.voters.end()) {
      missed.push_back(peer.name);
    }
  }
  return missed;
}

}  // namespace rollcall::member
