// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
import rollcall.Client;

public class Route {
  public static void main(String[] arguments) throws InterruptedException {
    String key = arguments[0];
    try (var client = new Client(); var shards = client.watchShards("clicks")) {
      while (true) {
        shards.next().ownerOf(key)
            .ifPresent(owner -> System.out.println(key + " goes to " + owner.address()));
      }
    }
  }
}
