// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Lets threads wait for a state that a monitor guards, without holding that monitor. Before Java
 * 24, a virtual thread that waits in a monitor keeps its carrier, and carriers are few.
 */
final class Signal {
  private final AtomicReference<CountDownLatch> next = new AtomicReference<>(new CountDownLatch(1));

  /** Polls now and after each change, until the result is not null. Call it outside monitors. */
  <T> T await(Supplier<T> poll) throws InterruptedException {
    while (true) {
      CountDownLatch change = next.get();
      T result = poll.get();
      if (result != null) {
        return result;
      }
      change.await();
    }
  }

  /** Must follow each change of the state. It does not wait. */
  void raise() {
    next.getAndSet(new CountDownLatch(1)).countDown();
  }
}
