// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import java.nio.file.Path;
import java.util.List;

/** How to reach the agents. What is not set is taken from the environment. */
public final class ClientOptions {
  List<String> agents = List.of(variable("ROLLCALL_HTTP", "127.0.0.1:7480").split(",", -1));
  String token = variable("ROLLCALL_TOKEN", "");
  String caFile = variable("ROLLCALL_CA_FILE", "");
  String certFile = variable("ROLLCALL_CERT_FILE", "");
  String certKeyFile = variable("ROLLCALL_CERT_KEY_FILE", "");

  /** Reads the environment. */
  public ClientOptions() {}

  /**
   * The agents are tried in this order. Each is {@code HOST:PORT}, {@code https://HOST:PORT} or
   * {@code unix:PATH}. The default is {@code ROLLCALL_HTTP}, or else {@code 127.0.0.1:7480}.
   */
  public ClientOptions agents(String... addresses) {
    agents = List.of(addresses);
    return this;
  }

  /** The API token, or "@" and a file that holds it. The default is {@code ROLLCALL_TOKEN}. */
  public ClientOptions token(String tokenOrFile) {
    token = tokenOrFile;
    return this;
  }

  /** Replaces the JVM's certificate authorities. The default is {@code ROLLCALL_CA_FILE}. */
  public ClientOptions caFile(Path pem) {
    caFile = pem.toString();
    return this;
  }

  /**
   * A client certificate and its key in PKCS #8, both in PEM. The defaults are {@code
   * ROLLCALL_CERT_FILE} and {@code ROLLCALL_CERT_KEY_FILE}.
   */
  public ClientOptions certificate(Path pem, Path key) {
    certFile = pem.toString();
    certKeyFile = key.toString();
    return this;
  }

  private static String variable(String name, String otherwise) {
    String value = System.getenv(name);
    return value == null || value.isEmpty() ? otherwise : value;
  }
}
