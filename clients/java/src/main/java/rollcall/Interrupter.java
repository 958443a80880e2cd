// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Interrupts the thread of one work, from a thread that may block. An interrupt closes the channel
 * that the work is using, and that waits for a write to a slow disk.
 */
final class Interrupter {
  private final Thread worker = Thread.currentThread();
  /** Held during the interrupt, so that none arrives after {@link #cancel}. */
  private final Lock lock = new ReentrantLock();
  private volatile boolean isCancelled;

  /** Does not wait. Work that stops itself is in no channel, so it is interrupted at once. */
  void interruptFrom(Executor executor) {
    if (isCancelled) {
      return;
    }
    if (Thread.currentThread() == worker) {
      worker.interrupt();
    } else {
      executor.execute(this::interrupt);
    }
  }

  /** On the work's thread, clears the interrupt and prevents a later one. Others have no effect. */
  void cancel() {
    if (Thread.currentThread() != worker) {
      return;
    }
    lock.lock();
    isCancelled = true;
    lock.unlock();
    Thread.interrupted();
  }

  private void interrupt() {
    lock.lock();
    try {
      if (!isCancelled) {
        worker.interrupt();
      }
    } finally {
      lock.unlock();
    }
  }
}
