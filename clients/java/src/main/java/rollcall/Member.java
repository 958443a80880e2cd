// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;

/** A process in a group, with the address and meta of its {@link LeaseOptions}. */
public record Member(String id, String address, Map<String, String> meta) {
  static Member of(JsonNode one) {
    return new Member(
        one.path("id").asText(), one.path("address").asText(), Json.map(one.path("meta")));
  }
}
