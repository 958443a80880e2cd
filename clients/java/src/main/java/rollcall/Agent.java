// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.EOFException;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/** Makes HTTP requests to one address. */
final class Agent {
  /** The timeout covers the whole answer, or the first event of a stream. */
  record Request(String method, String path, String body, long timeout) {}

  /**
   * The body of an answer with the status 200.
   *
   * @param isStale the agent may be cut off from the cluster
   * @param reconnect closes the connection, so that a load balancer can choose another agent
   */
  record Reply(JsonNode body, boolean isStale, Runnable reconnect) {}

  /** Leaves room for 256 answers with 4,096 grants each. */
  private static final int ANSWER_BYTES_MAX = 64 << 20;
  private static final int IDLE_CONNECTIONS_MAX = 4;
  /** Shorter than the agent's, so that a request rarely meets a closed connection. */
  private static final long IDLE_TIME = 30 * Moment.SECOND;
  private static final String TIMED_OUT = "timed out";
  private static final String ADDRESS_HINT =
      "; check that an agent runs there, and ClientOptions.agents or ROLLCALL_HTTP";

  /** As the user has written it. */
  final String name;
  final Address address;

  private final Credentials credentials;
  private final Threads threads;
  private final OwnCluster cluster;
  /** Whether any agent of this client has ever answered. */
  private final AtomicBoolean hasReached;
  /** The newest comes first. A connection belongs to the thread that removes it. */
  private final Deque<Idle> idle = new ConcurrentLinkedDeque<>();

  private record Idle(Connection connection, long since) {}

  Agent(String name, Credentials credentials, Threads threads, OwnCluster cluster,
      AtomicBoolean hasReached) {
    this.name = name;
    this.address = Address.parse(name);
    this.credentials = credentials;
    this.threads = threads;
    this.cluster = cluster;
    this.hasReached = hasReached;
  }

  /** Closes the idle connections. */
  void disconnect() {
    trimIdle(0);
  }

  /** The decoder throws IllegalArgumentException unless an agent could have sent the answer. */
  <T> T ask(Request request, Function<Reply, T> decoder) throws Failure {
    return ask(request, () -> {}, decoder);
  }

  /** Never sends the request twice, so it needs a new connection. */
  <T> T askOnce(Request request, Function<Reply, T> decoder) throws Failure {
    return ask(new Connection(), request, Moment.ticks() + request.timeout(), decoder);
  }

  /** It calls onRepeat before it sends a request again that may have taken effect. */
  <T> T ask(Request request, Runnable onRepeat, Function<Reply, T> decoder) throws Failure {
    long deadline = Moment.ticks() + request.timeout();
    Connection used = takeIdle();
    try {
      return ask(used == null ? new Connection() : used, request, deadline, decoder);
    } catch (Failure failure) {
      // The agent may have closed the connection while it was idle, as in a restart.
      if (used == null || !"closed".equals(used.abortReason())) {
        throw failure;
      }
      disconnect();
      onRepeat.run();
      try {
        return ask(new Connection(), request, deadline, decoder);
      } catch (Failure second) {
        second.isUnsent = false;
        throw second;
      }
    }
  }

  private <T> T ask(Connection connection, Request request, long deadline,
      Function<Reply, T> decoder) throws Failure {
    Timer.Alarm watchdog = abortAfter(deadline - Moment.ticks(), connection);
    OwnCluster.Exchange exchange = cluster.begin(name);
    int status;
    JsonNode body;
    try {
      status = send(connection, request, exchange, "");
      body = readJson(connection);
    } catch (IOException error) {
      throw failureOf(connection, error);
    } finally {
      watchdog.cancel();
    }
    try {
      if (status != 200) {
        throw refusal(status, body, exchange, connection.cluster());
      }
      T answer = decoder.apply(
          new Reply(body, connection.isStale(), () -> connection.abort("not needed")));
      hasReached.set(true);
      return answer;
    } catch (IllegalArgumentException malformed) {
      throw stranger(status);
    } finally {
      putIdle(connection);
    }
  }

  /** Takes over a new connection. Abort that to end the stream. */
  final class Stream {
    /** The data of the first event. */
    final JsonNode greeting;

    private final Connection connection;
    private final long timeout;
    /** The id of the cluster under which the agent has served it. */
    private final String servedAs;
    private boolean hasHeartbeats;

    Stream(Connection connection, Request request, String firstEvent, boolean wantsHeartbeats)
        throws Failure {
      this.connection = connection;
      timeout = request.timeout();
      Timer.Alarm watchdog = abortAfter(timeout, connection);
      try {
        String headers = wantsHeartbeats ? "X-Rollcall-Heartbeat: 1s\r\n" : "";
        OwnCluster.Exchange exchange = cluster.begin(name);
        int status = send(connection, request, exchange, headers);
        if (status != 200) {
          throw refusal(status, readJson(connection), exchange, connection.cluster());
        }
        servedAs = connection.cluster().isEmpty() ? exchange.sent() : connection.cluster();
        Event first = read();
        if (first == null || !first.name().equals(firstEvent)) {
          throw stranger(status);
        }
        greeting = first.data();
        hasReached.set(true);
      } catch (IOException error) {
        throw failureOf(connection, error);
      } finally {
        watchdog.cancel();
      }
    }

    /** Whether the client has learnt an id that this stream's agent has not seen. */
    boolean isOutdated() {
      return !servedAs.equals(cluster.id());
    }

    Event next() throws Failure {
      Timer.Alarm watchdog = abortAfter(hasHeartbeats ? timeout : Moment.NEVER, connection);
      try {
        Event event = read();
        if (event == null) {
          throw new EOFException("the stream has ended");
        }
        return event;
      } catch (IOException error) {
        throw failureOf(connection, error);
      } finally {
        watchdog.cancel();
      }
    }

    private Event read() throws IOException {
      String event = "";
      for (String line; (line = connection.readBody('\n', ANSWER_BYTES_MAX)) != null; ) {
        if (line.equals(Event.HEARTBEAT)) {
          return new Event(line, Json.object());
        } else if (line.startsWith("data: ")) {
          return new Event(event, Json.parse(line.substring("data: ".length())));
        } else if (line.startsWith("event: ")) {
          event = line.substring("event: ".length());
        }
        hasHeartbeats |= line.startsWith(Event.HEARTBEAT);
      }
      return null;
    }
  }

  private Timer.Alarm abortAfter(long nanos, Connection connection) {
    Timer.Alarm watchdog = threads.schedule(nanos, () -> connection.abort(TIMED_OUT));
    if (threads.isClosed()) {
      connection.abort("the client is closed");
    }
    return watchdog;
  }

  /** Sends the id of the client's cluster along, unless it is empty. */
  private int send(Connection connection, Request request, OwnCluster.Exchange exchange,
      String headers) throws IOException, Failure {
    String id = exchange.sent();
    int status;
    try {
      String own = id.isEmpty() ? "" : "X-Rollcall-Cluster: " + id + "\r\n";
      status = transmit(connection, request, own + headers);
    } catch (IOException error) {
      cluster.accepts(exchange, 0, "");
      throw error;
    }
    if (!cluster.accepts(exchange, status, connection.cluster())) {
      connection.abort("another cluster");
      throw unavailable("the agent at " + name + " belongs to another cluster");
    }
    return status;
  }

  private int transmit(Connection connection, Request request, String headers) throws IOException {
    if (!connection.isConnected()) {
      connection.connect(address, credentials.tls(), threads);
    }
    String token = credentials.token().get();
    return connection.send(request.method() + " " + request.path() + " HTTP/1.1\r\n"
        + "Host: " + address.host() + ":" + address.port() + "\r\n"
        + (token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n") + headers
        + "Content-Length: " + Json.bytesOf(request.body()) + "\r\n\r\n" + request.body());
  }

  private static JsonNode readJson(Connection connection) throws IOException {
    return Json.parse(Objects.toString(connection.readBody(-1, ANSWER_BYTES_MAX), ""));
  }

  private Connection takeIdle() {
    for (Idle one : idle) {
      if (Moment.ticks() - one.since() > IDLE_TIME && idle.remove(one)) {
        one.connection().abort("idle");
      }
    }
    Idle newest = idle.pollFirst();
    return newest == null ? null : newest.connection();
  }

  private void putIdle(Connection connection) {
    if (connection.isReusable()) {
      idle.addFirst(new Idle(connection, Moment.ticks()));
      trimIdle(threads.isClosed() ? 0 : IDLE_CONNECTIONS_MAX);
    } else {
      connection.abort("not needed");
    }
  }

  private void trimIdle(int countMax) {
    for (Idle oldest; idle.size() > countMax && (oldest = idle.pollLast()) != null; ) {
      oldest.connection().abort("idle");
    }
  }

  private Failure refusal(int status, JsonNode body, OwnCluster.Exchange exchange, String told) {
    if (!body.path("error").hasNonNull("code")) {
      return stranger(status);
    }
    hasReached.set(true);
    Failure failure = Failure.of(name, status, body.get("error"));
    if (Failure.isOtherCluster(failure.code)) {
      String offered = failure.code.equals(Failure.RELATED_CLUSTER) ? told : "";
      cluster.onRefusal(exchange, offered, failure.getMessage());
    }
    return failure;
  }

  /** Aborts the connection, with the reason "closed" unless it has one. */
  private Failure failureOf(Connection connection, IOException error) {
    String message = Objects.toString(error.getMessage(), error.toString());
    String why = Objects.toString(connection.abortReason(), message);
    connection.abort("closed");
    boolean isRejected = error.getCause() instanceof CertificateException
        || message.contains("Received fatal alert");
    if (error instanceof SSLException && isRejected) {
      return new Failure(name, Failure.Kind.DENIED, "TLS with the agent at " + name
          + " has failed (" + message + "); check the CA file and the client certificate");
    }
    if (connection.isConnected() || (connection.isInHandshake() && why.equals(TIMED_OUT))) {
      Failure silence = unavailable("the agent at " + name + " does not answer (" + why + ")");
      silence.isUnsent = !connection.isConnected();
      return silence;
    }
    Failure failure = unavailable("cannot connect to " + name + " (" + why + ")" + ADDRESS_HINT);
    failure.isUnsent = true;
    // Until an agent has answered, a wrong address is likelier than an outage.
    failure.isRefusal = !hasReached.get();
    return failure;
  }

  /** For an answer that no agent would give. A proxy may give one with 5xx. */
  private Failure stranger(int status) {
    Failure failure = unavailable("the server at " + name
        + " does not answer like an agent (status " + status + ")" + ADDRESS_HINT);
    failure.isRefusal = status < 500 && !hasReached.get();
    return failure;
  }

  private Failure unavailable(String message) {
    return new Failure(name, Failure.Kind.UNAVAILABLE, message);
  }
}
