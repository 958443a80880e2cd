// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/forks.hpp"

#include <atomic>
#include <csignal>
#include <mutex>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <pthread.h>
#include <sys/stat.h>

namespace rollcall::io {
namespace {

/// Descriptors are never struck off: one that was closed names another file by now, or none.
struct Uninherited {
  using File = std::pair<dev_t, ino_t>;

  /// Without O_ASYNC, no signal is sent. It tells ours from a later file with the same inode.
  static constexpr int mark = SIGURG;

  static File file_of(int fd) {
    struct stat file{};
    return ::fstat(fd, &file) == 0 ? File{file.st_dev, file.st_ino} : File{};
  }

  void close_in_child() {
    ++forks;
    int fd = 0;
    for (const File& file : by_descriptor) {
      if (file != File{} && file == file_of(fd) && ::fcntl(fd, F_GETSIG) == mark) ::close(fd);
      ++fd;
    }
    by_descriptor.clear();
    mutex.unlock();
  }

  std::mutex mutex;
  std::vector<File> by_descriptor;
  std::atomic<std::uint64_t> forks = 0;
};

/// Never destroyed: threads may still run while the process exits.
Uninherited& uninherited() {
  static auto* const all = new Uninherited;
  [[maybe_unused]] static const int once = ::pthread_atfork(
      [] { all->mutex.lock(); }, [] { all->mutex.unlock(); }, [] { all->close_in_child(); });
  return *all;
}

}  // namespace

UniqueFd open_uninherited(const std::function<int()>& open) {
  Uninherited& all = uninherited();
  const std::lock_guard lock(all.mutex);
  UniqueFd fd(open());
  if (!fd.is_open()) return fd;
  ::fcntl(fd.get(), F_SETSIG, Uninherited::mark);
  const auto place = static_cast<std::size_t>(fd.get());
  if (all.by_descriptor.size() <= place) all.by_descriptor.resize(place + 1);
  all.by_descriptor[place] = Uninherited::file_of(fd.get());
  return fd;
}

std::uint64_t ForkMark::forks_so_far() {
  return uninherited().forks;
}

}  // namespace rollcall::io
