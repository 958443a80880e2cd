// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/os/libc.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <utility>

#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace rollcall::os {

#if __GLIBC_PREREQ(2, 34)

pid_t fork_without_handlers() {
  return ::_Fork();
}

void close_from(int lowest) {
  ::closefrom(lowest);
}

const char* describe_errno(int error) {
  return ::strerrordesc_np(error);
}

const char* signal_abbreviation(int signal) {
  return ::sigabbrev_np(signal);
}

#else

pid_t fork_without_handlers() {
  return static_cast<pid_t>(::syscall(SYS_clone, SIGCHLD, nullptr, nullptr, nullptr, nullptr));
}

void close_from(int lowest) {
  constexpr long close_range_call = 436;  // since Linux 5.9
  if (::syscall(close_range_call, lowest, ~0U, 0) == 0) return;
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  for (int fd = lowest; std::cmp_less(fd, limit.rlim_cur); ++fd) ::close(fd);
}

const char* describe_errno(int error) {
  // strerror(3) translates, and takes a lock to do so.
  if (error == EACCES) return "Permission denied";
  return error == ENOEXEC ? "Exec format error" : "cannot be started";
}

const char* signal_abbreviation(int signal) {
  static_assert(SIGUSR1 == 10 && SIGSYS == 31, "the table has the numbers of x86 and Arm");
  constexpr std::array names{"HUP",  "INT",    "QUIT", "ILL",   "TRAP", "ABRT", "BUS",  "FPE",
                             "KILL", "USR1",   "SEGV", "USR2",  "PIPE", "ALRM", "TERM", "STKFLT",
                             "CHLD", "CONT",   "STOP", "TSTP",  "TTIN", "TTOU", "URG",  "XCPU",
                             "XFSZ", "VTALRM", "PROF", "WINCH", "POLL", "PWR",  "SYS"};
  return signal >= 1 && signal <= SIGSYS ? names[static_cast<std::size_t>(signal - 1)] : nullptr;
}

#endif

}  // namespace rollcall::os
