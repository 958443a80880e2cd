// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A reading of both clocks, in nanoseconds. The monotonic one may stop while the host sleeps. */
record Moment(long monotonic, long wall) {
  static final long SECOND = 1_000_000_000;
  /** The time from a failed attempt to the next. */
  static final long RETRY = SECOND / 4;
  /** Later than any reading of the monotonic clock. */
  static final long NEVER = 1L << 62;

  private static final long START = System.nanoTime();

  /** Added to the wall clock. Only the conformance driver sets it. */
  static volatile long wallShift;

  static Moment now() {
    return new Moment(ticks(), fromMillis(System.currentTimeMillis()) + wallShift);
  }

  /** Reads only the monotonic clock. */
  static long ticks() {
    return System.nanoTime() - START;
  }

  static long fromMillis(long milliseconds) {
    return TimeUnit.MILLISECONDS.toNanos(milliseconds);
  }

  static long nanosOf(Duration duration) {
    return Math.min(TimeUnit.NANOSECONDS.convert(duration), NEVER);
  }

  Moment plus(long nanos) {
    return new Moment(monotonic + nanos, wall + nanos);
  }

  /** The time left until either clock reaches the deadline. */
  long until(Moment deadline) {
    return Math.min(deadline.monotonic - monotonic, deadline.wall - wall);
  }
}
