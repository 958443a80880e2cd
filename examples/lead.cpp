// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// A program of which several run, and one works: it works only while it leads a group.
//
//   rollcall_example_lead NAME DIRECTORY BIND SEED...
//   all="127.0.0.1:7420 127.0.0.1:7421 127.0.0.1:7422"
//   rollcall_example_lead a /var/tmp/a 127.0.0.1:7420 $all
//   rollcall_example_lead b /var/tmp/b 127.0.0.1:7421 $all
//   rollcall_example_lead c /var/tmp/c 127.0.0.1:7422 $all
//
// After the very first start, type "bootstrap" into one of them to found the cluster. Of three, any
// one may crash. End the input to leave: the next one takes over.
#include <atomic>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <string>
#include <thread>

#include <rollcall/rollcall.hpp>

using namespace std::chrono_literals;

int main(int argc, char** argv) {
  if (argc < 4) {
    std::cerr << "usage: " << argv[0] << " NAME DIRECTORY BIND [SEED...]\n";
    return 2;
  }

  rollcall::Options options;
  options.name = argv[1];
  options.data_dir = argv[2];
  options.bind = argv[3];
  options.seeds = {argv + 4, argv + argc};
  options.agreement.enabled = true;

  auto agent = rollcall::Agent::create(options);
  if (!agent) {
    std::cerr << "cannot start: " << agent.error().message << "\n";
    return 1;
  }

  {
    const rollcall::CandidateOptions place{.group = "workers", .id = options.name, .ttl = 3s};
    const auto candidate = rollcall::Candidate::create(*agent->groups(), place);
    if (!candidate) {
      std::cerr << "cannot stand for the leadership: " << candidate.error().message << "\n";
      return 1;
    }
    std::atomic<bool> is_ending = false;
    std::thread work([&] {
      for (std::uint64_t job = 1; !is_ending; std::this_thread::sleep_for(500ms)) {
        const auto leadership = candidate->leadership();
        if (!leadership) continue;
        std::cout << "does job " << job++ << " with token " << leadership->token << std::endl;
      }
    });
    for (std::string line; std::getline(std::cin, line);) {
      if (line != "bootstrap") continue;
      const auto founded = agent->bootstrap();
      if (!founded) std::cerr << "cannot found the cluster: " << founded.error().message << "\n";
    }
    is_ending = true;
    work.join();
  }  // the candidate leaves its group here, and the next one leads

  const auto left = agent->leave();
  if (!left) std::cerr << "cannot leave: " << left.error().message << "\n";
  return left ? 0 : 1;
}
