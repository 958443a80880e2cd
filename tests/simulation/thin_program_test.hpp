// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/samples.hpp"
#include "thin_client_test.hpp"

namespace rollcall::sim::agreement {

/// A program with a thin client. It always wants to work in some groups, and takes turns there. A
/// job that is told to stop works on for a while, as far as its lease allows.
class ThinProgram {
 public:
  struct Wish {
    std::string group;
    GroupMemberSpec terms = {};
  };
  struct Options {
    std::vector<Wish> wishes;
    Duration ttl{};
    std::uint64_t seed = 0;
    Duration turn_time_max{};
    Duration stopping_time_max{};
    /// That a job with a shard returns unasked, in one step.
    double return_chance = 0;
    ThinHold::Breach breach = {};
  };
  struct Work {
    std::size_t wish = 0;
    std::uint32_t shard = 0;
    std::uint64_t token = 0;
  };

  ThinProgram(LogScript& script, const ClientLink& link, Options options)
      : client(script, link, options.ttl, options.seed + 1),
        world_(script.world),
        options_(std::move(options)),
        prng_(options_.seed) {
    for (const Wish& wish : options_.wishes) turns_.push_back(begin(wish));
  }

  void step() {
    client.step();
    for (std::size_t wish = 0; wish < turns_.size(); ++wish) {
      Turn& turn = turns_[wish];
      if (turn.ends_at == never && !turn.hold->jobs().empty()) {
        turn.ends_at = world_.now() + prng_.between({}, options_.turn_time_max);
      }
      if (turn.ends_at <= world_.now()) turn.hold->leave();
      if (turn.hold->is_lost() && !std::exchange(turn.is_lost, true)) lost_at = world_.now();
      has_missed_grant = has_missed_grant || turn.hold->has_missed_grant();
      stop_jobs(turn, options_.wishes[wish].terms.shards > 0);
      if (turn.hold->is_finished()) turn = begin(options_.wishes[wish]);
    }
  }
  /// Also if it still waits, or is in the middle of its join.
  void give_up(std::size_t wish) { turns_[wish].hold->leave(); }

  /// What its jobs may do now, even if its client has not run for a while.
  [[nodiscard]] std::vector<Work> work() const {
    std::vector<Work> all;
    for (std::size_t wish = 0; wish < turns_.size(); ++wish) {
      if (!turns_[wish].hold->is_valid(world_.now())) continue;
      for (const auto& [shard, job] : turns_[wish].hold->jobs()) {
        all.push_back({wish, shard, job.token});
      }
    }
    return all;
  }

  ThinClient client;
  /// When it last lost a lease that it was working under.
  Instant lost_at{};
  bool has_missed_grant = false;

 private:
  struct Turn {
    ThinClient::Hold hold;
    Instant ends_at = never;
    bool is_lost = false;
    std::map<std::uint32_t, Instant> returns_at = {};
  };

  Turn begin(const Wish& wish) {
    GroupMemberSpec member = wish.terms;
    member.id = sample::client_id(prng_.next());
    member.ttl = options_.ttl;
    const auto hold = std::make_shared<ThinHold>(wish.group, std::move(member), options_.breach);
    client.add(hold);
    return {hold};
  }

  void stop_jobs(Turn& turn, bool has_shards) {
    for (const auto& [shard, job] : turn.hold->jobs()) {
      const bool stops = job.must_stop || (has_shards && prng_.chance(options_.return_chance));
      if (!stops || turn.returns_at.contains(shard)) continue;
      turn.returns_at[shard] = world_.now() + prng_.between({}, options_.stopping_time_max);
    }
    std::erase_if(turn.returns_at, [&](const auto& one) {
      if (one.second > world_.now()) return false;
      turn.hold->on_returned(one.first);
      return true;
    });
  }

  const WholeCluster& world_;
  Options options_;
  Prng prng_;
  std::vector<Turn> turns_;
};

}  // namespace rollcall::sim::agreement
