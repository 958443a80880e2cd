// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/log_generator.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <utility>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "system/io/process/os_error.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::agent {
namespace {

using Steady = std::chrono::steady_clock;
using Done = std::expected<void, std::string>;

constexpr mode_t log_mode = 0640;
constexpr std::size_t write_bytes = std::size_t{256} << 10U;
/// Of a log with a rate, so that it grows evenly.
constexpr std::uint64_t pieces_per_second = 20;
constexpr std::uint64_t disk_parts_left_free = 20;
constexpr std::uint64_t bytes_between_checks = std::uint64_t{4} << 20U;

std::unexpected<std::string> failure(const std::string& path, std::string_view what) {
  return std::unexpected(path + ": " + std::string(what));
}

/// The file, empty, if it may be written.
std::expected<io::UniqueFd, std::string> open_log(const std::string& path) {
  constexpr int flags = O_RDWR | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK;
  io::UniqueFd fd(::open(path.c_str(), flags | O_CREAT | O_EXCL, log_mode));
  const bool is_new = fd.is_open();
  if (!is_new && errno == EEXIST) fd.reset(::open(path.c_str(), flags));
  if (!fd.is_open()) return failure(path, io::os_text(errno));
  if (::flock(fd.get(), LOCK_EX | LOCK_NB) != 0) return failure(path, "is being written already");
  struct stat status{};
  const bool is_plain =
      ::fstat(fd.get(), &status) == 0 && S_ISREG(status.st_mode) && status.st_nlink == 1;
  // An agent that ended at the wrong moment left it empty.
  const bool is_ours = is_plain && (status.st_size == 0 || is_generated_log(fd.get()));
  if (!is_new && !is_ours) {
    return failure(path, "is there already and was not generated, so it was left as it is");
  }
  if (::ftruncate(fd.get(), 0) != 0) return failure(path, io::os_text(errno));
  return fd;
}

/// The log of before, at that path, makes room.
Done check_room(const std::string& directory, const std::string& path, std::uint64_t bytes) {
  struct statvfs disk{};
  if (::statvfs(directory.c_str(), &disk) != 0) {
    return failure(directory, io::os_text(errno));
  }
  constexpr std::uint64_t disk_block_bytes = 512;
  struct stat before{};
  const bool is_there = ::lstat(path.c_str(), &before) == 0;
  const std::uint64_t freed = is_there ? std::uint64_t(before.st_blocks) * disk_block_bytes : 0;
  const std::uint64_t free = std::uint64_t{disk.f_bavail} * disk.f_frsize + freed;
  const std::uint64_t kept = std::uint64_t{disk.f_blocks} * disk.f_frsize / disk_parts_left_free;
  if (bytes + kept <= free) return {};
  return failure(directory, "has too little room: " + std::to_string(free / 1'000'000) +
                                " MB are free, of which " + std::to_string(kept / 1'000'000) +
                                " MB are left free");
}

Done write_all(int fd, std::string_view text) {
  while (!text.empty()) {
    const auto bytes = ::write(fd, text.data(), text.size());
    if (bytes < 0 && errno == EINTR) continue;
    if (bytes < 0) return std::unexpected(io::os_text(errno));
    text.remove_prefix(static_cast<std::size_t>(bytes));
  }
  return {};
}

/// Waits until that many bytes may have been written.
void keep_rate(std::uint64_t bytes, std::uint64_t bytes_per_second, Steady::time_point begin,
               PartSink& sink) {
  if (bytes_per_second == 0) return;
  const std::chrono::duration<double> due(static_cast<double>(bytes) /
                                          static_cast<double>(bytes_per_second));
  const auto left = begin + due - Steady::now();
  if (left.count() > 0) sink.rest(std::chrono::duration_cast<std::chrono::nanoseconds>(left));
}

}  // namespace

bool is_generated_log(int fd) {
  std::array<char, GeneratedLines::mark.size()> head{};
  const auto bytes = ::pread(fd, head.data(), head.size(), 0);
  return bytes == static_cast<ssize_t>(head.size()) &&
         std::string_view(head.data(), head.size()) == GeneratedLines::mark;
}

std::string generated_log_path(const std::string& directory, const std::string& member) {
  return directory + "/rollcall-generated-" + member + ".log";
}

std::expected<std::string, std::string> generate_log(const std::string& directory,
                                                     const LogOrder& order, PartSink& sink) {
  if (directory.empty()) {
    return std::unexpected(
        "no log may be written there; set generated-logs in its configuration to a directory");
  }
  const std::string path = generated_log_path(directory, order.recipe.member);
  if (const auto room = check_room(directory, path, order.recipe.bytes); !room) {
    return std::unexpected(room.error());
  }
  const auto fd = open_log(path);
  if (!fd) return std::unexpected(fd.error());
  const Steady::time_point begin = Steady::now();
  const std::size_t piece_bytes =
      order.bytes_per_second == 0
          ? write_bytes
          : std::clamp<std::size_t>(order.bytes_per_second / pieces_per_second, 1, write_bytes);
  GeneratedLines lines(order.recipe);
  // Others write to this disk too, and the agent keeps its data there, perhaps.
  const auto give_up = [&fd](const std::string& why) {
    static_cast<void>(::ftruncate(fd->get(), 0));
    return std::unexpected(why);
  };
  std::uint64_t check_at = bytes_between_checks;
  for (std::string piece; !lines.is_done() && sink.is_wanted(); piece.clear()) {
    while (!lines.is_done() && piece.size() < piece_bytes) lines.append_to(piece);
    if (lines.bytes() >= check_at) {
      check_at += bytes_between_checks;
      const auto room = check_room(directory, {}, piece.size());
      if (!room) return give_up(room.error());
    }
    const auto done = write_all(fd->get(), piece);
    if (!done) return give_up(path + ": " + done.error());
    keep_rate(lines.bytes(), order.bytes_per_second, begin, sink);
  }
  return to_account(path, lines);
}

}  // namespace rollcall::agent
