// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs the user's callbacks, and the interrupts of the user's work. A task that blocks delays no
 * other, yet thousands of quick ones share a few threads. It needs no closing, because its threads
 * end as soon as the queue is empty.
 */
final class Callbacks implements Executor {
  /** Keeps all stages that depend on it out of the JVM's common pool, which may be full. */
  private final class Stage<T> extends CompletableFuture<T> {
    @Override
    public Executor defaultExecutor() {
      return Callbacks.this;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
      return new Stage<>();
    }
  }

  private final Timer timer;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  /** A thread is on its way to the queue. */
  private final AtomicBoolean isStarting = new AtomicBoolean();

  Callbacks(Timer timer) {
    this.timer = timer;
  }

  <T> CompletableFuture<T> newFuture() {
    return new Stage<>();
  }

  @Override
  public void execute(Runnable task) {
    tasks.add(task);
    startThread();
  }

  private void startThread() {
    try {
      if (isStarting.compareAndSet(false, true)) {
        Threads.startDaemon(this::drain);
      }
    } catch (OutOfMemoryError noThread) {
      timer.schedule(0, this::drain); // threads become free only if the work is told to stop
    }
  }

  private void drain() {
    isStarting.set(false);
    for (Runnable task; (task = tasks.poll()) != null; ) {
      if (!tasks.isEmpty()) {
        startThread(); // in case this task blocks
      }
      task.run();
      Thread.interrupted(); // one callback's interrupt is not for the next
    }
  }
}
