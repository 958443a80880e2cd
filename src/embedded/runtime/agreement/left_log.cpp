// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/left_log.hpp"

#include <algorithm>
#include <string_view>
#include <system_error>

#include "base/schema/errors.hpp"
#include "embedded/runtime/storage/backup.hpp"
#include "embedded/runtime/storage/whole_log.hpp"
#include "system/io/process/durable_file.hpp"
#include "system/os/durable.hpp"

namespace rollcall::runtime {
namespace {

/// What the disk has of it: also what was never applied here, for nobody said that it is committed.
struct OnDisk {
  std::vector<consensus::EndedLog> ended;
  ByteVector backup;
  std::uint64_t index = 0;
};

OnDisk read_disk(const std::filesystem::path& directory, const LeftLog& left) {
  OnDisk found;
  auto store = RaftStore::open(
      directory, {.cluster = left.cluster, .name = "", .voter_if_new = raft::VoterId{1}});
  if (!store) return found;  // what cannot be read is moved as it is
  const auto whole = read_whole_log(*store, left.cluster, directory);
  if (auto ended = store->ended()) found.ended = std::move(*ended);
  if (!whole || store->log() != left.log) return found;
  found.index = whole->registry.index();
  found.backup = backup_now(left.cluster, left.log, whole->registry);
  return found;
}

std::expected<void, Error> move_aside(const std::filesystem::path& directory,
                                      const consensus::LogId& log) {
  const std::string from = (directory / RaftStore::file_name).string();
  const std::string to = from + ".given-up-" + to_text(log);
  // The database goes first: left behind without its write-ahead log, it would have lost commits.
  for (const std::string_view part : {"", "-wal", "-shm"}) {
    const std::error_code error =
        os::rename_durably(from + std::string(part), to + std::string(part));
    if (!error || error == std::errc::no_such_file_or_directory) continue;
    return std::unexpected(storage_error("cannot rename " + from + ": " + error.message()));
  }
  return {};
}

}  // namespace

std::expected<std::vector<consensus::EndedLog>, Error> put_log_aside(
    const std::filesystem::path& directory, const LeftLog& left) {
  std::error_code ignored;
  const bool has_file = std::filesystem::exists(directory / RaftStore::file_name, ignored);
  OnDisk disk = has_file ? read_disk(directory, left) : OnDisk();
  const std::filesystem::path file = given_up_file(directory, left.log);
  const auto saved = read_backup(file);
  const std::uint64_t farthest = std::max(disk.index, left.index);
  if ((saved ? saved->registry.index() : 0) < farthest) {
    const auto written =
        io::write_durably(file, disk.index > left.index ? disk.backup : left.backup);
    if (!written) return std::unexpected(written.error());
  }
  if (auto moved = move_aside(directory, left.log); !moved) return std::unexpected(moved.error());
  return std::move(disk.ended);
}

}  // namespace rollcall::runtime
