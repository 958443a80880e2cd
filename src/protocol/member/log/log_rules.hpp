// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "protocol/consensus/coordinator/agreement.hpp"
#include "protocol/consensus/frames.hpp"
#include "protocol/consensus/replica/replica.hpp"
#include "protocol/member/log/system_tags.hpp"
#include "protocol/registry/group.hpp"

/// The decisions around Replica and Agreement. The agreement thread and the simulator both make
/// them here.
namespace rollcall::member {

/// What a member finds in its data directory when it opens the log.
struct LogDirectory {
  /// Nobody: raft.db cannot be used.
  consensus::raft::VoterId voter = consensus::raft::VoterId::nobody;
  /// The log in raft.db.
  consensus::LogId stored_log;
  /// The log that rollcall.db named when the process started.
  consensus::LogId kept_log;
  std::vector<consensus::EndedLog> ended;
};

/// The configuration that the options ask for, restricted to what the directory allows.
consensus::ReplicaConfig replica_config(consensus::ReplicaConfig wanted,
                                        const LogDirectory& directory);

/// Advertisement::expects for a configuration.
std::uint16_t members_expected(const consensus::ReplicaConfig& config);
Advertisement advertisement_of(const consensus::Replica& replica, std::uint16_t expects,
                               bool votes_from_memory);
/// Adds what holds with either engine of the log.
Advertisement with_agreement(Advertisement of_log, const consensus::AgreementConfig& config,
                             const consensus::LogId& log, const consensus::Agreement& agreement);

/// False: the frame is for the log.
bool is_for_agreement(const consensus::Frame& frame);
/// The refusal of a proposal that must not reach the log; nothing for any other frame. A command
/// that only a later version of rollcall can read would stop all members of this one.
std::optional<consensus::ProposeRefused> refusal_of(const consensus::Frame& frame);

/// Empty on a member without a vote.
std::vector<std::string> missed_voters(const consensus::LogStatus& status,
                                       const consensus::Peers& peers);

}  // namespace rollcall::member
