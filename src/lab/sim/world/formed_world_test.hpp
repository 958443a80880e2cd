// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>

#include <gtest/gtest.h>

#include "base/sample_names_test.hpp"
#include "lab/sim/checkers/trouble.hpp"
#include "lab/sim/world/world.hpp"

namespace rollcall::sim {

/// Two lives of one name that no running member has.
inline constexpr Life first_life{1, {1, 1}};
inline constexpr Life second_life{2, {2, 2}};

/// A formed cluster of n0, n1, …, and what its members say, true or not.
class FormedWorldTest : public testing::Test {
 protected:
  explicit FormedWorldTest(std::size_t members = 6) { start(members); }

  void start(std::size_t members) {
    for (std::size_t i = 0; i < members; ++i) add(host_named("n" + std::to_string(i)));
    world_.start_formed();
    run_for(Duration(0));
  }

  HostId add(const std::string& name) {
    gossip::Config config;
    config.name = name;
    return world_.add_host(config);
  }
  /// Runs, with a look at the troubles as often as they need it.
  void run_for(Duration time) {
    run_for(time, [] {});
  }
  template <class Look>
  void run_for(Duration time, Look look) {
    const Instant end = world_.now() + time;
    do {
      world_.run_until(std::min(end, world_.now() + TroubleLog::look_interval));
      troubles_.look();
      look();
    } while (world_.now() < end);
  }

  [[nodiscard]] Life life(HostId host) const { return world_.node(host).life(); }
  /// Gives the checker an event as if the observer had told it just now.
  template <class Checker>
  // NOLINTNEXTLINE(readability-function-size): the parameters are the fields of the event
  void say(Checker& checker, HostId observer, gossip::EventKind kind, HostId about,
           const Life& life, const std::string& by = {}) {
    const gossip::Publish event{.kind = kind,
                                .name = world_.name(about),
                                .life = life,
                                .incarnation = 0,
                                .address = {},
                                .by = by,
                                .message = {}};
    checker.on_event({world_.now(), {observer, world_.run(observer)}, ++index_, event});
  }

  static constexpr HostId n0{0};
  static constexpr HostId n1{1};
  static constexpr HostId n2{2};
  static constexpr HostId n3{3};

  World world_{WorldOptions{}};
  TroubleLog troubles_{world_};

 private:
  std::uint64_t index_ = 0;
};

}  // namespace rollcall::sim
