// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** An election or a worker that runs in the background. It keeps the JVM alive until it ends. */
public final class Job implements AutoCloseable {
  /** A shard whose work has ended by itself is started again after a pause that doubles. */
  private record Pause(long length, long end) {}

  private static final long PAUSE_MIN = Moment.SECOND / 10;
  private static final long PAUSE_MAX = 30 * Moment.SECOND;
  /** Set on the threads that run a work. */
  private static final ThreadLocal<Job> OWN = new ThreadLocal<>();

  /** Has the failure that has ended the job, or null. */
  final CompletableFuture<Exception> outcome;

  private final Session session;
  private final Terms terms;
  private final Work work;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final Map<Integer, Pause> pauses = new ConcurrentHashMap<>();
  private final AtomicReference<Hold> lastReported = new AtomicReference<>();
  private volatile Hold hold;
  private volatile ExecutionException leaderFailure;
  /** A leader's work has returned, and its lease had lasted as far as the client knew. */
  private volatile boolean hasLed;

  Job(Session session, Terms terms, Work work) {
    this.session = session;
    this.terms = terms;
    this.work = work;
    outcome = session.threads.callbacks.newFuture();
  }

  /** Tells the work to stop, without waiting for it. */
  public void stop() {
    stopping.countDown();
    Hold current = hold;
    if (current != null) {
      current.stop();
    }
  }

  /**
   * Waits until the job has ended, and all its work has returned.
   *
   * @throws ExecutionException with the exception of a leader's work as its cause
   * @throws RollcallException if the agents have refused the job
   */
  public void await() throws InterruptedException, ExecutionException {
    Exception failure = outcome.get();
    if (failure instanceof ExecutionException ofWork) {
      throw ofWork;
    } else if (failure instanceof RuntimeException refusal) {
      throw refusal;
    }
  }

  /**
   * Completes when {@link #await} would return, or fails with what that would throw. Its callbacks
   * run like those of {@link Lease#whenStopping}.
   */
  public CompletionStage<Void> whenEnded() {
    return outcome.thenComposeAsync(failure -> failure == null
        ? CompletableFuture.completedStage(null) : CompletableFuture.failedStage(failure),
        session.threads.callbacks);
  }

  /** Tells the work to stop, and waits until it has returned, unless the work itself calls this. */
  @Override
  public void close() {
    stop();
    if (OWN.get() != this) {
      outcome.join();
    }
  }

  /** Makes the first attempt on the caller's thread, so that the caller hears of a mistake. */
  void start() throws InterruptedException {
    boolean hasStarted = false;
    try {
      join();
      hold.awaitFirstRound();
      hold.throwVerdict();
      startThread("", this::supervise);
      hasStarted = true;
    } finally {
      if (!hasStarted) {
        outcome.complete(null);
        if (hold != null) {
          hold.abandon();
        }
      }
    }
  }

  private void join() {
    hold = session.startHold(terms, Lease::new);
    if (stopping.getCount() == 0) {
      hold.stop();
    }
  }

  private void startThread(String suffix, Runnable task) {
    Thread thread = new Thread(task, "rollcall " + terms.group() + suffix);
    thread.setDaemon(false);
    thread.start();
  }

  private void supervise() {
    Exception failure = null;
    try {
      while (useHold()) {
        join();
      }
      failure = leaderFailure;
    } catch (ClosedException | InterruptedException closed) {
      failure = leaderFailure;
    } catch (RuntimeException refusal) {
      failure = refusal;
    } finally {
      if (failure != null) {
        Log.error("this process has stopped working for " + terms.group(), failure);
      }
      outcome.complete(failure);
    }
  }

  /** Returns whether to join again. */
  private boolean useHold() throws InterruptedException {
    long began = Moment.ticks();
    for (Lease lease = hold.next(); lease != null; lease = hold.next()) {
      startWork(lease);
    }
    hold.throwVerdict();
    hold.awaitEnd();
    if (hasLed) {
      String loss = hold.state.lossAtEnd;
      if (loss == null) {
        return false;
      }
      Log.warn("this process no longer leads: " + loss, leaderFailure);
      leaderFailure = null;
      hasLed = false;
    }
    return !stopping.await(began + Moment.RETRY - Moment.ticks(), TimeUnit.NANOSECONDS);
  }

  private void startWork(Lease lease) throws InterruptedException {
    try {
      startThread(" " + lease.shard(), () -> {
        try {
          run(lease);
        } finally {
          lease.hold.release(lease);
        }
      });
    } catch (OutOfMemoryError noThread) {
      session.log.warnRarely("cannot start a thread for the work", terms.group() + ": " + noThread);
      stopping.await(PAUSE_MIN, TimeUnit.NANOSECONDS);
      lease.hold.release(lease);
    }
  }

  private void run(Lease lease) {
    Pause pause = pauses.getOrDefault(lease.shard(), new Pause(0, 0));
    long began = Math.max(pause.end(), Moment.ticks());
    Throwable failure = null;
    OWN.set(this);
    Interrupter interrupter = lease.interruptAtStop();
    try {
      if (lease.awaitStop(Duration.ofNanos(began - Moment.ticks()))) {
        return;
      }
      work.run(lease);
    } catch (Throwable thrown) {
      failure = lease.isStopping() && isStop(thrown) ? null : thrown;
    } finally {
      interrupter.cancel();
    }
    String loss = lease.loss();
    if (loss != null && lastReported.getAndSet(lease.hold) != lease.hold) {
      Log.warn((terms.hasShards() ? "this worker has lost shards: "
          : "this process no longer leads: ") + loss, null);
    }
    if (!terms.hasShards() && loss == null) {
      leaderFailure = failure == null ? null : new ExecutionException(failure);
      hasLed = true;
    } else if (failure != null) {
      String shard = terms.hasShards() ? "shard " + lease.shard() + " of " : "";
      Log.warn("the work on " + shard + terms.group() + " has failed", failure);
    }
    if (!lease.isStopping()) {
      long doubled = Moment.ticks() - began > PAUSE_MAX ? 0 : 2 * pause.length();
      long length = Math.min(Math.max(doubled, PAUSE_MIN), PAUSE_MAX);
      pauses.put(lease.shard(), new Pause(length, Moment.ticks() + length));
    }
  }

  /** Whether work that is told to stop may throw this for no other reason. */
  private static boolean isStop(Throwable thrown) {
    return thrown instanceof InterruptedException || thrown instanceof LostException;
  }
}
