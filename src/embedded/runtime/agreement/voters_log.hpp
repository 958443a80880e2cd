// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "base/ids.hpp"
#include "embedded/runtime/agreement/log_engine.hpp"
#include "protocol/consensus/replica/replica.hpp"
#include "rollcall/error.hpp"

namespace rollcall::runtime {

namespace raft = consensus::raft;

struct VotersLogSetup {
  /// config.raft.self is set here: the data directory's voter id.
  consensus::ReplicaConfig config;
  std::string cluster;  // its name
  /// The member's data directory; empty: there is none, and the member votes from memory, as
  /// another voter with each start.
  std::filesystem::path directory;
  /// The log that the directory had a part in, by what is kept beside raft.db; nobody: none.
  consensus::LogId kept_log;
  /// Logs that have ended, of which the directory may not know yet.
  std::vector<consensus::EndedLog> ended;

  /// Limits for the time while the member's own snapshot cannot be read: the bytes that may wait
  /// behind it, and the number of attempts (one per second). After that the member stops following
  /// the log until it is restarted: it reports the reason, refuses reads and writes, and hands over
  /// leadership.
  std::size_t waiting_bytes_max = std::size_t{64} << 20U;
  std::size_t read_tries_max = 30;
  /// Tests can replace the result of reading the member's own snapshot, on the disk's thread.
  using BeforeRead = std::function<std::optional<std::expected<ByteVector, Error>>()>;
  BeforeRead before_read = nullptr;
};

/// The log that the cluster's own members keep: consensus::Replica and its disk.
///
/// Order:   after a pause, input that has arrived in the meantime is processed before timers that
///          were due.
/// Errors:  open() refuses a directory of another cluster or member. If the directory is damaged or
///          cannot be written, it is left as it is: the member continues without a vote, logs a
///          warning, and says so in status(). Turning into a new voter is a decision for the
///          operator, not for a program. A full disk is tried again each second.
/// Threads: the io_context's; besides, `rollcall-raft` waits for the disk, as open() does.
class VotersLog : public LogEngine {
 public:
  static std::expected<std::unique_ptr<VotersLog>, Error> open(boost::asio::io_context& io,
                                                               const VotersLogSetup& setup,
                                                               LogHost& host);

  /// For measuring: what snapshots cost here.
  struct SnapshotFigures {
    bool is_under_way = false;
    std::uint64_t taken = 0;
    std::uint64_t bytes = 0;  // of the last one
    Duration serialising{};   // of the last one, on the agreement's thread
    Duration saving{};        // of the last one, from the first piece to the last
  };
  [[nodiscard]] virtual SnapshotFigures snapshots() const = 0;
};

}  // namespace rollcall::runtime
