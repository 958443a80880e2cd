// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/own_leases.hpp"

#include <atomic>
#include <cerrno>
#include <cstdio>
#include <fstream>
#include <mutex>
#include <optional>
#include <sstream>
#include <utility>

#include <sys/stat.h>
#include <unistd.h>

#include "base/text.hpp"
#include "client/lease/tether.hpp"
#include "embedded/runtime/storage/store.hpp"
#include "system/io/process/durable_file.hpp"
#include "system/os/libc.hpp"
#include "system/os/proc.hpp"

namespace rollcall::runtime {
namespace {

/// Reads "GROUP ID INCARNATION" from its end, because only the group can have spaces.
std::optional<registry::MemberName> parse_holder(const std::string& line) {
  const std::size_t id_end = line.rfind(' ');
  if (id_end == std::string::npos || id_end == 0) return std::nullopt;
  const std::size_t group_end = line.rfind(' ', id_end - 1);
  if (group_end == std::string::npos) return std::nullopt;
  registry::MemberName holder;
  holder.group = line.substr(0, group_end);
  std::istringstream rest(line.substr(group_end));
  if (!(rest >> holder.id >> holder.incarnation)) return std::nullopt;
  return holder;
}

}  // namespace

/// The note on the disk, shared with the writer and with threads that start children.
class OwnLeases::File {
 public:
  explicit File(std::filesystem::path path) : path_(std::move(path)) {}

  void set_pending(std::string body) {
    const std::scoped_lock lock(pending_mutex_);
    pending_ = std::move(body);
    is_withdrawn_ = false;
  }

  void write_pending() {
    const std::scoped_lock lock(disk_mutex_);
    const std::string body = take_pending();
    if (body.empty()) return;
    // A child that starts after this check waits for the lock, and then removes the note.
    const lease::Tether* const tether = lease::Tether::if_created();
    if (tether != nullptr && tether->may_be_outlived()) return withdraw_locked();
    may_exist_ = true;
    std::ofstream file(path_);
    file << hex_text(hash_bytes(body)) << '\n' << body << std::flush;
    if (!file) remove();  // the older note may still be there
  }

  void withdraw() noexcept {
    const std::scoped_lock lock(disk_mutex_);
    withdraw_locked();
  }

  [[nodiscard]] bool is_withdrawn() const { return is_withdrawn_; }

 private:
  std::string take_pending() {
    const std::scoped_lock lock(pending_mutex_);
    return std::exchange(pending_, {});
  }

  void withdraw_locked() noexcept {
    is_withdrawn_ = true;
    remove();
  }

  /// An empty file is as good as none, and needs no right to change the directory.
  void remove() noexcept {
    if (!may_exist_) return;
    may_exist_ =
        ::unlink(path_.c_str()) != 0 && errno != ENOENT && ::truncate(path_.c_str(), 0) != 0;
    if (!may_exist_ || std::exchange(has_warned_, true)) return;
    std::fprintf(stderr,
                 "rollcall: cannot remove %s: %s; delete it before this program restarts, or its "
                 "leases may end while their work goes on\n",
                 path_.c_str(), os::describe_errno(errno));
  }

  std::filesystem::path path_;
  std::atomic<bool> is_withdrawn_ = false;
  std::mutex pending_mutex_;
  std::string pending_;  // empty if there is nothing to write
  /// Held while the disk works, so the agreement's thread takes it only in close().
  std::mutex disk_mutex_;
  bool may_exist_ = true;
  bool has_warned_ = false;
};

OwnLeases::OwnLeases(const std::filesystem::path& directory) {
  struct stat lock{};
  if (directory.empty() || ::stat((directory / Store::lock_name).c_str(), &lock) != 0) return;
  std::error_code ignored;
  file_ = std::filesystem::absolute(directory / file_name, ignored);
  lock_ = {.boot = os::boot_id(), .device = lock.st_dev, .inode = lock.st_ino};
  if (std::filesystem::is_regular_file(file_, ignored)) read_earlier();
}

void OwnLeases::read_earlier() {
  constexpr std::size_t line_bytes_max = group_name_bytes_max + 200;
  const ByteVector bytes = io::read_file(file_, count_max * line_bytes_max).value_or(ByteVector());
  const std::string_view text = as_text(bytes);
  const std::string_view body = text.substr(text.find('\n') + 1);
  if (!text.starts_with(hex_text(hash_bytes(body)))) return;
  std::istringstream words{std::string(body)};
  member::LockName lock;
  words >> lock.boot >> lock.device >> lock.inode >> earlier_log_;
  if (!member::proves_end(lock_, lock)) return;
  for (std::string line; std::getline(words, line);) {
    if (auto holder = parse_holder(line)) earlier_.insert(*std::move(holder));
  }
}

OwnLeases::Holders OwnLeases::take_earlier(const consensus::LogId& log) {
  if (earlier_log_ != to_text(log)) earlier_.clear();
  return std::exchange(earlier_, {});
}

void OwnLeases::note(const consensus::LogId& log, const Holders& holders) {
  if (file_.empty()) return;
  std::ostringstream lines;
  lines << lock_.boot << ' ' << lock_.device << ' ' << lock_.inode << ' ' << to_text(log) << '\n';
  for (const auto& [group, id, incarnation] : holders) {
    lines << group << ' ' << id << ' ' << incarnation << '\n';
  }
  if (!note_) note_ = std::make_shared<File>(file_);
  if (!writer_) writer_.emplace("rollcall-leases", 1, io::Worker::AtEnd::finish);
  if (lease::Tether* const tether = lease::Tether::if_created();
      tether != nullptr && !child_hook_) {
    child_hook_ = tether->before_each_child([file = note_] { file->withdraw(); });
  }
  note_->set_pending(lines.str());
  // If this is refused, a write already waits and will take this note, or none has ever run.
  static_cast<void>(writer_->post([file = note_] { file->write_pending(); }));
}

bool OwnLeases::is_withdrawn() const {
  return note_ && note_->is_withdrawn();
}

void OwnLeases::close() {
  file_.clear();
  writer_.reset();
  if (note_) note_->withdraw();
  child_hook_.reset();
  note_.reset();
}

}  // namespace rollcall::runtime
