// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <ostream>
#include <set>

#include "lab/sim/agreement/drawn_world.hpp"
#include "lab/sim/agreement/trial.hpp"
#include "lab/sim/message_text.hpp"

/// Worlds and faults that the seed alone knows.
namespace rollcall::sim::agreement {

using namespace std::chrono_literals;

namespace {

ClientOptions draw_clients(const WholeOptions& world, Prng& prng) {
  ClientOptions options;
  options.seed = prng.next();
  options.clients = 4 + prng.below(6);
  options.groups = 1 + prng.below(2);
  // A lease must outlast a few renewals.
  options.lease_min += 20 * world.distance;
  options.lease_max += 20 * world.distance;
  return options;
}

/// What befalls members, one after the other.
class Faults {
 public:
  Faults(WholeCluster& world, Prng& prng, Duration delay_max)
      : world_(world),
        prng_(prng),
        delay_max_(delay_max) {}

  void befall() {
    const std::size_t member = prng_.below(world_.size());
    switch (prng_.below(9)) {
      case 0:
        return crash(member, prng_.chance(0.3) ? Death::host : Death::process);
      case 8:
        return fail_power();
      case 1:
      case 2:
        return befall_process(member);
      case 3:
        return befall_net(member);
      case 4:
        return befall_disk(member);
      case 5:
        return accuse(member);
      case 6:
        return strike_leader();
      default:
        return recover(member);
    }
  }

 private:
  /// No fault destroys most votes, because only an operator could recover from that.
  void crash(std::size_t member, Death death = Death::process) {
    if (world_.may_end(member)) world_.crash(member, death);
  }

  void befall_process(std::size_t member) {
    if (!world_.is_running(member)) return world_.restart(member, draw_directory(member));
    if (!world_.may_end(member)) return pause_for_a_while(member);
    switch (prng_.below(4)) {
      case 0:
        return world_.leave(member);
      case 1:
        return world_.restart(member);
      case 2:
        return world_.resume(member);
      default:
        return world_.pause(member);
    }
  }
  /// A founder that remembers no log would begin another one.
  Directory draw_directory(std::size_t member) {
    if (world_.disk(member) == nullptr) return Directory::kept;
    if (!prng_.chance(0.3) || !world_.may_lose_log(member)) return Directory::kept;
    const Machine& machine = world_.machine(member);
    if (prng_.chance(0.5) && !machine.directory.log.is_nobody()) return Directory::log_lost;
    return machine.options.begins_alone ? Directory::kept : Directory::lost;
  }

  void befall_net(std::size_t member) {
    std::set<std::size_t> side = {member};
    switch (prng_.below(7)) {
      case 6:
        return world_.silence_streams();
      case 4:
        return world_.block_udp(member);
      case 5:
        return world_.reject_udp(member);
      case 0:
        side.insert(prng_.below(world_.size()));
        return world_.partition(side);
      case 1:
        return world_.cut(member, prng_.below(world_.size()));
      case 2:
        return world_.mend_network();
      default:
        const Duration delay_max = prng_.between(200us, delay_max_);
        return world_.degrade_network(delay_max, prng_.chance(0.5) ? 0.0 : 0.02 * prng_.unit());
    }
  }
  void befall_disk(std::size_t member) {
    VirtualDisk* const disk = world_.disk(member);
    if (disk == nullptr) return;
    switch (prng_.below(5)) {
      case 4:
        return disk->set_hanging(true);
      case 0:
        return disk->set_full(true);
      case 1:
        return disk->set_failing(0.3 * prng_.unit());
      case 2:
        return world_.set_disk_delay(prng_.between(100us, 60ms));
      default:
        return disk->mend();
    }
  }
  /// One observer, or two, are wrong about a member for a while.
  void accuse(std::size_t member) {
    for (std::size_t i = 1 + prng_.below(2); i > 0; --i) {
      // One after the other: what a call draws for its arguments has an order of the compiler's.
      const std::size_t observer = prng_.below(world_.size());
      world_.accuse(observer, member, world_.now() + prng_.between(200ms, 3s));
    }
  }
  /// Long enough for the others to go on without it, and for clients to wait for it.
  void pause_for_a_while(std::size_t member) {
    world_.pause(member);
    world_.after(prng_.between(500ms, 4s), [this, member] { world_.resume(member); });
  }
  /// All at once, so that only what is on disks is left.
  void fail_power() {
    if (prng_.chance(0.5)) return;
    for (std::size_t member = 0; member < world_.size(); ++member) {
      crash(member, Death::host);
    }
    for (std::size_t member = 0; member < world_.size(); ++member) {
      if (!world_.is_running(member) && prng_.chance(0.7)) world_.start(member);
    }
  }
  void strike_leader() {
    const auto leader = world_.leader();
    if (!leader) return;
    switch (prng_.below(4)) {
      case 0:
        return crash(*leader);
      case 1:
        return pause_for_a_while(*leader);
      case 2:
        return world_.partition({*leader});
      default:
        if (world_.disk(*leader) != nullptr) world_.disk(*leader)->set_full(true);
    }
  }
  /// Else soon nothing would be left to go wrong.
  void recover(std::size_t member) {
    world_.mend_network();
    for (std::size_t one = 0; one < world_.size(); ++one) {
      if (!world_.is_running(one) && (one == member || prng_.chance(0.7))) world_.start(one);
      if (prng_.chance(0.7)) world_.resume(one);
      if (world_.disk(one) != nullptr && prng_.chance(0.7)) world_.disk(one)->mend();
    }
  }

  WholeCluster& world_;
  Prng& prng_;
  Duration delay_max_;
};

void transcribe(Trial& trial, std::ostream& transcript) {
  transcript << moment_text(trial.world().now()) << "  the logs:" << trial.text() << '\n';
  trial.world().after(500ms, [&trial, &transcript] { transcribe(trial, transcript); });
}

}  // namespace

TrialResult run_drawn_trial(std::uint64_t seed, std::ostream* transcript) {
  constexpr Duration faults_last = 15s;
  Prng prng(hash_combine(seed, 7));
  WholeOptions options = draw_world(seed);
  options.transcript = transcript;
  Trial trial(options, draw_clients(options, prng));
  if (transcript != nullptr) transcribe(trial, *transcript);
  trial.begin();
  if (options.beginning == Beginning::requested) trial.operations().found(0);
  trial.world().run_for(trial.world().machine(0).options.begin_silence);
  trial.operations().begin(150ms);
  trial.world().run_for(prng.between(200ms, 3s));
  Faults faults(trial.world(), prng, std::min<Duration>(60ms, delay_tolerated(options.config)));
  // Quick faults find races. Only slow ones last long enough to test a bound.
  const Duration gap_max = prng.chance(0.7) ? 500ms : 5s;
  const Instant until = trial.world().now() + faults_last;
  while (trial.world().now() < until) {
    trial.promises().note_faults();
    faults.befall();
    trial.promises().note_faults();
    trial.world().run_for(prng.between(20ms, gap_max));
  }
  trial.end();
  TrialResult result = trial.result();
  result.setup = world_text(options) + (result.counts.has_batched ? ", batches" : "");
  return result;
}

}  // namespace rollcall::sim::agreement
