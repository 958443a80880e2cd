// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <iostream>

#include <rollcall/rollcall.hpp>

int main() {
  auto client = rollcall::Client::create();
  auto worker = client ? client->shards("clicks", {.count = 6}) : std::unexpected(client.error());
  if (!worker) {
    std::cerr << worker.error().message << "\n";
    return 1;
  }
  for (;;) {
    const auto events = worker->take(std::chrono::seconds(1));
    if (!events) {
      std::cerr << events.error().message << "\n";
      return 1;
    }
    for (const rollcall::ShardEvent& event : *events) {
      if (event.type == rollcall::ShardEvent::Type::asked) worker->release(event.shard);
    }
    if (!events->empty()) std::cout << "owns " << worker->held().size() << " shards" << std::endl;
  }
}
