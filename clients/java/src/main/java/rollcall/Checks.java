// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.regex.Pattern;

/** Refuses what the agent would not see, or what could spoil a request that others share. */
final class Checks {
  static final Duration DEFAULT_TTL = Duration.ofSeconds(10);
  /** Leaves room in 64 KiB for what stands beside the calls. */
  static final int REQUEST_BYTES_MAX = 60_000;

  private static final Pattern NAME = Pattern.compile("[\\w-][\\w.:/-]{0,127}");

  private Checks() {}

  static InvalidException refusal(String field, Object found, String allowed) {
    return new InvalidException(
        "%s: found \"%.200s\"; allowed: %s".formatted(field, found, allowed));
  }

  static String name(String name) {
    if (!NAME.matcher(name).matches()) {
      throw refusal("name", name,
          "1 to 128 letters, digits, '.', '_' or '-', and for a group also ':' or '/'");
    }
    return name;
  }

  static int positive(String field, int value) {
    if (value < 1) {
      throw refusal(field, value, "1 or more");
    }
    return value;
  }

  static Duration ttl(Duration ttl) {
    if (ttl.compareTo(Duration.ofSeconds(1)) < 0 || ttl.compareTo(Duration.ofHours(24)) > 0) {
      throw refusal("ttl", ttl, "1 s to 24 h");
    }
    return ttl;
  }

  /** Returns the value in JSON. */
  static String body(String what, JsonNode value) {
    String text = value.toString();
    int bytes = Json.bytesOf(text);
    if (bytes > REQUEST_BYTES_MAX) {
      throw new InvalidException(what + ": " + bytes + " bytes do not fit into a request");
    }
    return text;
  }
}
