// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/agreement/hard_life.hpp"

#include <algorithm>
#include <memory>
#include <set>

namespace rollcall::sim::agreement {

using namespace std::chrono_literals;

namespace {

class HardLife {
 public:
  explicit HardLife(std::uint64_t seed)
      : prng_(hash_combine(seed, 17)),
        trial_({.seed = seed,
                .members = 3 + prng_.below(5),
                .beginning = Beginning::each,
                .voter_replace_after = 30s,
                .drift_ppm_max = 200,
                .waits_for_seeds = true},
               {.seed = seed,
                .clients = 3,
                .groups = 1,
                .think_min = 200ms,
                .think_max = 8s,
                .lease_min = 15s,
                .lease_max = 30s},
               {.probe_interval = 20s}),
        world_(trial_.world()) {}

  HardLifeResult live(Duration lasts) {
    const Instant end = world_.now() + lasts;
    trial_.begin();
    while (recovers() && world_.now() < end) {
      befall();
      trial_.promises().note_faults();
      world_.run_for(prng_.between(0s, 50s));
      world_.heal();
    }
    trial_.end();
    result_.trial = trial_.result();
    return std::move(result_);
  }

 private:
  using Members = std::set<std::size_t>;

  void befall() {
    const std::size_t leader = world_.leader().value();
    const std::vector<std::string> voters = world_.log(leader)->status().voters;
    const std::size_t voter = world_.find(voters[prng_.below(voters.size())]).value();
    const std::size_t any = prng_.below(world_.size());
    const std::string whose = voter == leader ? " at the leader" : " at a voter";
    switch (prng_.below(world_.size() == 7 ? 8 : 6)) {
      case 0:
        world_.disk(voter)->set_hanging(true);
        return expect_unready("hanging disk" + whose, voter);
      case 1:
        world_.disk(voter)->set_full(true);
        return expect_unready("full disk" + whose, voter);
      case 2:
        world_.partition({voter});
        return expect_unready("no network" + whose, voter);
      case 3:
        world_.partition({voter});
        world_.restart(voter, Directory::lost);
        return expect_unready("new disk and late network" + whose, voter);
      case 4:
        world_.cut(any, leader);
        world_.cut(leader, any);
        return expect_writes("one cut path", {});
      case 5:
        world_.set_disk_delay(500ms);
        return expect_writes("slow disks", {});
      default:
        return stop_three(voter);
    }
  }

  void stop_three(std::size_t voter) {
    Members stopped{voter};
    while (stopped.size() < 3) stopped.insert(prng_.below(world_.size()));
    for (const std::size_t member : stopped) world_.leave(member);
    world_.run_for(prng_.between(0s, 1s));
    expect_writes("SIGTERM to three of seven", stopped);
  }

  void expect_unready(const std::string& fault, std::size_t faulty) {
    const Instant due = world_.now() + 5s;
    expect_writes(fault, {faulty});
    if (world_.now() < due) world_.run_for(due - world_.now());
    if (world_.why_not_ready(faulty).empty()) object(world_.name(faulty) + " is still ready");
  }

  void expect_writes(const std::string& fault, const Members& faulty) {
    fault_ = fault;
    const Instant began = world_.now();
    const auto open = std::make_shared<Members>();
    for (std::size_t member = 0; member < world_.size(); ++member) {
      if (faulty.contains(member)) continue;
      open->insert(member);
      registry::MemberSpec spec;
      spec.id = "writer";
      spec.address = "10.0.0.1:" + std::to_string(1 + ++writes_ % 60'000);
      world_.log(member)->join({.group = "writers", .member = spec},
                               trial_.checkers().bounds().commit,
                               [open, member](const auto& result) {
                                 if (result) open->erase(member);
                               });
    }
    if (!world_.run_until([&] { return open->empty(); }, trial_.checkers().bounds().commit)) {
      object(world_.name(*open->begin()) + " cannot write");
    }
    Duration& longest = result_.longest_gaps[fault];
    longest = std::max(longest, world_.now() - began);
  }

  [[nodiscard]] std::string why_not_whole() const {
    if (!world_.leader()) return "nobody leads";
    for (std::size_t member = 0; member < world_.size(); ++member) {
      std::string why = world_.why_not_ready(member);
      if (why.empty()) why = to_text(world_.log(member)->status().voters_lack);
      if (!why.empty()) return world_.name(member) + ": " + why;
    }
    return {};
  }

  /// It must last: members that were cut off come back as new lives.
  bool recovers() {
    for (int second = 0, whole_for = 0; second < 60; ++second) {
      world_.run_for(1s);
      whole_for = why_not_whole().empty() ? whole_for + 1 : 0;
      if (whole_for == 5) return true;
    }
    object("a minute after its end, " + why_not_whole());
    return false;
  }

  void object(const std::string& what) {
    trial_.checkers().object("liveness", fault_ + ": " + what);
  }

  Prng prng_;
  Trial trial_;
  WholeCluster& world_;
  HardLifeResult result_;
  std::string fault_ = "the first start";
  std::size_t writes_ = 0;
};

}  // namespace

HardLifeResult run_hard_life(std::uint64_t seed, Duration lasts) {
  return HardLife(seed).live(lasts);
}

}  // namespace rollcall::sim::agreement
