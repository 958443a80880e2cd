// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

package rollcall;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Applies a group's changes, which name the details of a member only once. */
final class LeaderTracker implements Watch.Decoder<Optional<Member>> {
  private final Map<String, Member> members = new HashMap<>();
  private Optional<Member> published;

  @Override
  public void decode(Event event, Consumer<Optional<Member>> publish) {
    boolean isReset = event.name().equals("reset");
    if (isReset) {
      members.clear();
    } else if (!event.name().equals("view")) {
      return;
    }
    JsonNode view = event.data();
    view.path("left").forEach(gone -> members.remove(gone.path("id").asText()));
    for (String field : isReset ? List.of("members") : List.of("joined", "updated")) {
      Json.list(view.path(field), Member::of).forEach(one -> members.put(one.id(), one));
    }
    Optional<Member> leader = Optional.ofNullable(members.get(view.path("leader").asText()));
    if (!leader.equals(published)) {
      published = leader;
      publish.accept(leader);
    }
  }
}
