// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.JsonNode;

/** The outcome of one attempt at one agent. Users see only the result of toException. */
final class Failure extends Exception {
  enum Kind { UNAVAILABLE, DENIED, CONFLICT, INVALID, TOO_OLD }

  static final String UNKNOWN_STREAM =
      "does not know this client's stream; it has restarted, or is behind a load balancer";

  /** The refusal of a restored or recovered cluster, which offers its id. */
  static final String RELATED_CLUSTER = "related-cluster";

  private static final long serialVersionUID = 1;

  final String agent;
  final Kind kind;
  /** Of the agent's error, if there is one. */
  String code = "";
  /** It is useless to ask this agent again. */
  boolean isRefusal;
  /** It is useless to ask any agent. */
  boolean isFinal;
  /** The request has had no effect, as without a connection. */
  boolean isUnsent;

  Failure(String agent, Kind kind, String message) {
    super(message, null, false, false);
    this.agent = agent;
    this.kind = kind;
    isRefusal = kind != Kind.UNAVAILABLE;
  }

  /** Translates an error that the agent has sent. */
  static Failure of(String agent, int status, JsonNode error) {
    String code = error.path("code").asText();
    if (code.equals("unknown-path")) {
      return tooOld(agent, "0.4.0");
    }
    String message = "the agent at " + agent + " says: " + error.path("message").asText();
    Kind kind = status == 409 ? Kind.CONFLICT : Kind.INVALID;
    if (status < 400 || status >= 500 || status == 408 || isOtherCluster(code)) {
      kind = Kind.UNAVAILABLE;
    } else if (code.equals("unknown-stream")) {
      kind = Kind.UNAVAILABLE;
      message = "the agent at " + agent + " " + UNKNOWN_STREAM;
    } else if (status == 401 || status == 403) {
      kind = Kind.DENIED;
      message += " (the API token comes from ClientOptions.token or ROLLCALL_TOKEN)";
    } else if (status == 409 && error.path("message").asText().startsWith("needs-upgrade:")) {
      kind = Kind.TOO_OLD;
    }
    Failure failure = new Failure(agent, kind, message);
    failure.code = code;
    failure.isUnsent = isOtherCluster(code);
    return failure;
  }

  static boolean isOtherCluster(String code) {
    return code.equals("other-cluster") || code.equals(RELATED_CLUSTER);
  }

  static Failure tooOld(String agent, String version) {
    return new Failure(agent, Kind.TOO_OLD,
        "the agent at " + agent + " is too old; upgrade it to " + version + " or later");
  }

  boolean lacksMajority() {
    return code.equals("no-quorum") || code.equals("timeout");
  }

  RollcallException toException() {
    return switch (kind) {
      case UNAVAILABLE -> new UnavailableException(getMessage());
      case DENIED -> new DeniedException(getMessage());
      case CONFLICT -> new ConflictException(getMessage());
      case INVALID -> new InvalidException(getMessage());
      case TOO_OLD -> new TooOldException(getMessage());
    };
  }
}
