// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <iostream>
#include <syncstream>

#include <rollcall/rollcall.hpp>

namespace {

/// Runs on a thread of its own for each shard. Its return hands the shard over.
void consume(const rollcall::OwnedShard& shard) {
  std::osyncstream(std::cout) << "gained " << shard.number() << std::endl;
  while (!shard.wait_stop(std::chrono::seconds(1))) {
    // Consume a batch of this partition, and pass shard.token() to your storage.
  }
  std::osyncstream(std::cout) << "stopped " << shard.number() << std::endl;
}

}  // namespace

int main() {
  auto client = rollcall::Client::create();
  const auto ended = client ? client->run_shards("clicks", consume, {.count = 6})
                            : std::unexpected(client.error());
  if (!ended) std::cerr << ended.error().message << "\n";
  return ended ? 0 : 1;
}
