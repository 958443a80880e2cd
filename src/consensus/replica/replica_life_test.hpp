// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "consensus/replica/replica_world_test.hpp"

namespace rollcall::consensus {

/// Ordinary life: machines that all have the same line are started, restarted, updated and given
/// new disks, one after the other, each when the one before says that it is ready. In between
/// machines fail, and networks part. ReplicaLedger objects to a second log where none may be, and
/// to whatever is lost.
class OrdinaryLife {
 public:
  explicit OrdinaryLife(std::uint64_t seed) : world_(seed) {}

  void live(int days) {
    ASSERT_NO_FATAL_FAILURE(begin(0.3));
    for (int day = 0; day < days; ++day) {
      for (int i = 0; i < 3; ++i) ASSERT_TRUE(world_.commit_from(any())) << world_.text();
      std::string what;
      ASSERT_NO_FATAL_FAILURE(befall(what)) << what;
      ASSERT_NO_FATAL_FAILURE(expect_ready(what + " on day " + std::to_string(day)));
    }
  }
  /// A founder comes back without its disk and reaches nobody for a while. That is the one case in
  /// which a second log begins; when the others are reached again, it must end.
  void live_through_two_logs() {
    world_.allow_many_logs();
    meets_logs_ = true;
    ASSERT_NO_FATAL_FAILURE(begin(0));
    for (int i = 0; i < 5; ++i) ASSERT_TRUE(world_.commit_from(any())) << world_.text();
    const LogId old = world_.host(world_.leader()).replica->log();
    const std::string founder = any();
    world_.crash(founder);
    world_.lose_disk(founder);
    world_.host(founder).met.clear();
    world_.partition({founder});
    world_.start(founder);
    const std::size_t writes = 1 + world_.prng().below(20);
    for (std::size_t i = 0; i < writes; ++i) {
      ASSERT_TRUE(world_.commit_from(founder)) << world_.text();
    }
    const Lines own = world_.host(founder).lines;
    ASSERT_NE(world_.host(founder).replica->log(), old);
    world_.run_for(world_.prng().between(0ms, 20s));
    world_.heal();
    ASSERT_TRUE(world_.run_until([&] { return has_left_log(founder); }, 10s)) << world_.text();
    ASSERT_NO_FATAL_FAILURE(expect_ready("two replicated logs met"));
    ASSERT_EQ(world_.host(founder).replica->log(), old) << world_.text();
    const auto& given_up = world_.host(founder).given_up;
    ASSERT_EQ(given_up.size(), 1U);
    ASSERT_EQ(given_up.front().second, own) << "what was agreed in it was not kept";
    for (int i = 0; i < 3; ++i) ASSERT_TRUE(world_.commit_from(any())) << world_.text();
  }
  /// An update goes on to the next voter when the member before says that it is ready. Another
  /// voter has failed, so that must wait until it is replaced.
  void update_beside_a_failed_voter() {
    ASSERT_NO_FATAL_FAILURE(begin(0, 4));
    const auto voters = world_.voters();
    const std::string spare =
        *std::ranges::find_if(names_, [&](const auto& name) { return !voters.contains(name); });
    world_.crash(*voters.begin());
    world_.run_for(5s);
    world_.crash(spare);
    world_.start(spare);
    ASSERT_TRUE(world_.run_until([&] { return is_ready(spare); }, 120s)) << world_.text();
    world_.crash(*voters.rbegin());
    ASSERT_TRUE(world_.commit_from(spare)) << "the update ended the majority\n" << world_.text();
  }

 private:
  void befall(std::string& what) {
    switch (world_.prng().below(4)) {
      case 0:
        what = "a restart";
        return restart(any(), world_.prng().chance(0.5));
      case 1:
        what = "an update";
        return update_all();
      case 2:
        what = "a failure";
        return lose_one();
      default:
        what = "a power cut";
        return lose_power();
    }
  }

  /// All have the same line, and start within a few seconds of one another.
  void begin(double waits_for_others, std::size_t members_min = 3) {
    const std::size_t members = members_min + world_.prng().below(3);
    const bool together = world_.prng().chance(waits_for_others);
    for (std::size_t i = 0; i < members; ++i) {
      names_.push_back(host_lettered(i));
      world_.add(names_.back(), {.introducer = !together,
                                 .expect = static_cast<std::uint16_t>(together ? 3 : 0),
                                 .silence = 3s});
      if (world_.prng().chance(0.5)) world_.run_for(world_.prng().between(0ms, 6s));
    }
    expect_ready("the first start");
  }
  std::string any() { return names_[world_.prng().below(names_.size())]; }

  bool has_left_log(const std::string& name) { return !world_.host(name).given_up.empty(); }
  bool has_anybody_left_a_log() {
    return std::ranges::any_of(names_, [this](const auto& name) { return has_left_log(name); });
  }
  bool is_ready(const std::string& name) {
    const auto& replica = world_.host(name).replica;
    return replica && !replica->log().is_nobody() && replica->status(world_.now()).unready.empty();
  }
  void expect_ready(const std::string& after) {
    const bool ready = world_.run_until(
        [this] {
          return std::ranges::all_of(names_, [this](const auto& name) { return is_ready(name); });
        },
        60s);
    ASSERT_TRUE(meets_logs_ || !has_anybody_left_a_log()) << "a second log was begun";
    ASSERT_TRUE(ready) << after << "\n" << world_.text();
    ASSERT_EQ(world_.voters().size(), 3U) << after << "\n" << world_.text();
    std::set<LogId> logs;
    for (const auto& name : names_) logs.insert(world_.host(name).replica->log());
    ASSERT_EQ(logs.size(), 1U) << after << "\n" << world_.text();
  }

  void stop(const std::string& name) {
    if (world_.prng().chance(0.5)) {
      world_.leave(name, 1s);
    } else {
      world_.crash(name);
    }
  }
  /// With its disk, or, as a container that has none, without.
  void restart(const std::string& name, bool keeps_disk) {
    stop(name);
    if (!keeps_disk) world_.lose_disk(name);
    world_.run_for(world_.prng().between(0ms, 50s));
    world_.start(name);
  }
  void update_all() {
    const bool keeps_disks = world_.prng().chance(0.5);
    for (const std::string& name : names_) {
      restart(name, keeps_disks);
      ASSERT_TRUE(world_.run_until([&] { return is_ready(name); }, 60s)) << world_.text();
    }
  }
  /// All were ready, so whoever else runs decides on: soon, whatever was restarted before.
  void lose_one() {
    const std::string lost = world_.prng().chance(0.7) ? world_.leader() : any();
    world_.crash(lost);
    const std::string other = names_[lost == names_.front() ? 1 : 0];
    const Instant before = world_.now();
    ASSERT_TRUE(world_.commit_from(other)) << lost << " failed\n" << world_.text();
    ASSERT_LE(world_.now() - before, 5s);
    world_.run_for(world_.prng().between(0ms, 60s));
    ASSERT_TRUE(world_.commit_from(other)) << world_.text();
    world_.start(lost);
  }
  /// Everybody is back within a minute, with their disks.
  void lose_power() {
    for (const std::string& name : names_) world_.crash(name);
    for (const std::string& name : names_) {
      world_.run_for(world_.prng().between(0ms, 20s));
      world_.start(name);
    }
  }

  ReplicaWorld world_;
  std::vector<std::string> names_;
  bool meets_logs_ = false;
};

}  // namespace rollcall::consensus
