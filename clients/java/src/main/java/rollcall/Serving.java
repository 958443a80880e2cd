// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** A registered instance of a service. It has one thread, which does not keep the JVM alive. */
public final class Serving implements AutoCloseable {
  /** Outlasts the 3 s for which an agent that has just started lets a lookup wait. */
  static final long TIMEOUT = 4 * Moment.SECOND;

  /** A stream that keeps the instance registered while it is open. */
  private record Registration(Connection connection, Agent.Stream events) {
    String path() {
      return "/v1/self/serving/" + events.greeting.path("holder").asText() + "/0";
    }

    boolean isOpen() {
      return connection.abortReason() == null;
    }
  }

  final CompletableFuture<Void> closing = new CompletableFuture<>();

  private final Session session;
  private final Agent agent;
  private final String body;
  private final long interval;
  private final String id;
  /** Makes a second close wait for the request of the first. */
  private final Lock closeLock = new ReentrantLock();
  private volatile Registration registration;

  Serving(Session session, Service service) throws InterruptedException {
    this.session = session;
    agent = session.agents.all.get(0);
    body = Checks.body("service", service.fields.deepCopy().put("ttl", Json.text(service.ttl)));
    interval = service.ttl.toNanos() / 4;
    registration = session.retry(1, tried -> register());
    id = registration.events().greeting.path("id").asText();
  }

  /** By this id, an operator can drain the instance. */
  public String id() {
    return id;
  }

  /** Deregisters the instance. */
  @Override
  public void close() {
    closeLock.lock();
    try {
      closing.complete(null);
      deregister();
    } finally {
      closeLock.unlock();
    }
  }

  private void deregister() {
    Registration last = registration;
    boolean wasInterrupted = Thread.interrupted();
    try {
      // Closing the stream would do, but with this the instance is gone when we return.
      if (last.isOpen()) {
        agent.ask(new Agent.Request("DELETE", last.path(), "", Hold.END_TIMEOUT), ok -> ok);
      }
    } catch (Failure ignored) {
      // The end of the stream deregisters it.
    } finally {
      last.connection().abort("closed");
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Registers again whenever that is needed. */
  void run() {
    try {
      while (!closing.isDone()) {
        long began = Moment.ticks();
        try {
          if (!registration.isOpen()) {
            registration = register();
          }
          keep(registration);
        } catch (Failure failure) {
          warn(failure);
        }
        TimeUnit.NANOSECONDS.sleep(began + Moment.RETRY - Moment.ticks());
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private Registration register() throws Failure {
    var connection = new Connection();
    var request = new Agent.Request("POST", "/v1/self/serving", body, TIMEOUT);
    try {
      return new Registration(connection, agent.new Stream(connection, request, "serving", false));
    } catch (Failure failure) {
      connection.abort("refused");
      if (Failure.isOtherCluster(failure.code)) {
        session.agents.askOthers();
      }
      throw failure;
    }
  }

  /** Returns when the stream has ended. */
  private void keep(Registration current) {
    session.threads.executeAfter(interval, () -> renew(current));
    try {
      while (!closing.isDone()) {
        current.events().next();
      }
      close();
    } catch (Failure ended) {
      // The next attempt tells whether there is anything to warn of.
    }
  }

  private void renew(Registration current) {
    if (!current.isOpen() || closing.isDone()) {
      return;
    }
    long pause = interval;
    try {
      long timeout = Math.min(interval, TIMEOUT);
      var request = new Agent.Request("PUT", current.path(), body, timeout);
      if (agent.ask(request, Agent.Reply::isStale)) {
        session.log.warnRarely("others may not find a service",
            id + ": its agent at " + agent.name + " may be cut off from the cluster");
      }
    } catch (Failure failure) {
      pause = Moment.RETRY;
      if (failure.code.equals("unknown-stream") || Failure.isOtherCluster(failure.code)) {
        current.connection().abort("unknown");
      } else {
        warn(failure);
      }
    }
    session.threads.executeAfter(pause, () -> renew(current));
  }

  private void warn(Failure failure) {
    if (!closing.isDone()) {
      session.log.warnRarely("a service may not be registered; still trying", id + ": ", failure);
    }
  }
}
