// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;

/**
 * A client's own threads. They are daemons, and end when they have been idle for a while.
 *
 * <p>No thread may wait while it holds a monitor (see {@link Signal}), but it may hand over a task
 * here. The JDK's executors would not allow that, because they park on their locks. If the next in
 * line for such a lock is a virtual thread that gets no carrier, all others wait for ever.
 */
final class Threads implements Executor {
  static final long IDLE_TIME = 15 * Moment.SECOND;

  private final Timer timer = new Timer();
  /** For all that the user's code can delay. */
  final Callbacks callbacks = new Callbacks(timer);

  private final Set<Thread> pool = ConcurrentHashMap.newKeySet();
  private final SynchronousQueue<Runnable> toIdleThread = new SynchronousQueue<>();
  private volatile boolean isClosed;

  /** Throws OutOfMemoryError if the process can have no further thread. */
  static Thread startDaemon(Runnable task) {
    Thread thread = new Thread(task, "rollcall");
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  /** For a task that may block. */
  @Override
  public void execute(Runnable task) {
    try {
      if (!isClosed && !toIdleThread.offer(task)) {
        startDaemon(() -> runFrom(task));
      }
    } catch (OutOfMemoryError noThread) {
      executeAfter(Moment.RETRY, task);
    }
  }

  void executeAfter(long nanos, Runnable task) {
    schedule(nanos, () -> execute(task));
  }

  /** For a task that does not block. It also runs after the close, as timeouts must. */
  Timer.Alarm schedule(long nanos, Runnable task) {
    return timer.schedule(nanos, task);
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Interrupts the tasks that run, which closes their connections, and drops all later ones. */
  void close() {
    isClosed = true;
    pool.forEach(Thread::interrupt);
    timer.endWhenIdle();
  }

  private void runFrom(Runnable first) {
    Thread self = Thread.currentThread();
    pool.add(self);
    if (isClosed) {
      self.interrupt(); // the close may have missed this thread
    }
    try {
      for (Runnable task = first; task != null; ) {
        task.run();
        task = isClosed ? null : toIdleThread.poll(IDLE_TIME, TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException closed) {
      // The thread ends.
    } finally {
      pool.remove(self);
    }
  }
}
