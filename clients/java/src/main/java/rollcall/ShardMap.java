// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Says which worker owns each shard.
 *
 * @param view grows with each change of the group
 * @param owners has an entry for each shard, but is empty until the first worker has joined
 */
public record ShardMap(long view, List<Optional<Member>> owners) {

  /** The shard that a key belongs to. Every rollcall client gives the same answer. */
  public static int shardOf(String key, int count) {
    long hash = 0xcbf29ce484222325L;
    for (byte one : key.getBytes(StandardCharsets.UTF_8)) {
      hash = (hash ^ (one & 0xff)) * 0x100000001b3L;
    }
    hash = (hash ^ hash >>> 30) * 0xbf58476d1ce4e5b9L;
    hash = (hash ^ hash >>> 27) * 0x94d049bb133111ebL;
    return (int) Long.remainderUnsigned(hash ^ hash >>> 31, Checks.positive("count", count));
  }

  /** The worker that owns the key's shard. */
  public Optional<Member> ownerOf(String key) {
    return owners.isEmpty() ? Optional.empty() : owners.get(shardOf(key, owners.size()));
  }

  static ShardMap of(JsonNode sent) {
    Map<String, Member> workers = new HashMap<>();
    Json.list(sent.path("workers"), Member::of).forEach(one -> workers.put(one.id(), one));
    return new ShardMap(sent.path("view").asLong(), Json.list(sent.path("shards"),
        shard -> Optional.ofNullable(workers.get(shard.path("owner").asText()))));
  }
}
