// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/// crowd SEED MEMBERS SERVICES: many members in one process, each with so many services, until
/// standard input ends. For measuring an agent among them.
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "base/samples.hpp"
#include "rollcall/rollcall.hpp"

namespace {

std::vector<rollcall::Service> services_of(int member, int count) {
  std::vector<rollcall::Service> services;
  for (int i = 0; i < count; ++i) {
    services.push_back({.name = "service" + std::to_string(i),
                        .port = static_cast<std::uint16_t>(8000 + i),
                        .tags = {"zone" + std::to_string(member % 3)},
                        .meta = {{"version", "1.2.3"}}});
  }
  return services;
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv + 1, argv + argc);
  if (words.size() != 3) return 2;
  const int count = std::atoi(words[1].c_str());
  const auto loop = std::make_shared<rollcall::Loop>();
  std::vector<rollcall::Agent> members;
  for (int i = 0; i < count; ++i) {
    rollcall::Options options;
    options.name = rollcall::sample::host_name(static_cast<std::size_t>(i));
    options.bind = "127.0.0.1:0";
    options.seeds = {words[0]};
    options.services = services_of(i, std::atoi(words[2].c_str()));
    options.loop = loop;
    auto member = rollcall::Agent::create(options);
    if (!member) {
      std::fprintf(stderr, "%s\n", member.error().message.c_str());
      return 1;
    }
    members.push_back(std::move(*member));
    // So many at once would be a figure of its own.
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  while (std::getchar() != EOF) {
  }
  return 0;
}
