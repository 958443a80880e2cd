// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * What all holds of one call have in common.
 *
 * @param member the field of that name in a join
 * @param giveUpAt the monotonic time from which an attempt without a grant is the last
 * @param wasAccepted an agent has given one of the holds a ticket
 */
record Terms(String group, long ttl, boolean hasShards, JsonNode member, long giveUpAt,
    boolean wantsWitness, AtomicBoolean wasAccepted) {
  static Terms of(String group, LeaseOptions options, int shards, long giveUpAt) {
    ObjectNode member = options.member.deepCopy().put("ttl", Json.text(options.ttl));
    if (shards > 0) {
      member.put("shards", shards);
    }
    Checks.body("address and meta", member);
    return new Terms(Checks.groupName(group), options.ttl.toNanos(), shards > 0, member, giveUpAt,
        options.endsWithProcess, new AtomicBoolean());
  }
}
