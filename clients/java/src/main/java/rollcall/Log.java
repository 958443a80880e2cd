// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;

/** Reports the errors that no call throws. */
final class Log {
  private static final System.Logger OUT = System.getLogger("rollcall");
  private static final Thread NO_HOOK = new Thread(null, null, "never started", 0, false);
  private static final long REPEAT_AFTER = 30 * Moment.SECOND;

  private final Threads threads;
  private final Map<String, Long> quietUntil = new HashMap<>();

  Log(Threads threads) {
    this.threads = threads;
  }

  static void warn(String message, Throwable cause) {
    write(Level.WARNING, message, cause);
  }

  static void error(String message, Throwable cause) {
    write(Level.ERROR, message, cause);
  }

  /** The JDK's logging closes its handlers at shutdown, while work may still be saving. */
  private static void write(Level level, String message, Throwable cause) {
    OUT.log(level, message, cause);
    try {
      Runtime.getRuntime().removeShutdownHook(NO_HOOK);
    } catch (IllegalStateException isShuttingDown) {
      System.err.println("rollcall: " + message);
      if (cause != null) {
        cause.printStackTrace();
      }
    }
  }

  /**
   * Skips a topic that was logged a moment ago, so the topic must be a constant. It does not block,
   * because a slow log must not delay a renewal.
   */
  void warnRarely(String topic, String details) {
    warnUnlessRecent(topic, topic + ": " + details);
  }

  /** Likewise, but each kind of failure counts as a topic of its own. */
  void warnRarely(String topic, String prefix, Failure failure) {
    warnUnlessRecent(topic + failure.kind, topic + ": " + prefix + failure.getMessage());
  }

  private synchronized void warnUnlessRecent(String key, String message) {
    if (Moment.ticks() >= quietUntil.getOrDefault(key, 0L)) {
      quietUntil.put(key, Moment.ticks() + REPEAT_AFTER);
      threads.execute(() -> warn(message, null));
    }
  }
}
