// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/agreement/life.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace rollcall::sim::agreement {

using namespace std::chrono_literals;

namespace {

constexpr Duration ready_max = 60s;
constexpr Duration gap_max = 5s;

WholeOptions world_of_life(std::uint64_t seed, Prng& prng) {
  WholeOptions options;
  options.seed = seed;
  options.members = 3 + prng.below(3);
  options.beginning = Beginning::each;
  options.voter_replace_after = 30s;
  options.drift_ppm_max = 200;
  return options;
}

ClientOptions clients_of_life(Prng& prng) {
  return {.seed = prng.next(),
          .clients = 4,
          .groups = 1,
          .think_min = 200ms,
          .think_max = 4s,
          .lease_min = 15s,
          .lease_max = 30s};
}

class OrdinaryLife {
 public:
  OrdinaryLife(std::uint64_t seed, Prng& prng)
      : prng_(prng),
        trial_(world_of_life(seed, prng), clients_of_life(prng), {.probe_interval = 20s}),
        world_(trial_.world()) {}

  LifeResult live(Duration lasts) {
    const Instant end = world_.now() + lasts;
    trial_.begin();
    trial_.operations().begin(3s);
    bool goes_on = is_soon_ready("the first start");
    while (goes_on && world_.now() < end) {
      const std::string event = befall();
      goes_on = is_soon_ready(event);
      world_.run_for(prng_.between(0s, 30s));
    }
    trial_.end();
    result_.trial = trial_.result();
    return std::move(result_);
  }

 private:
  std::string befall() {
    switch (prng_.below(6)) {
      case 5:
        lose_voters();
        return "the absence of all voters";
      case 0:
        restart(any(), draw_directory());
        return "a restart";
      case 1:
        update_all();
        return "an update";
      case 2:
        lose_one();
        return "a failure";
      case 3:
        pull_cable();
        return "a short cut";
      default:
        lose_power();
        return "a power cut";
    }
  }

  std::size_t any() { return prng_.below(world_.size()); }
  Directory draw_directory() { return prng_.chance(0.5) ? Directory::kept : Directory::lost; }

  [[nodiscard]] bool is_ready(std::size_t member) const {
    return world_.why_not_ready(member).empty() && !world_.log(member)->replica().log().is_nobody();
  }
  [[nodiscard]] bool are_ready() const {
    for (std::size_t member = 0; member < world_.size(); ++member) {
      if (!is_ready(member)) return false;
    }
    return true;
  }
  bool is_soon_ready(const std::string& event) {
    if (world_.run_until([this] { return are_ready(); }, ready_max)) return true;
    std::string why;
    for (std::size_t member = 0; member < world_.size(); ++member) {
      if (is_ready(member)) continue;
      why += "\n  " + world_.name(member) + ": ";
      why += world_.why_not_ready(member);
    }
    trial_.checkers().object("liveness", "a minute after " + event + " not all are ready" + why);
    return false;
  }

  /// Stopped by SIGTERM, or killed; the next comes when it is due.
  void restart(std::size_t member, Directory directory) {
    if (prng_.chance(0.5)) {
      world_.leave(member);
      static_cast<void>(world_.run_until([&] { return !world_.is_running(member); }, 10s));
    }
    world_.crash(member);
    world_.run_for(prng_.between(0s, 50s));
    world_.restart(member, directory);
    ++result_.restarts;
  }
  void update_all() {
    const Directory directory = draw_directory();
    for (std::size_t member = 0; member < world_.size(); ++member) {
      restart(member, directory);
      if (!is_soon_ready("the update of " + world_.name(member))) return;
    }
  }
  /// All were ready, so whoever else runs decides on: soon, whatever was restarted before.
  void lose_one() {
    const std::size_t lost = prng_.chance(0.7) ? world_.leader().value_or(any()) : any();
    const std::size_t other = (lost + 1 + prng_.below(world_.size() - 1)) % world_.size();
    world_.crash(lost);
    const Instant before = world_.now();
    const auto answered_at = std::make_shared<std::optional<Instant>>();
    registry::MemberSpec spec;
    spec.id = "writer";
    spec.address = "10.0.0.1:" + std::to_string(1 + ++writes_);
    world_.log(other)->join({.group = "writers", .member = spec}, gap_max,
                            [this, answered_at](const auto& result) {
                              if (result) *answered_at = world_.now();
                            });
    static_cast<void>(world_.run_until([&] { return answered_at->has_value(); }, gap_max));
    if (*answered_at) {
      result_.gaps.push_back(**answered_at - before);
    } else {
      trial_.checkers().object(
          "liveness", "no write is answered within 5 s of the loss of " + world_.name(lost));
    }
    world_.run_for(prng_.between(0s, 60s));
    world_.restart(lost, draw_directory());
  }
  /// One of them is back first, on a new disk, and meets only members without a vote.
  void lose_voters() {
    const std::vector<std::string> names = world_.log(0)->status().voters;
    if (names.size() != 3 || world_.size() == 3) return;
    for (const std::string& name : names) world_.crash(world_.find(name).value());
    world_.restart(world_.find(names.front()).value(), Directory::lost);
    world_.run_for(prng_.between(0s, 20s));
    world_.heal();
  }

  void pull_cable() {
    world_.partition({any()});
    world_.run_for(prng_.between(0s, 20s));
    world_.mend_network();
  }
  void lose_power() {
    for (std::size_t member = 0; member < world_.size(); ++member) world_.crash(member);
    for (std::size_t member = 0; member < world_.size(); ++member) {
      world_.run_for(prng_.between(0s, 20s));
      world_.start(member);
    }
  }

  Prng& prng_;
  Trial trial_;
  WholeCluster& world_;
  LifeResult result_;
  std::size_t writes_ = 0;
};

}  // namespace

LifeResult run_ordinary_life(std::uint64_t seed, Duration lasts) {
  Prng prng(hash_combine(seed, 11));
  return OrdinaryLife(seed, prng).live(lasts);
}

}  // namespace rollcall::sim::agreement
