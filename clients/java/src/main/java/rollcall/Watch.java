// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Follows a state of the cluster until it is closed. It waits out an outage, and logs that. All
 * watches of a client share one thread and one connection.
 *
 * @param <T> the state
 */
public final class Watch<T> implements AutoCloseable {
  /** Turns the events of one watch into states. */
  interface Decoder<T> {
    void decode(Event event, Consumer<T> publish);
  }

  /** The watch as the agent takes it, with its key. */
  final ObjectNode request;
  /** The agents that have refused it since its last state. Only the feed's thread uses it. */
  final Set<Agent> refusedBy = new HashSet<>();

  private final Feed feed;
  private final Decoder<T> decoder;
  private final Signal changed = new Signal();
  private T latest;
  private boolean isNew;
  private Supplier<RollcallException> end;

  Watch(Feed feed, ObjectNode request, Decoder<T> decoder) {
    this.feed = feed;
    this.request = request;
    this.decoder = decoder;
  }

  /**
   * Waits for a state that this method has not given yet. It skips states if you are slow, and may
   * repeat the latest after the watch has reconnected.
   *
   * @throws RollcallException if the watch is refused or closed
   */
  public T next() throws InterruptedException {
    return changed.await(this::pollNew);
  }

  /**
   * Gives the latest state, and waits only for the first. During an outage, that may be old.
   *
   * @throws RollcallException if the watch is refused or closed
   */
  public T current() throws InterruptedException {
    return changed.await(this::pollLatest);
  }

  /** Ends the watch, and any wait for it. */
  @Override
  public void close() {
    end(() -> new ClosedException("the watch is closed"));
  }

  void end(Supplier<RollcallException> reason) {
    feed.remove(this);
    synchronized (this) {
      end = end == null ? reason : end;
    }
    changed.raise();
  }

  void onEvent(Event event) {
    decoder.decode(event, this::publish);
  }

  private synchronized void publish(T state) {
    latest = state;
    isNew = true;
    changed.raise();
  }

  /** Gives null until there is a state. */
  private synchronized T pollLatest() {
    if (end != null) {
      throw end.get();
    }
    return latest;
  }

  /** Gives each state at most once, and otherwise null. */
  private synchronized T pollNew() {
    T state = pollLatest();
    boolean wasNew = isNew;
    isNew = false;
    return wasNew ? state : null;
  }
}
