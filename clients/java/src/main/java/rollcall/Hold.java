// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.FileReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One attempt to work in a group, from its join to its end. It connects a HoldState, which its
 * monitor guards, with the clock, the session and the threads that work.
 */
final class Hold {
  /** How long a caller waits for its end. After that it goes on in the background. */
  static final long END_TIMEOUT = Moment.SECOND;
  /** Needed because timers may stop while the host sleeps. */
  private static final long DEADLINE_CHECK_INTERVAL = Moment.SECOND;
  /** Tells an operator which process has a lease. */
  private static final String ID_PREFIX = hostName() + "-" + ProcessHandle.current().pid() + "-";

  final Session session;
  final HoldState state;
  /** Opens when no further call is needed. */
  final CountDownLatch done = new CountDownLatch(1);

  private final Signal changed = new Signal();
  private final Queue<Lease> granted = new ArrayDeque<>(1);
  private Timer.Alarm timer;
  /** It is in a lane's queue, or has a call open. */
  private boolean isCalling;
  private ObjectNode call;

  Hold(Session session, Terms terms, BiFunction<Hold, Answer.Grant, Lease> newLease) {
    this.session = session;
    String id = ID_PREFIX + UUID.randomUUID();
    state = new HoldState(id, terms, session.agents.all.size(), grant -> {
      Lease lease = newLease.apply(this, grant);
      granted.add(lease);
      return lease;
    }, session::isLeaving);
  }

  /** InetAddress would ask DNS for it, which can take long. */
  private static String hostName() {
    String name;
    try (var file = new BufferedReader(new FileReader("/proc/sys/kernel/hostname"))) {
      name = file.readLine();
    } catch (IOException notLinux) {
      name = System.getenv("HOSTNAME");
    }
    Matcher label = Pattern.compile("[A-Za-z0-9][\\w-]{0,62}").matcher(name == null ? "" : name);
    return label.find() ? label.group() : "host";
  }

  /** Waits for a new lease. It gives null once all are released and no further one will come. */
  Lease next() throws InterruptedException {
    awaitOrAbandon(() -> !granted.isEmpty());
    synchronized (this) {
      return granted.poll();
    }
  }

  /** Waits until an agent has answered, or all have failed. */
  void awaitFirstRound() throws InterruptedException {
    awaitOrAbandon(() -> state.hasAsked);
  }

  /** Also returns when the hold is ending. */
  private void awaitOrAbandon(BooleanSupplier isReady) throws InterruptedException {
    try {
      changed.await(() -> {
        synchronized (this) {
          return isReady.getAsBoolean() || state.isEnding ? this : null;
        }
      });
    } catch (InterruptedException interrupt) {
      abandon();
      throw interrupt;
    }
  }

  /** Stops the hold, and releases the leases that nobody has taken. */
  synchronized void abandon() {
    stop();
    while (!granted.isEmpty()) {
      release(granted.remove());
    }
  }

  /** Gives the end a moment to be confirmed. No interrupt cuts that short, or a loss could hide. */
  void awaitEnd() {
    boolean wasInterrupted = false;
    for (long end = Moment.ticks() + END_TIMEOUT; ; ) {
      try {
        done.await(end - Moment.ticks(), TimeUnit.NANOSECONDS);
        break;
      } catch (InterruptedException interrupt) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Throws if the agents have refused the hold, or its time to wait is over. */
  void throwVerdict() {
    synchronized (this) {
      if (state.verdict == null) {
        return;
      }
    }
    awaitEnd();
    throw state.verdict.get();
  }

  void release(Lease lease) {
    change(now -> state.release(lease, now));
  }

  void stop() {
    change(state::stop);
  }

  void ring() {
    change(now -> state.hasNews = true);
  }

  /** Takes the news that the cluster has ended the hold, from a call that is not its own. */
  void onGone(String message) {
    change(now -> {
      if (state.loss == null) {
        state.lose("has ended: " + message);
      }
    });
  }

  /** The session sends no more calls. */
  synchronized void onClosed() {
    change(now -> state.lose("is no longer renewed, because the client is closed"));
    done.countDown();
  }

  /** Gives null if the hold no longer has a call for this lane. */
  synchronized ObjectNode takeCall(Lane.Kind lane) {
    call = null;
    change(now -> {
      isCalling = !state.isSilent() && !state.isDone() && state.lane() == lane;
      call = isCalling ? state.nextCall() : null;
    });
    return call;
  }

  /** Its open call is sent a second time. */
  synchronized void onRepeat() {
    state.mayHaveEnded |= call.has("end");
  }

  void onAnswer(Answer answer, Moment sent) {
    change(now -> {
      isCalling = false;
      Failure warning = state.onAnswer(call.has("end"), answer, sent, now);
      if (warning != null) {
        session.log.warnRarely("no agent grants or renews leases; still trying",
            state.terms.group() + ": ", warning);
      }
    });
  }

  /** Applies a change to the state, and then does what is due. */
  private synchronized void change(Consumer<Moment> apply) {
    Moment now = Moment.now();
    state.checkDeadline(now);
    apply.accept(now);
    state.advance(now);
    changed.raise();
    if (done.getCount() == 0) {
      return;
    }

    long delay = isCalling || state.isSilent() ? Moment.NEVER : callOrFinish(now);
    if (!state.running.isEmpty()) {
      long left = state.loss == null ? now.until(state.deadline) : Moment.NEVER;
      delay = Math.min(delay, Math.min(left, DEADLINE_CHECK_INTERVAL));
    }
    Lease overdue = state.overdueWork(now);
    if (overdue != null) {
      session.log.warnRarely("still waiting for work that was told to stop",
          "shard " + overdue.shard() + " of " + state.terms.group());
    }
    if (timer != null) {
      timer.cancel();
    }
    timer = delay == Moment.NEVER ? null : session.threads.schedule(delay, () -> change(at -> {}));
  }

  /** Returns the time until the next call is due. */
  private long callOrFinish(Moment now) {
    if (state.isDone()) {
      session.remove(this);
      done.countDown();
    } else if (state.nextCallAt() <= now.monotonic()) {
      isCalling = true;
      session.lanes.get(state.lane()).enqueue(this);
    } else {
      return state.nextCallAt() - now.monotonic();
    }
    return Moment.NEVER;
  }
}
