// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Keeps one shared stream open at the current agent while anything needs it. The stream carries all
 * watches, and is the bell of all holds.
 */
final class Feed {
  private static final long STREAM_TIMEOUT = 4 * Moment.SECOND;
  /** The time until a failed watch is added again, or a failed bell is opened again. */
  private static final long PAUSE = Moment.SECOND;
  /** Lets watches of services get their state even if every agent is stale. */
  private static final long STALE_STAY = 2 * Moment.SECOND;
  /** Keeps a request below 64 KiB, even if JSON doubles the size of each name. */
  private static final int CHANGES_MAX = 100;
  /** Ends a stream through no fault of its agent. */
  private static final String REOPEN = "the stream is no longer needed here";

  private static final class SharedStream {
    final Connection connection = new Connection();
    final long openedAt = Moment.ticks();
    volatile Agent agent;
    /** Empty until the agent has named it. */
    volatile String id = "";
    /** Why its watches could not be changed. */
    volatile Failure failure;
    // The feed's monitor guards these: the keys that the agent has been given, and by whom.
    final Set<Long> added = new HashSet<>();
    boolean isSending;
  }

  private final Session session;
  private final Map<Long, Watch<?>> watches = new ConcurrentHashMap<>();
  private volatile SharedStream stream;
  private long lastKey;
  private boolean isRunning;

  Feed(Session session) {
    this.session = session;
  }

  synchronized void open() {
    if (!isRunning) {
      isRunning = true;
      session.threads.execute(this::run);
    }
  }

  synchronized <T> Watch<T> add(ObjectNode request, Watch.Decoder<T> decoder) {
    session.checkOpen();
    var watch = new Watch<>(this, request.put("key", ++lastKey), decoder);
    watches.put(lastKey, watch);
    open();
    startSending();
    return watch;
  }

  synchronized void remove(Watch<?> watch) {
    watches.remove(watch.request.get("key").asLong());
    startSending();
  }

  synchronized void closeWatches() {
    watches.values().forEach(Watch::close);
  }

  String bellAt(Agent agent) {
    SharedStream current = stream;
    return current != null && current.agent == agent ? current.id : "";
  }

  void onUnknown(String id) {
    SharedStream current = stream;
    if (current != null && current.id.equals(id)) {
      current.connection.abort("it " + Failure.UNKNOWN_STREAM);
    }
  }

  void onMove() {
    SharedStream current = stream;
    if (current != null) {
      current.connection.abort(REOPEN);
    }
  }

  private boolean isNeeded() {
    return !(watches.isEmpty() && session.holds.isEmpty()) && !session.threads.isClosed();
  }

  private synchronized boolean keepsRunning() {
    isRunning = isNeeded();
    return isRunning;
  }

  private void run() {
    Attempts tried = new Attempts(session.agents.all.size());
    try {
      while (keepsRunning()) {
        SharedStream next = new SharedStream();
        next.agent = session.agents.pick(tried);
        Failure failure = follow(next, tried);
        long pause = Moment.RETRY;
        if (failure != null && !watches.isEmpty()) {
          session.agents.leave(next.agent);
          onRound(tried.add(failure));
        } else if (failure != null) {
          // Holds choose their agent by their calls, and go on without a bell.
          tried.clear();
          pause = PAUSE;
        }
        TimeUnit.NANOSECONDS.sleep(next.openedAt + pause - Moment.ticks());
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void onRound(Failure round) {
    if (round != null && round.isRefusal) {
      watches.values().forEach(watch -> watch.end(round::toException));
    } else if (round != null) {
      warn(round);
    }
  }

  private void warn(Failure failure) {
    session.log.warnRarely("watches may be out of date; still trying", "", failure);
  }

  /** Reads one stream to its end. It gives null if that was not the agent's fault. */
  private Failure follow(SharedStream next, Attempts tried) {
    stream = next;
    if (session.agents.current() != next.agent) {
      onMove();
    }
    try {
      var request = new Agent.Request("GET", "/v1/watches", "", STREAM_TIMEOUT);
      Agent.Stream events = next.agent.new Stream(next.connection, request, "stream", true);
      next.id = events.greeting.path("id").asText();
      session.holds.values().forEach(Hold::ring);
      startSending();
      for (long key = 0; ; ) {
        Event event = events.next();
        if (events.isOutdated()) {
          return null;
        }
        if (event.name().equals("watch")) {
          tried.clear();
          key = onMark(next, event.data());
        } else {
          onEvent(next, key, event);
        }
      }
    } catch (Failure failure) {
      if (REOPEN.equals(next.connection.abortReason())) {
        return null;
      }
      return next.failure == null ? failure : next.failure;
    } catch (IllegalArgumentException malformed) {
      return new Failure(next.agent.name, Failure.Kind.UNAVAILABLE,
          "the agent at " + next.agent.name + " has sent a malformed event");
    } finally {
      stream = null;
      next.connection.abort(REOPEN);
    }
  }

  private void onEvent(SharedStream source, long key, Event event) {
    switch (event.name()) {
      case "bell" -> event.data().path("ids").forEach(id -> {
        Hold hold = session.holds.get(id.asText());
        if (hold != null) {
          hold.ring();
        }
      });
      case "stale" -> onStale(source, Failure.of(source.agent.name, 503, event.data()));
      case Event.HEARTBEAT -> {
        if (!isNeeded()) {
          source.connection.abort(REOPEN);
        }
      }
      default -> {
        Watch<?> watch = watches.get(key);
        if (watch != null) {
          watch.onEvent(event);
        }
      }
    }
  }

  /** Returns the key that the following events belong to. */
  private long onMark(SharedStream source, JsonNode mark) {
    long key = mark.path("key").asLong();
    Watch<?> watch = watches.get(key);
    if (!mark.path("ended").asBoolean()) {
      if (watch != null) {
        watch.refusedBy.clear();
      }
      return key;
    }
    forget(source, List.of(key));
    if (mark.has("error") && watch != null) {
      int status = mark.path("status").asInt();
      Failure failure = Failure.of(source.agent.name, status, mark.get("error"));
      if (failure.isRefusal) {
        watch.refusedBy.add(source.agent);
      }
      if (status == 400 || watch.refusedBy.containsAll(session.agents.all)) {
        watch.end(failure::toException);
      } else {
        onStale(source, failure);
      }
    }
    session.threads.schedule(PAUSE, this::startSending);
    return 0;
  }

  /** Takes the watches to another agent, which may serve them better. */
  private void onStale(SharedStream source, Failure why) {
    if (watches.isEmpty()) {
      return;
    }
    warn(why);
    if (Moment.ticks() - source.openedAt > STALE_STAY) {
      session.agents.leave(source.agent);
    }
  }

  private synchronized void forget(SharedStream source, List<Long> keys) {
    keys.forEach(source.added::remove);
  }

  private synchronized void startSending() {
    SharedStream target = stream;
    if (target != null && !target.id.isEmpty() && !target.isSending) {
      target.isSending = true;
      session.threads.execute(() -> sendChanges(target));
    }
  }

  /** Makes the stream's watches at the agent the same as the feed's. */
  private void sendChanges(SharedStream target) {
    for (JsonNode changes; (changes = takeChanges(target)) != null; ) {
      try {
        target.agent.ask(new Agent.Request(
            "PATCH", "/v1/watches/" + target.id, changes.toString(), STREAM_TIMEOUT), ok -> ok);
      } catch (Failure failure) {
        if (failure.code.equals("too-many-watches")) { // the other watches go on
          forget(target, Json.list(changes.get("add"), watch -> watch.get("key").asLong()));
          onStale(target, failure);
          session.threads.executeAfter(PAUSE, () -> sendChanges(target));
        } else {
          target.failure = failure;
          target.connection.abort("its watches cannot be changed");
        }
        return;
      }
    }
  }

  /** Gives null if there are none. */
  private synchronized JsonNode takeChanges(SharedStream target) {
    ObjectNode changes = Json.object();
    ArrayNode add = changes.putArray("add");
    ArrayNode remove = changes.putArray("remove");
    target.added.stream().filter(key -> !watches.containsKey(key)).limit(CHANGES_MAX)
        .forEach(remove::add);
    remove.forEach(key -> target.added.remove(key.asLong()));
    watches.forEach((key, watch) -> {
      if (add.size() < CHANGES_MAX && target.added.add(key)) {
        add.add(watch.request);
      }
    });
    target.isSending = target == stream && add.size() + remove.size() > 0;
    return target.isSending ? changes : null;
  }
}
