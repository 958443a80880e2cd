// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "lab/sim/agreement/disk.hpp"
#include "lab/sim/agreement/log_process.hpp"
#include "protocol/member/local_member.hpp"

namespace rollcall::sim::agreement {

/// rollcall.db and raft.db.
struct DataDirectory {
  explicit DataDirectory(raft::VoterId voter) : raft_db(voter) {}

  std::uint64_t boot = 0;
  std::vector<Address> peers;
  std::optional<gossip::VersionedSettings> settings;
  member::ServiceRows services;
  std::string key_changes;
  std::string lineage;
  bool is_clone = false;
  consensus::LogId log;

  /// Its faults are those of the whole disk.
  VirtualDisk raft_db;
  std::vector<consensus::EndedLog> ended;
};

/// A whole member's process, beside what the world has of it.
struct WholeProcess {
  Instant started{};
  seal::SharedKeys keys = nullptr;
  /// Null between two logs.
  std::unique_ptr<LogProcess> log = nullptr;
  /// member::LogDirectory's.
  consensus::LogId kept_log = {};
  /// As the member published them last.
  consensus::Peers peers = {};
  /// The members that its agreement is falsely told have failed, and until when.
  std::map<std::string, Instant> accused = {};
  std::optional<member::Persist> writing = {};
  std::map<member::CommandId, std::function<void(const member::Outcome&)>> commands = {};
  bool is_leaving = false;
};

/// The command line of a machine's agent.
struct MachineOptions {
  /// Without one, each process begins with an empty directory, whose disk has no faults.
  bool has_directory = true;
  /// False: its raft.db cannot be used, so it follows the log without ever voting.
  bool can_vote = true;
  /// consensus::ReplicaConfig's.
  bool begins_alone = false;
  Duration begin_silence{};
  bool waits_for_seeds = false;
  std::uint16_t bootstrap_expect = 0;
  bool is_lasting = false;  // Checkers expect views that start at 1
  bool never_votes = false;
  bool is_preferred = false;
  /// It tells the others that it cannot apply version 7 of the registry's commands.
  bool has_previous_release = false;
  std::string zone = {};
  /// All other machines; false: none.
  bool has_seeds = true;
  /// Without has_seeds: only these machines.
  std::vector<std::size_t> seeds = {};
  /// Empty: one of its own.
  std::string name = {};
};

/// A whole member's machine, with what outlives its processes.
struct Machine {
  MachineOptions options;
  DataDirectory directory;
  /// Counts the directories that it has had.
  std::uint64_t directories = 1;
  seal::SharedKeys key_file = nullptr;
  std::uint64_t log_starts = 0;
  std::optional<WholeProcess> process = {};
  /// Of the program that is installed.
  Defect defect = Defect::none;
};

}  // namespace rollcall::sim::agreement
