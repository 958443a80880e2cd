// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.StreamSupport;

/** Shorthands for Jackson's trees. */
final class Json {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private Json() {}

  /** Loads the parser. With a small share of a core, that takes longer than a request may. */
  static void load() {
    parse("{\"a\":[1,\"b\",true,null]}");
  }

  static ObjectNode object() {
    return MAPPER.createObjectNode();
  }

  /** Gives a missing node for anything but JSON. */
  static JsonNode parse(String text) {
    try {
      return MAPPER.readTree(text);
    } catch (JsonProcessingException notJson) {
      return MissingNode.getInstance();
    }
  }

  static int bytesOf(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  static String text(Duration duration) {
    return duration.toMillis() + "ms";
  }

  static <T> List<T> list(JsonNode array, Function<JsonNode, T> convert) {
    return StreamSupport.stream(array.spliterator(), false).map(convert).toList();
  }

  static Map<String, String> map(JsonNode object) {
    Map<String, String> map = new HashMap<>();
    object.fieldNames().forEachRemaining(name -> map.put(name, object.get(name).asText()));
    return Map.copyOf(map);
  }
}
