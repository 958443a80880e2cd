// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.util.concurrent.atomic.AtomicBoolean;

/** The lease of a lock or a semaphore. The client renews it until it is closed. */
public final class HeldLock extends Lease implements AutoCloseable {
  private final AtomicBoolean isClosed = new AtomicBoolean();

  HeldLock(Hold hold, Answer.Grant grant) {
    super(hold, grant);
  }

  /**
   * Releases the lock. Any thread may do that, and a second call has no effect.
   *
   * @throws LostException if the lease has not lasted until now
   */
  @Override
  public void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    String reason = loss();
    hold.release(this);
    hold.awaitEnd();
    if (reason == null) {
      reason = hold.state.lossAtEnd;
    }
    if (reason != null) {
      throw new LostException(reason);
    }
  }
}
