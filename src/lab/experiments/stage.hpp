// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/prng.hpp"
#include "lab/sim/world/world.hpp"
#include "protocol/gossip/config.hpp"

namespace rollcall::lab {

using namespace std::chrono_literals;

struct StageOptions {
  std::size_t members = 3;
  gossip::Config config{};
  std::uint64_t seed = 1;
  sim::LinkOptions link{};
};

/// What an experiment counts over all running members.
struct Totals {
  std::uint64_t datagrams = 0;
  std::uint64_t bytes = 0;
  std::uint64_t probes = 0;
  std::uint64_t probes_failed = 0;
};

/// One more host, named by its number and not started.
sim::HostId add_member(sim::World& world, gossip::Config config);

/// A formed cluster in a world of its own, for one configuration of an experiment.
///
/// Order:   same options and calls, same results.
/// Threads: none.
class Stage {
 public:
  explicit Stage(const StageOptions& options);

  [[nodiscard]] sim::World& world() { return world_; }
  [[nodiscard]] const sim::World& world() const { return world_; }
  [[nodiscard]] std::size_t size() const { return world_.host_count(); }
  /// For what the experiment itself draws; never mixed with the members' randomness.
  [[nodiscard]] Prng& prng() { return prng_; }
  [[nodiscard]] LifeId life(sim::HostId host) const { return world_.node(host).life().id; }
  [[nodiscard]] sim::HostId host_named(const std::string& name) const { return hosts_.at(name); }

  /// Runs for a random time around a duration, so that nothing keeps step with the members.
  void rest(Duration around);
  /// Different running hosts, drawn at random.
  [[nodiscard]] std::vector<sim::HostId> draw_hosts(std::size_t count);

  [[nodiscard]] Totals totals() const;

 private:
  sim::World world_;
  Prng prng_;
  std::unordered_map<std::string, sim::HostId> hosts_;  // looked up only, never iterated
};

/// Of each loss, in seconds: until the first verdict, and until every survivor knew.
struct LossTimes {
  std::vector<double> first;
  std::vector<double> all;
  /// Losses that some survivor did not know of in time.
  std::size_t missed = 0;
};

/// When the members said of certain lives that they were suspect, and that they were over.
class EndWatch {
 public:
  struct End {
    Instant since{};
    std::optional<Instant> suspected;
    std::optional<Instant> first;
    Instant last{};
    /// Observers that said it was over.
    std::size_t told = 0;
  };

  explicit EndWatch(sim::World& world);
  EndWatch(const EndWatch&) = delete;
  EndWatch& operator=(const EndWatch&) = delete;

  void expect(const LifeId& life, Instant since) { ends_[life] = {.since = since}; }
  [[nodiscard]] const End& end(const LifeId& life) const { return ends_.at(life); }
  void clear() { ends_.clear(); }
  /// Runs until every survivor knows of each of the lives, at the most for so long.
  void await(sim::World& world, const std::vector<LifeId>& lives, Duration limit,
             LossTimes& times) const;

 private:
  void on_event(const sim::Observation& observation);

  std::unordered_map<LifeId, End> ends_;  // looked up only, never iterated
};

/// Lives that somebody declared failed, and different suspicions.
class MistakeWatch {
 public:
  /// Where nobody dies, what is said of a life that its member has replaced counts too.
  enum class Lives : std::uint8_t { running, all };

  MistakeWatch(sim::World& world, Lives lives);

  [[nodiscard]] std::size_t failures() const { return failed_.size(); }
  [[nodiscard]] std::size_t suspicions() const { return suspected_.size(); }
  [[nodiscard]] bool was_suspected(const LifeId& life) const {
    const auto first = suspected_.lower_bound({life, 0});
    return first != suspected_.end() && first->first == life;
  }

 private:
  std::set<LifeId> failed_;
  std::set<std::pair<LifeId, std::uint32_t>> suspected_;
};

}  // namespace rollcall::lab
