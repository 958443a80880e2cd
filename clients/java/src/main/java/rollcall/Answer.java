// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** The answer to one call of a hold. */
interface Answer {
  /** The right to work on a shard, which is 0 for a leader or a lock. */
  record Grant(int shard, long token, boolean isAsked) {}

  /** Its times are in nanoseconds. */
  record Renewal(String ticket, long valid, long again, List<Grant> grants, String leader,
      boolean isWatched) implements Answer {}

  record Ended(String reason, String message) implements Answer {}

  record Failed(Failure failure) implements Answer {}

  /** Throws IllegalArgumentException unless the answer is well-formed. */
  static Answer of(String agent, JsonNode answer) {
    if (answer.has("error")) {
      int status = answer.required("status").asInt();
      Failure failure = Failure.of(agent, status, answer.get("error"));
      failure.isFinal = status == 400 || status == 409;
      return new Failed(failure);
    }
    if (answer.has("ended")) {
      JsonNode ended = answer.get("ended");
      return new Ended(ended.path("reason").asText(), ended.path("message").asText());
    }
    List<Grant> grants = Json.list(answer.required("grants"), grant -> new Grant(
        grant.required("shard").asInt(), grant.required("token").asLong(),
        grant.path("asked").asBoolean()));
    return new Renewal(answer.required("ticket").asText(),
        Moment.fromMillis(answer.required("valid_ms").asLong()),
        Moment.fromMillis(Math.max(1, answer.required("again_ms").asLong())), grants,
        answer.path("leader").asText("another process"), answer.path("watched").asBoolean());
  }
}
