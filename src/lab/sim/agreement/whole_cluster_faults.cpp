// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "lab/sim/agreement/whole_cluster.hpp"
#include "protocol/consensus/replica/log_id.hpp"

/// What happens to whole members from outside.
namespace rollcall::sim::agreement {

// --- Processes ---------------------------------------------------------------------------------

void WholeCluster::start(std::size_t member) {
  if (!world_.is_powered(host(member))) world_.power_on(host(member));
  std::vector<HostPort> seeds;
  for (const HostId other : world_.hosts()) {
    if (other != host(member) && machine(member).options.has_seeds) {
      seeds.push_back(world_.seed_of(other));
    }
  }
  for (const std::size_t seed : machine(member).options.seeds) {
    seeds.push_back(world_.seed_of(host(seed)));
  }
  world_.start(host(member), std::move(seeds));
  start_log(member);
  observers_.tell(&Observer::on_member_start, member);
}

void WholeCluster::crash(std::size_t member, Death death) {
  if (!is_running(member)) return;
  Machine& own = machines_[member];
  end_log(member);
  const bool is_written = own.directory.raft_db.is_sound() && prng_.chance(0.5);
  if (own.process->writing && is_written) store(member, *own.process->writing);
  own.process.reset();
  death == Death::host ? world_.power_off(host(member)) : world_.crash(host(member));
  links_.on_end(host(member));
  verdicts_.on_end(member, now());
  if (!own.options.has_directory) replace_directory(member);
}

void WholeCluster::replace_directory(std::size_t member) {
  Machine& own = machines_[member];
  replace_raft_db(member);
  own.directory = DataDirectory(own.directory.raft_db.voter());
  ++own.directories;
}

void WholeCluster::restart(std::size_t member, Directory directory) {
  crash(member);
  if (directory == Directory::lost) replace_directory(member);
  if (directory == Directory::log_lost) {
    replace_raft_db(member);
    machines_[member].directory.ended.clear();
  }
  start(member);
}

void WholeCluster::restart(std::size_t member, const DataDirectory& copy) {
  crash(member);
  machines_[member].directory = copy;
  has_set_a_disk_back_ = true;
  machines_[member].directory.raft_db.crash(prng_);  // writes that were in progress then
  start(member);
}

void WholeCluster::restart(std::size_t member, Defect defect) {
  machines_[member].defect = defect;
  restart(member);
}

void WholeCluster::recover(std::size_t member, VirtualDisk disk) {
  crash(member);
  disk.crash(prng_);
  const consensus::ReplicaStored stored = disk.stored();
  const raft::Index last = stored.raft.entries.empty() ? stored.raft.snapshot.value().last.index
                                                       : stored.raft.entries.back().index;
  const raft::Term term = raft::next(stored.raft.hard.term);
  const raft::Membership alone{.voters = {disk.voter()},
                               .learners = {},
                               .seats = 1,
                               .names = {{disk.voter(), name(member)}}};
  disk.put(raft::Store{.id = {},
                       .hard = {.term = term, .voted_for = disk.voter()},
                       .install = std::nullopt,
                       .keep_from = {},
                       .from = raft::next(last),
                       .entries = {{.index = raft::next(last),
                                    .term = term,
                                    .kind = raft::EntryKind::membership,
                                    .payload = raft::encode(alone)}}});
  const auto seconds = world_.wall_clock(host(member)).time_since_epoch() / 1s;
  disk.put(consensus::KeepLog{
      consensus::next_log_id(stored.log, disk.voter(), static_cast<std::uint64_t>(seconds))});
  while (!disk.is_idle()) ROLLCALL_CHECK(disk.end_write(prng_).is_stored);
  machines_[member].directory.log = disk.log();
  machines_[member].directory.raft_db = std::move(disk);
  start(member);
}

void WholeCluster::leave(std::size_t member, consensus::Departure departure) {
  if (log(member) == nullptr || std::exchange(machines_[member].process->is_leaving, true)) return;
  log(member)->prepare_to_leave(departure);
  finish_leaving(member, now() + consensus::Timing::hand_over_time);
}

void WholeCluster::finish_leaving(std::size_t member, Instant until) {
  in_process(member, 10ms, [this, member, until](const WholeProcess& process) {
    const bool waits = process.log && !process.log->replica().has_handed_over();
    if (waits && now() < until) return finish_leaving(member, until);
    command(member, gossip::LeaveCommand{}, [this, member](const member::Outcome&) {
      in_process(member, 1ms, [this, member](WholeProcess&) { crash(member); });
    });
  });
}

void WholeCluster::pause(std::size_t member) {
  if (!is_running(member) || is_paused(member)) return;
  world_.freeze(host(member));
  if (log(member) != nullptr) log(member)->pause();
}

void WholeCluster::resume(std::size_t member) {
  if (!is_paused(member)) return;
  world_.thaw(host(member));
  if (log(member) != nullptr) log(member)->resume();
}

void WholeCluster::accuse(std::size_t observer, std::size_t subject, Instant until) {
  if (!is_running(observer) || observer == subject) return;
  machines_[observer].process->accused[name(subject)] = until;
  give_peers(observer);
  in_process(observer, until - now(), [this, observer](WholeProcess&) { give_peers(observer); });
}

// --- The network -------------------------------------------------------------------------------

void WholeCluster::cut(std::size_t from, std::size_t to) {
  if (from == to || world_.cuts().contains({host(from), host(to)})) return;
  world_.cut(host(from), host(to));
}

void WholeCluster::partition(const std::set<std::size_t>& side) {
  for (std::size_t one = 0; one < size(); ++one) {
    for (std::size_t other = 0; other < size(); ++other) {
      if (side.contains(one) != side.contains(other)) cut(one, other);
    }
  }
}

void WholeCluster::block_udp(std::size_t member) {
  blocked_.insert(member);
  world_.set_loss(host(member), {.in = 1, .out = 1, .scope = LossScope::datagrams});
}

void WholeCluster::reject_udp(std::size_t member) {
  rejecting_.insert(member);
  world_.set_firewall(host(member), Rejects::datagrams);
}

void WholeCluster::mend_network() {
  world_.mend_all();
  for (const std::size_t member : std::exchange(blocked_, {})) world_.set_loss(host(member), {});
  for (const std::size_t member : std::exchange(rejecting_, {})) {
    world_.set_firewall(host(member), Rejects::nothing);
  }
}

void WholeCluster::degrade_network(Duration delay_max, double breaks) {
  world_.set_link({.delay_max = delay_max});
  links_.set_breaks(breaks);
}

void WholeCluster::heal() {
  mend_network();
  degrade_network(WholeOptions().delay_max, 0);
  disk_delay_max_ = WholeOptions().disk_delay_max;
  for (std::size_t member = 0; member < size(); ++member) {
    machines_[member].directory.raft_db.mend();
    resume(member);
    // Who was about to leave stays, as a new life.
    if (is_running(member) && machine(member).process->is_leaving) crash(member);
    if (std::exchange(machines_[member].defect, Defect::none) != Defect::none) crash(member);
    if (!is_running(member)) start(member);
  }
}

// --- What the world knows ----------------------------------------------------------------------

std::size_t WholeCluster::lost_voters_in(const raft::Membership& membership) const {
  return static_cast<std::size_t>(std::ranges::count_if(
      lost_voters_, [&](raft::VoterId voter) { return membership.is_voter(voter); }));
}

bool WholeCluster::may_lose_log(std::size_t member) const {
  const auto leading = leader();
  const auto is_about_to_forget = [](const Machine& one) {
    return !one.options.has_directory && one.process && one.process->is_leaving;
  };
  if (!leading || std::ranges::any_of(machines_, is_about_to_forget)) return false;
  const raft::Raft& raft = *log(*leading)->replica().raft();
  const raft::Membership& membership = raft.membership();
  if (raft.applied() != raft.last().index) return false;
  // Who was away may hold to other voters than those there are.
  for (std::size_t one = 0; one < size(); ++one) {
    if (!membership.is_member(machine(one).directory.raft_db.voter())) continue;
    if (log(one) == nullptr ? one != member
                            : log(one)->replica().raft()->membership() != membership) {
      return false;
    }
  }
  // A learner may be promoted before its loss is known.
  const std::size_t own = membership.is_member(machine(member).directory.raft_db.voter()) ? 1 : 0;
  return membership.voters.size() >= membership.quorum() + lost_voters_in(membership) + own;
}

bool WholeCluster::may_end(std::size_t member) const {
  if (machine(member).options.has_directory || log(member) == nullptr) return true;
  return raft::number(log(member)->replica().raft()->last().index) == 0 || may_lose_log(member);
}

bool WholeCluster::has_lost_majority() const {
  return std::ranges::any_of(machines_, [this](const Machine& one) {
    if (!one.process || !one.process->log) return false;
    const raft::Membership& membership = one.process->log->replica().raft()->membership();
    return !membership.voters.empty() &&
           membership.voters.size() < membership.quorum() + lost_voters_in(membership);
  });
}

}  // namespace rollcall::sim::agreement
