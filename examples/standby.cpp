// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <atomic>
#include <iostream>

#include <rollcall/rollcall.hpp>

int main(int argc, char** argv) {
  auto client = rollcall::Client::create();
  if (argc != 2 || !client) {
    std::cerr << (client ? "usage: standby ID" : client.error().message) << "\n";
    return 1;
  }
  std::atomic<bool> has_changed = false;
  const auto candidate = client->lead({.group = "scheduler", .id = argv[1]}, [&] {
    has_changed = true;
    has_changed.notify_one();
  });
  if (const auto ready = client->wait_until_ready(); !ready || !candidate) {
    std::cerr << (ready ? candidate.error() : ready.error()).message << "\n";
    return 1;
  }
  for (;; has_changed.wait(false)) {
    has_changed = false;
    const auto lease = candidate->leadership();  // ask before each piece of work
    std::cout << (lease ? "leading with token " + std::to_string(lease->token) : "waiting")
              << std::endl;
  }
}
