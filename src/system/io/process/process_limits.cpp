// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/process_limits.hpp"

#include <algorithm>
#include <cerrno>
#include <climits>

#include <fcntl.h>
#include <sys/resource.h>

#include "base/thread_limit.hpp"

namespace rollcall::io {
namespace {

std::string descriptor_limit_text() {
  return "this process has too few file descriptors left (limit " +
         std::to_string(descriptor_limit()) +
         "); raise the limit with 'ulimit -n' or LimitNOFILE= (systemd)";
}

}  // namespace

int descriptor_limit() {
  rlimit limit{.rlim_cur = RLIM_INFINITY};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  return static_cast<int>(std::min<rlim_t>(limit.rlim_cur, INT_MAX));
}

std::optional<std::string> limit_text(int error) {
  switch (error) {
    case EMFILE:
      return descriptor_limit_text();
    case ENFILE:
      return "this host has no file descriptors left; raise the sysctl fs.file-max";
    case EAGAIN:
      return thread_limit_text;
    case ENOMEM:
      return "this process is out of memory";
    default:
      return std::nullopt;
  }
}

std::optional<Error> descriptor_shortage() {
  // The kernel hands out the lowest numbers first, so the free ones are usually at the top.
  int free_count = 0;
  for (int fd = descriptor_limit() - 1; fd >= 0; --fd) {
    if (::fcntl(fd, F_GETFD) < 0) ++free_count;
    if (free_count == free_descriptors_min) return std::nullopt;
  }
  return Error{ErrorCode::overloaded, descriptor_limit_text()};
}

}  // namespace rollcall::io
