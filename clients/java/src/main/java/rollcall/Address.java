// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where an agent listens: at a Unix socket's path, or else at a host and a port. */
record Address(String path, String host, int port, boolean hasTls) {
  private static final Pattern TCP = Pattern.compile(
      "(?:http(s?)://)?([\\w.-]+|\\[[\\da-fA-F:.]+])(?::(\\d{1,5}))?/?");

  static Address parse(String text) {
    if (text.matches("unix:.+")) {
      return new Address(text.substring("unix:".length()), "localhost", 80, false);
    }
    Matcher parts = TCP.matcher(text);
    if (parts.matches()) {
      int port = parts.group(3) == null ? 7480 : Integer.parseInt(parts.group(3));
      if (port >= 1 && port <= 65535) {
        return new Address(null, parts.group(2), port, "s".equals(parts.group(1)));
      }
    }
    throw Checks.refusal("agents", text, "HOST:PORT, https://HOST:PORT or unix:PATH");
  }
}
