// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A client's own threads. They are daemons, and end when they have been idle for a while. */
final class Threads implements Executor {
  private static final long IDLE_SECONDS = 15;

  private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
      1, Threads::daemon, new ThreadPoolExecutor.DiscardPolicy());
  private final ThreadPoolExecutor pool = new ThreadPoolExecutor(0, Integer.MAX_VALUE,
      IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), Threads::daemon,
      new ThreadPoolExecutor.DiscardPolicy());

  Threads() {
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "rollcall");
    thread.setDaemon(true);
    return thread;
  }

  /** For a task that may block. */
  @Override
  public void execute(Runnable task) {
    try {
      pool.execute(task);
    } catch (OutOfMemoryError noThread) {
      executeAfter(Moment.RETRY, task);
    }
  }

  void executeAfter(long nanos, Runnable task) {
    schedule(nanos, () -> execute(task));
  }

  /** For a task that does not block. */
  Future<?> schedule(long nanos, Runnable task) {
    return timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
  }

  boolean isClosed() {
    return pool.isShutdown();
  }

  /** Interrupts the tasks that run, which closes their connections, and drops all later ones. */
  void close() {
    pool.shutdownNow();
    timer.shutdown(); // the timeouts of requests on the user's threads still apply
  }
}
