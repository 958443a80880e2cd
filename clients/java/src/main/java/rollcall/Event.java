// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.JsonNode;

/** A server-sent event. */
record Event(String name, JsonNode data) {
  /** Stands for the comment that an agent sends after a second of silence. */
  static final String HEARTBEAT = ": heartbeat";
}
