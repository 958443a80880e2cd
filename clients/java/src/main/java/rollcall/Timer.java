// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;

/** Runs short tasks after a delay, on one thread that ends when it has been idle for a while. */
final class Timer {
  /** A task that is scheduled. */
  final class Alarm {
    private final long at;
    private final long number = ++alarmCount;
    private final Runnable task;

    private Alarm(long at, Runnable task) {
      this.at = at;
      this.task = task;
    }

    /** Has no effect once the task has started. */
    void cancel() {
      remove(this);
    }
  }

  private final TreeSet<Alarm> alarms = new TreeSet<>(
      Comparator.<Alarm>comparingLong(one -> one.at).thenComparingLong(one -> one.number));
  private long alarmCount;
  /** Null while none runs. */
  private Thread thread;
  /** The thread reads the alarms again by this time. */
  private long wakeAt;
  /** When an alarm was last removed. */
  private long usedAt;
  private long idleTime = Threads.IDLE_TIME;

  synchronized Alarm schedule(long nanos, Runnable task) {
    var alarm = new Alarm(Moment.ticks() + Math.min(nanos, Moment.NEVER), task);
    alarms.add(alarm);
    if (thread == null) {
      thread = Threads.startDaemon(this::run);
    } else {
      wakeBy(alarm.at);
    }
    return alarm;
  }

  /** From now on, the thread ends as soon as no alarm is left. */
  synchronized void endWhenIdle() {
    idleTime = 0;
    wakeBy(0);
  }

  private synchronized void remove(Alarm alarm) {
    alarms.remove(alarm);
    usedAt = Moment.ticks();
    if (alarms.isEmpty()) {
      wakeBy(usedAt + idleTime);
    }
  }

  private void wakeBy(long time) {
    if (time < wakeAt) {
      wakeAt = time;
      LockSupport.unpark(thread);
    }
  }

  private void run() {
    for (Runnable step; (step = nextStep()) != null; ) {
      try {
        step.run();
      } catch (RuntimeException | Error bug) { // the other alarms must still fire
        Thread self = Thread.currentThread();
        self.getUncaughtExceptionHandler().uncaughtException(self, bug);
      }
      Thread.interrupted(); // or the thread could not park
    }
  }

  /** Gives a task that is due, or a pause, or null if the thread should end. */
  private synchronized Runnable nextStep() {
    wakeAt = alarms.isEmpty() ? usedAt + idleTime : alarms.first().at;
    long pause = wakeAt - Moment.ticks();
    if (pause > 0) {
      return () -> LockSupport.parkNanos(this, pause);
    }
    if (alarms.isEmpty()) {
      thread = null;
      return null;
    }
    usedAt = Moment.ticks();
    return alarms.pollFirst().task;
  }
}
