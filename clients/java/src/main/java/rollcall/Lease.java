// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The right to work: one turn of a leader, one acquisition of a lock, or one shard. Any thread may
 * use it.
 */
public class Lease {
  final Hold hold;

  private final Answer.Grant grant;
  private final Callbacks callbacks;
  private final CompletableFuture<Void> stopped;
  /** The hold's monitor guards it. */
  private String loss;
  /** Null for a lock, and until a job's work has its thread. */
  private volatile Interrupter interrupter;

  Lease(Hold hold, Answer.Grant grant) {
    this.hold = hold;
    this.grant = grant;
    callbacks = hold.session.threads.callbacks;
    stopped = callbacks.newFuture();
  }

  /**
   * The fencing token, which grows with each new holder. Send it with every write, so that your
   * storage can refuse a former holder. It stays below 2^53.
   */
  public long token() {
    return grant.token();
  }

  /** The number of the shard, which is 0 for a leader or a lock. */
  public int shard() {
    return grant.shard();
  }

  /**
   * Call this before each step of the work. It reads the clock, so it is also right just after a
   * pause, and it makes no request.
   *
   * @throws LostException once another process may be doing this work
   */
  public void check() {
    String reason = loss();
    if (reason != null) {
      throw new LostException(reason);
    }
  }

  /**
   * Replaces the meta that others see, and waits until that is committed. For a shard, that is the
   * meta of its worker. A later turn begins with {@link LeaseOptions#meta} again.
   *
   * @throws LostException if the lease is over
   * @throws TooOldException unless all agents have 0.5.0
   * @throws UnavailableException if no agent has confirmed the change, which may still take effect
   * @throws InterruptedException after which the change may still take effect too
   */
  public void setMeta(Map<String, String> meta) throws InterruptedException {
    new MetaChange(this, meta).commit();
  }

  /**
   * Whether the work should return. That is so if the lease is lost, if another worker should get
   * the shard, or if the job or the client is being closed. On the work's own thread, it takes
   * the interrupt that says so, and the work can then save its state.
   */
  public boolean isStopping() {
    boolean isStopping = loss() != null || stopped.isDone();
    if (isStopping && interrupter != null) {
      interrupter.cancel();
    }
    return isStopping;
  }

  /** Waits up to this long, and then gives {@link #isStopping}. */
  public boolean awaitStop(Duration timeout) throws InterruptedException {
    try {
      stopped.get(Moment.nanosOf(timeout), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupt) {
      if (!isStopping()) {
        throw interrupt;
      }
    } catch (TimeoutException | ExecutionException timedOut) {
      // The clock decides below.
    }
    return isStopping();
  }

  /**
   * Completes when the work should return, and also at the release. It does so on a thread of the
   * client, where a callback may block. Asynchronous stages that name no executor run there too.
   */
  public CompletionStage<Void> whenStopping() {
    // The user's callbacks must not run within the hold's monitor.
    return stopped.thenRunAsync(() -> {}, callbacks);
  }

  /**
   * Whether the agent would end the lease at once if this process died now. That begins a moment
   * after the first lease; see {@link LeaseOptions#endsWithProcess}.
   */
  public boolean isWatched() {
    synchronized (hold) {
      return loss() == null && hold.state.isWatched;
    }
  }

  /** Why the lease is lost, or null. */
  String loss() {
    synchronized (hold) {
      hold.state.checkDeadline(Moment.now());
      return loss;
    }
  }

  /** Lets a stop interrupt the calling thread, until that cancels the result. */
  Interrupter interruptAtStop() {
    interrupter = new Interrupter();
    return interrupter;
  }

  void stop() {
    if (stopped.complete(null) && interrupter != null) {
      interrupter.interruptFrom(callbacks);
    }
  }

  /** Keeps the first reason. */
  void lose(String reason) {
    loss = loss == null ? reason : loss;
    stop();
  }
}
