// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "protocol/consensus/log.hpp"
#include "rollcall/error.hpp"

namespace rollcall::runtime {

/// A log that a member leaves, and what it had applied of it.
struct LeftLog {
  consensus::LogId log;
  std::string cluster;
  ByteVector backup;
  std::uint64_t index = 0;  // of the last command in it
};

/// Saves what was agreed in the log in the data directory, for people (given_up_file()), and moves
/// the log's own file aside, so that another log can be followed. Of what this member has applied,
/// of what is on its disk and of what an earlier try has saved, the one that goes farthest is kept.
///
/// Gives the logs that had ended before, which the file knew.
/// Errors:  nothing was moved; try again.
/// Threads: waits for the disk. Nobody else may have the log's file open.
std::expected<std::vector<consensus::EndedLog>, Error> put_log_aside(
    const std::filesystem::path& directory, const LeftLog& left);

}  // namespace rollcall::runtime
