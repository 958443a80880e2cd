// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "runtime/agreement/own_leases.hpp"

#include <fstream>
#include <sstream>
#include <utility>

#include <sys/stat.h>

#include "io/system/durable_file.hpp"
#include "os/proc.hpp"
#include "runtime/storage/store.hpp"

namespace rollcall::runtime {

OwnLeases::OwnLeases(const std::filesystem::path& directory) {
  struct stat lock{};
  if (directory.empty() || ::stat((directory / Store::lock_name).c_str(), &lock) != 0) return;
  std::error_code ignored;
  file_ = std::filesystem::absolute(directory / file_name, ignored);
  lock_ = {.boot = os::boot_id(), .device = lock.st_dev, .inode = lock.st_ino};
  if (std::filesystem::is_regular_file(file_, ignored)) read_earlier();
}

void OwnLeases::read_earlier() {
  constexpr std::size_t line_bytes_max = 300;
  const ByteVector bytes = read_file(file_, count_max * line_bytes_max).value_or(ByteVector());
  const std::string_view text = as_text(bytes);
  const std::string_view body = text.substr(text.find('\n') + 1);
  if (!text.starts_with(hex_text(hash_bytes(body)))) return;
  std::istringstream words{std::string(body)};
  member::LockName lock;
  words >> lock.boot >> lock.device >> lock.inode >> earlier_log_;
  if (!member::proves_end(lock_, lock)) return;
  for (registry::MemberName one; words >> one.group >> one.id >> one.incarnation;) {
    earlier_.insert(one);
  }
}

OwnLeases::Holders OwnLeases::take_earlier(const consensus::LogId& log) {
  if (earlier_log_ != to_text(log)) earlier_.clear();
  return std::exchange(earlier_, {});
}

void OwnLeases::note(const consensus::LogId& log, const Holders& holders) {
  constexpr std::size_t writes_max = 64;
  if (file_.empty()) return;
  std::ostringstream lines;
  lines << lock_.boot << ' ' << lock_.device << ' ' << lock_.inode << ' ' << to_text(log) << '\n';
  for (const auto& [group, id, incarnation] : holders) {
    lines << group << ' ' << id << ' ' << incarnation << '\n';
  }
  if (!writer_) writer_.emplace("rollcall-leases", writes_max, Worker::AtEnd::finish);
  static_cast<void>(writer_->post([file = file_, body = lines.str()] {
    std::ofstream(file) << hex_text(hash_bytes(body)) << '\n' << body;
  }));
}

void OwnLeases::close() {
  const std::filesystem::path file = std::exchange(file_, {});
  if (!writer_) return;
  writer_.reset();
  std::error_code ignored;
  std::filesystem::remove(file, ignored);
}

}  // namespace rollcall::runtime
