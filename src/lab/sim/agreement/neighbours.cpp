// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/cluster_id.hpp"
#include "base/prng.hpp"
#include "lab/sim/agreement/life.hpp"
#include "lab/sim/agreement/whole_cluster.hpp"

/// Several clusters on one network.
namespace rollcall::sim::agreement {

using namespace std::chrono_literals;

namespace {

/// Objects when a member changes its cluster or lists a stranger, and when a write is missing.
class ApartChecker final : public Observer {
 public:
  void on_broken(Run, const std::string& what) override { object(what); }
  void on_acknowledged(const LifeId& cluster, std::string id) {
    writes_[cluster].push_back(std::move(id));
  }
  /// An operator has recovered it.
  void allow_change(std::size_t member) { clusters_.erase(member); }

  void look_at(const WholeCluster& world) {
    for (std::size_t member = 0; member < world.size(); ++member) {
      if (world.log(member) == nullptr) continue;
      const LifeId now = world.log(member)->replica().log();
      if (now.is_nobody()) continue;
      const LifeId before = std::exchange(clusters_[member], now);
      const bool may_follow = world.machine(member).options.never_votes && succeeds(now, before);
      if (!before.is_nobody() && before != now && !may_follow) {
        object(world.name(member) + " has changed its cluster");
      }
      look_at_list(world, member);
    }
  }

  /// At the member that leads each log, once it has applied all.
  void look_for_writes(const WholeCluster& world) {
    for (const auto& [cluster, ids] : writes_) {
      const LogProcess* const leader = leader_of(world, cluster);
      if (leader == nullptr) return object("the cluster " + to_text(cluster) + " has no leader");
      const registry::Group* const group = leader->registry().find("kept");
      for (const std::string& id : ids) {
        if (group == nullptr || group->find(id) == nullptr) object("a write is lost: " + id);
      }
    }
  }

  void object(const std::string& what) {
    if (objection_.empty()) objection_ = what;
  }
  [[nodiscard]] const std::string& objection() const { return objection_; }

 private:
  static const LogProcess* leader_of(const WholeCluster& world, const LifeId& cluster) {
    for (std::size_t member = 0; member < world.size(); ++member) {
      const LogProcess* const log = world.log(member);
      if (log != nullptr && log->replica().log() == cluster && log->leadership().is_leading) {
        return log;
      }
    }
    return nullptr;
  }

  void look_at_list(const WholeCluster& world, std::size_t member) {
    const gossip::MemberTable& listed = world.local(member).node().members();
    for (std::size_t other = 0; other < world.size(); ++other) {
      if (!world.is_running(other)) continue;
      const auto slot = listed.find(world.life(other).id);
      if (slot && gossip::is_live(listed.at(*slot).state) &&
          world.local(member).cluster().contradicts(world.local(other).cluster())) {
        object(world.name(member) + " lists " + world.name(other) + " of another cluster");
      }
    }
  }

  std::map<std::size_t, LifeId> clusters_;
  std::map<LifeId, std::vector<std::string>> writes_;
  std::string objection_;
};

/// 0 to 2 vote in the first cluster, and 3 does not; 4 to 6 are the second cluster.
class Neighbours {
 public:
  explicit Neighbours(std::uint64_t seed)
      : prng_(hash_combine(seed, 13)),
        world_({.seed = seed, .members = 0, .voter_replace_after = 30s}, checker_) {}

  std::string run() {
    if (!found_both()) return "the clusters were not founded";
    for (int slips = 0; slips < 8 && checker_.objection().empty(); ++slips) {
      slip();
      for (int writes = 0; writes < 4; ++writes) write(pick());
      pass(prng_.between(1s, 12s));
    }
    world_.mend_network();
    pass(20s);
    checker_.look_for_writes(world_);
    return checker_.objection();
  }

 private:
  static constexpr std::size_t second = 4;

  bool found_both() {
    const MachineOptions plain{.begin_silence = 3s, .is_lasting = true, .has_seeds = false};
    for (std::size_t member = 0; member < 7; ++member) {
      MachineOptions options = plain;
      options.never_votes = member == 3;
      options.bootstrap_expect = member == 3 ? 0 : 3;
      options.seeds =
          member < second ? std::vector<std::size_t>{0, 1, 2} : std::vector<std::size_t>{4, 5, 6};
      if (member >= second && prng_.chance(0.4)) options.name = world_.name(member - second);
      world_.add(options);
    }
    for (std::size_t member = 0; member < world_.size(); ++member) world_.start(member);
    pass(10s);
    // A cluster that only has services must stay apart too.
    return write(0) && (prng_.chance(0.5) || write(second));
  }

  void slip() {
    switch (prng_.below(7)) {
      case 0:
        return join_wrong_address();
      case 1:
        return swap_addresses();
      case 2:
        return add_machine_with_wrong_seed();
      case 3:
        return restore_copy();
      case 4:
        return recover_behind_cut();
      case 5:
        return stop_for_a_while();
      default:
        world_.partition({pick()});
        pass(prng_.between(1s, 15s));
        return world_.mend_network();
    }
  }

  void join_wrong_address() {
    const HostPort seed = world_.world().seed_of(WholeCluster::host(pick()));
    world_.command(pick(), gossip::JoinCommand{{seed}});
  }

  void swap_addresses() {
    const std::size_t one = prng_.below(second);
    const std::size_t other = second + prng_.below(3);
    World& hosts = world_.world();
    const Address first = hosts.address(WholeCluster::host(one));
    const Address last = hosts.address(WholeCluster::host(other));
    for (const std::size_t member : {one, other}) world_.crash(member);
    hosts.move(WholeCluster::host(one), Address::v4(10, 9, 9, 9, 7420));
    hosts.move(WholeCluster::host(other), first);
    hosts.move(WholeCluster::host(one), last);
    world_.start(other);
    pass(prng_.between(0s, 10s));
    world_.start(one);
  }

  void add_machine_with_wrong_seed() {
    pass(3s);
    const std::size_t member =
        world_.add({.has_seeds = false, .seeds = {prng_.below(3), second, second + 1}});
    world_.start(member);
    pass(5s);
    if (!world_.local(member).cluster().is_empty()) {
      checker_.object("a new machine with seeds in two clusters has joined one");
    }
    world_.crash(member);
  }

  /// The copy has the name and the seeds of a member, and at first cannot reach them.
  void restore_copy() {
    const std::size_t original = prng_.below(3);
    MachineOptions options = world_.machine(original).options;
    options.name = world_.name(original);
    const std::size_t copy = world_.add(options);
    world_.partition({copy});
    world_.recover(copy, *world_.disk(original));
    pass(3s);
    write(copy);
    world_.mend_network();
  }

  void recover_behind_cut() {
    if (std::exchange(has_recovered_, true)) return;
    const std::size_t member = prng_.below(3);
    world_.partition({member});
    world_.crash(member);
    checker_.allow_change(member);
    world_.recover(member, *world_.disk(member));
    pass(3s);
    write(member);
    world_.mend_network();
  }

  void stop_for_a_while() {
    const std::size_t member = pick();
    world_.crash(member, prng_.chance(0.5) ? Death::host : Death::process);
    pass(prng_.between(0s, 15s));
    world_.start(member);
  }

  std::size_t pick() {
    std::size_t member = 0;
    do {
      member = prng_.below(world_.size());
    } while (world_.log(member) == nullptr);
    return member;
  }

  void pass(Duration time) {
    const Instant end = world_.now() + time;
    while (world_.now() < end) {
      world_.run_for(100ms);
      checker_.look_at(world_);
    }
  }

  bool write(std::size_t member) {
    const auto is_done = std::make_shared<bool>(false);
    const LifeId cluster = world_.log(member)->replica().log();
    registry::MemberSpec spec;
    spec.id = "client-" + std::to_string(++clients_);
    spec.address = "10.0.0.1:1";
    world_.log(member)->join({.group = "kept", .member = spec}, 1s,
                             [is_done](const auto& result) { *is_done = result.has_value(); });
    if (!world_.run_until([&] { return *is_done; }, 1s)) return false;
    if (!cluster.is_nobody()) checker_.on_acknowledged(cluster, spec.id);
    return true;
  }

  ApartChecker checker_;
  Prng prng_;
  WholeCluster world_;
  std::size_t clients_ = 0;
  bool has_recovered_ = false;
};

}  // namespace

std::string run_neighbours(std::uint64_t seed) {
  return Neighbours(seed).run();
}

}  // namespace rollcall::sim::agreement
