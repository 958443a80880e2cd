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

  private static final int GROUP_NAME_BYTES_MAX = 256;
  private static final Pattern SERVICE_NAME = Pattern.compile("[\\w-][\\w.-]{0,127}");
  /** Java would encode it as '?', so that two texts became one. */
  private static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");
  private static final Pattern NOT_TEXT = Pattern.compile("[\\p{Cc}\\p{Cs}]");

  private Checks() {}

  static InvalidException refusal(String field, Object found, String allowed) {
    String shown = NOT_TEXT.matcher("%.200s".formatted(found))
        .replaceAll(match -> "\\\\u%04x".formatted((int) match.group().charAt(0)));
    return new InvalidException("%s: found \"%s\"; allowed: %s".formatted(field, shown, allowed));
  }

  static String groupName(String name) {
    if (name.isEmpty() || Json.bytesOf(name) > GROUP_NAME_BYTES_MAX
        || NOT_TEXT.matcher(name).find()) {
      throw refusal("name", name, "1 to 256 bytes of UTF-8 without control characters");
    }
    return name;
  }

  static String serviceName(String name) {
    if (!SERVICE_NAME.matcher(name).matches()) {
      throw refusal("name", name, "1 to 128 letters, digits, '.', '_' or '-'");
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
    if (LONE_SURROGATE.matcher(text).find()) {
      throw new InvalidException(what + ": found a lone surrogate; allowed: well-formed Unicode");
    }
    return text;
  }
}
