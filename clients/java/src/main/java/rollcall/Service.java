// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Describes a server in this process, for {@link Client#serve}. */
public final class Service {
  final ObjectNode fields = Json.object();
  Duration ttl = Checks.DEFAULT_TTL;

  /** The agent offers the instance only while the port accepts connections. 0 stands for none. */
  public Service(String name, int port) {
    fields.put("name", name).put("port", port);
  }

  /** Tells the instances at one agent apart. The default is {@code NAME-PORT}. */
  public Service id(String id) {
    fields.put("id", id);
    return this;
  }

  /** A host name or an IP address. The default is the agent's. */
  public Service address(String address) {
    fields.put("address", address);
    return this;
  }

  /** Words by which callers can choose instances. */
  public Service tags(String... tags) {
    List.of(tags).forEach(fields.putArray("tags")::add);
    return this;
  }

  /** Labels that callers can see. */
  public Service meta(Map<String, String> meta) {
    meta.forEach(fields.putObject("meta")::put);
    return this;
  }

  /** The instance's share of the traffic, by default 1. */
  public Service weight(int weight) {
    fields.put("weight", weight);
    return this;
  }

  /** Replaces the check of the port. It is a URL, such as {@code http:///healthz}. */
  public Service check(String url) {
    fields.put("check", url);
    return this;
  }

  /** Turn it off for a port that is not TCP. */
  public Service checkPort(boolean isChecked) {
    fields.put("check_port", isChecked);
    return this;
  }

  /** How long the instance stays if this process is paused or cut off: 10 s by default. */
  public Service ttl(Duration length) {
    ttl = Checks.ttl(length);
    return this;
  }
}
