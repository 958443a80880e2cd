// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// cache NAME BIND KEY_FILE SEED: one shard of a cache, as a member of the cluster. When a shard
// dies, its keys move to the others, and no other key moves. End the input to leave.
#include <iostream>
#include <map>
#include <string>

#include <rollcall/rollcall.hpp>

static int fail(const std::string& why) {
  std::cerr << why << "\n";
  return 1;
}

int main(int argc, char** argv) {
  if (argc != 5) return fail("usage: cache NAME BIND KEY_FILE SEED");
  const std::string name = argv[1];
  auto agent = rollcall::Agent::create(
      {.name = name, .bind = argv[2], .seeds = {argv[4]}, .key_file = argv[3]});
  if (!agent) return fail(agent.error().message);
  if (const auto ready = agent->wait_until_ready(); !ready) return fail(ready.error().message);
  const auto registered = agent->register_service({.name = "cache"});
  if (!registered) return fail(registered.error().message);

  std::map<std::string, std::string> values;
  const auto watch = agent->watch("cache", [&](const rollcall::ServiceInstances& shards) {
    for (int user = 1; user <= 24; ++user) {
      const std::string key = "user:" + std::to_string(user);
      const auto owner = rollcall::owner_of(key, shards);
      if (owner && owner->member == name) {
        values.try_emplace(key, "loaded from the database");
      } else {
        values.erase(key);
      }
    }
    std::cout << "of " << shards.size() << " shards, this one has";
    for (const auto& entry : values) std::cout << " " << entry.first;
    std::cout << std::endl;
  });
  if (!watch) return fail(watch.error().message);

  for (std::string line; std::getline(std::cin, line);) {
  }
  return agent->leave() ? 0 : 1;
}
