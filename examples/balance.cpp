// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/// balance SERVICE SEED…: a client that spreads its requests over all who offer a service. It is a
/// member itself, so it knows in milliseconds who is gone, and asks nobody before a request.
#include <chrono>
#include <cstdio>
#include <random>
#include <string>
#include <thread>
#include <vector>

#include <rollcall/rollcall.hpp>

/// Where the next request goes; empty: nobody offers the service now.
static std::string next_server(const rollcall::Agent& agent, const std::string& service) {
  static std::minstd_rand random(std::random_device{}());
  const rollcall::MemberList members = agent.members();
  std::vector<std::string> servers;
  for (const rollcall::Member& member : members) {
    if (member.state != rollcall::MemberState::alive && !member.is_restarting) continue;
    for (const rollcall::Service& one : member.services) {
      if (one.name != service || one.health == rollcall::Health::critical) continue;
      const std::string host = member.address.substr(0, member.address.rfind(':'));
      servers.push_back((one.address.empty() ? host : one.address) + ":" +
                        std::to_string(one.port));
    }
  }
  if (servers.empty()) return {};
  return servers[std::uniform_int_distribution<std::size_t>(0, servers.size() - 1)(random)];
}

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv + 1, argv + argc);
  if (words.size() < 2) {
    std::fprintf(stderr, "usage: balance SERVICE SEED...\n");
    return 2;
  }
  rollcall::Options options;
  options.name = "client-" + std::to_string(std::random_device{}());
  options.bind = "0.0.0.0:0";
  auto agent = rollcall::Agent::create(options);
  if (!agent) {
    std::fprintf(stderr, "%s\n", agent.error().message.c_str());
    return 1;
  }
  const auto joined = agent->join({words.begin() + 1, words.end()});
  if (!joined) {
    std::fprintf(stderr, "%s\n", joined.error().message.c_str());
    return 1;
  }
  // Until then, an empty list means "not known yet".
  while (!agent->knows_services()) std::this_thread::sleep_for(std::chrono::milliseconds(10));
  for (int request = 0; request < 10; ++request) {
    std::printf("request %d goes to %s\n", request, next_server(*agent, words.front()).c_str());
  }
  (void)agent->leave();
  return 0;
}
