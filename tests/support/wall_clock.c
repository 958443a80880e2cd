// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

// For LD_PRELOAD: the process reads a wall clock that is AHEAD_SECONDS ahead of the kernel's. To a
// wait, that is the same as a clock that is set back by as much just after it was read.
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec* time) {
  const int result = (int)syscall(SYS_clock_gettime, clock, time);
  if (result == 0 && clock == CLOCK_REALTIME) time->tv_sec += AHEAD_SECONDS;
  return result;
}
