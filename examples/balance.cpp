// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// balance SERVICE: spreads requests over the instances of a service, by their weights. It asks the
// local agent; see ROLLCALL_HTTP and ROLLCALL_TOKEN.
#include <iostream>
#include <string>

#include <rollcall/rollcall.hpp>

static int fail(const std::string& why) {
  std::cerr << why << "\n";
  return 1;
}

int main(int argc, char** argv) {
  if (argc != 2) return fail("usage: balance SERVICE");
  const auto client = rollcall::Client::create();
  if (!client) return fail(client.error().message);
  const auto servers = client->lookup(argv[1]);
  if (!servers) return fail(servers.error().message);

  for (int request = 0; request < 10; ++request) {
    const auto server = rollcall::owner_of(std::to_string(request), *servers);
    if (!server) return fail("nobody offers that service");
    std::cout << "request " << request << " goes to " << server->address << ":" << server->port
              << "\n";
  }
}
