// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <filesystem>
#include <string>

#include "embedded/runtime/storage/raft_store.hpp"
#include "protocol/consensus/raft/membership.hpp"
#include "protocol/registry/registry.hpp"
#include "rollcall/error.hpp"

namespace rollcall::runtime {

/// Everything that a log's file has, as if all of it were committed: the end of it may have been,
/// by voters that are gone.
struct WholeLog {
  raft::HardState hard;
  raft::Position last;  // before the first entry: no log was begun
  raft::Membership membership;
  registry::Registry registry;
};

/// Threads: waits for the disk.
std::expected<WholeLog, Error> read_whole_log(RaftStore& store, const std::string& cluster,
                                              const std::filesystem::path& directory);

}  // namespace rollcall::runtime
