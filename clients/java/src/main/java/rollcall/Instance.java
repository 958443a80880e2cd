// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;

/**
 * One server of a service.
 *
 * @param address a host name or an IP address
 * @param health "passing" or "warning"
 * @param member the name of its agent
 */
public record Instance(String id, String address, int port, List<String> tags,
    Map<String, String> meta, String health, String member, int weight) {

  /** The address and the port, as in a URL. */
  public String hostPort() {
    return (address.contains(":") ? "[" + address + "]" : address) + ":" + port;
  }

  static List<Instance> listIn(JsonNode answer) {
    return Json.list(answer.required("instances"), one -> new Instance(one.path("id").asText(),
        one.path("address").asText(), one.path("port").asInt(),
        Json.list(one.path("tags"), JsonNode::asText), Json.map(one.path("meta")),
        one.path("health").asText(), one.path("member").asText(), one.path("weight").asInt()));
  }
}
