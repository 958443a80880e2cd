// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "lab/sim/agreement/links.hpp"
#include "lab/sim/agreement/machine.hpp"
#include "lab/sim/agreement/observer.hpp"
#include "lab/sim/agreement/verdicts.hpp"
#include "lab/sim/world/world.hpp"

namespace rollcall::sim::agreement {

enum class Beginning : std::uint8_t {
  alone,      // the first member begins the log by itself
  together,   // all with a data directory expect each other
  requested,  // all wait for `rollcall bootstrap`
  each        // all have the same line: who finds no log for a while begins one
};

enum class Directory : std::uint8_t {
  kept,
  lost,
  log_lost  // raft.db is gone, and rollcall.db is not
};

struct WholeOptions {
  std::uint64_t seed = 1;
  std::size_t members = 5;
  /// The last so many have no data directory.
  std::size_t without_directory = 0;
  Beginning beginning = Beginning::alone;
  std::size_t voters_wanted = 3;
  /// Members are spread over so many at random; 0: they have none.
  std::size_t zones = 0;
  Duration voter_replace_after = std::chrono::seconds(2);
  Duration voter_age_min = std::chrono::seconds(2);
  /// Small, so that snapshots and pieces of them happen all the time.
  std::uint64_t snapshot_entries = 40;
  std::uint64_t trailing_entries = 10;
  std::size_t history_page_bytes = 2000;
  /// How much faster or slower a member's clock goes, at most.
  std::int64_t drift_ppm_max = 0;
  Duration delay_max = std::chrono::milliseconds(1);
  Duration disk_delay_max = std::chrono::milliseconds(2);
  bool waits_for_seeds = false;
  /// Of every member.
  wire::Tags tags = {{"app.kubernetes.io/name", "rollcall"}};
  Duration election_timeout = consensus::Timing().election_timeout;
  /// The settings of every member. Name, address and tags are filled in.
  gossip::Config config = {};
  /// Unless it is zero, members take turns among three sites that are this far apart, one way.
  Duration distance{};
  /// All join through the first member, as batches require.
  bool has_one_seed = false;
  /// Messages of the log are as large as in an agent.
  bool has_real_limits = false;
  /// As in WorldOptions.
  std::ostream* transcript = nullptr;
};

/// Every member offers this service from its start.
inline constexpr std::string_view common_service = "node-exporter";

/// Members as they are shipped, in a World: each is a member::LocalMember with a LogProcess beside
/// it, a disk, a key file, and a program that answers queries. All have all others as seeds.
///
/// Nothing is encrypted: two processes understand each other if they share a key.
///
/// Order: deterministic: same options and same calls, same course of events.
class WholeCluster final : private Machines {
 public:
  WholeCluster(const WholeOptions& options, Observer& observer);
  WholeCluster(const WholeCluster&) = delete;
  WholeCluster& operator=(const WholeCluster&) = delete;

  /// It is told after those that were there before.
  void observe(Observer& observer) { observers_.add(observer); }

  [[nodiscard]] World& world() { return world_; }
  [[nodiscard]] Instant now() const { return world_.now(); }
  void after(Duration delay, Fabric::Task task) { world_.after(delay, std::move(task)); }
  void run_for(Duration duration) { world_.run_for(duration); }
  /// Runs until the condition holds, looked at every 20 ms; false if it does not within the limit.
  [[nodiscard]] bool run_until(const std::function<bool()>& condition, Duration limit) {
    return world_.run_until(condition, limit, 20ms);
  }
  [[nodiscard]] const LifeId& cluster() const { return cluster_; }

  // --- Members ---------------------------------------------------------------------------------

  /// One more machine, which is not started.
  std::size_t add(const MachineOptions& options);

  static HostId host(std::size_t member) { return HostId{static_cast<std::uint32_t>(member)}; }
  [[nodiscard]] std::size_t size() const { return machines_.size(); }
  [[nodiscard]] const std::string& name(std::size_t member) const {
    return world_.name(host(member));
  }
  [[nodiscard]] std::optional<std::size_t> find(std::string_view name) const;
  [[nodiscard]] const Machine& machine(std::size_t member) const { return machines_[member]; }
  [[nodiscard]] bool is_running(std::size_t member) const {
    return machine(member).process.has_value();
  }
  [[nodiscard]] bool is_paused(std::size_t member) const {
    return world_.has_ability(host(member), Ability::frozen);
  }
  [[nodiscard]] Run run(std::size_t member) const { return {member, machine(member).log_starts}; }
  /// Of a member that runs.
  [[nodiscard]] const member::LocalMember& local(std::size_t member) const {
    return world_.whole(host(member));
  }
  /// Nobody, if the member does not run.
  [[nodiscard]] Life life(std::size_t member) const {
    return is_running(member) ? local(member).node().life() : Life{};
  }
  /// Null if the member does not run, or is between two logs.
  [[nodiscard]] LogProcess* log(std::size_t member) const {
    return is_running(member) ? machine(member).process->log.get() : nullptr;
  }
  /// The member that leads the log, by its own word, in the highest term that anybody knows of.
  [[nodiscard]] std::optional<std::size_t> leader() const;
  [[nodiscard]] const Verdicts& verdicts() const { return verdicts_; }

  /// What /readyz says is missing; empty: the member is ready.
  [[nodiscard]] std::string why_not_ready(std::size_t member) const;
  /// The same for /readyz?for=membership.
  [[nodiscard]] std::string why_not_in_cluster(std::size_t member) const;
  [[nodiscard]] bool answers_lookups(std::size_t member) const;
  /// The answer comes from inside an input, so it must give none. There is none if the process
  /// ends.
  void command(std::size_t member, member::Command command,
               std::function<void(const member::Outcome&)> done = nullptr);

  // --- Faults (whole_cluster_faults.cpp) -------------------------------------------------------

  void start(std::size_t member);
  void crash(std::size_t member, Death death = Death::process);
  void restart(std::size_t member, Directory directory = Directory::kept);
  /// With a copy of the directory as it was earlier.
  void restart(std::size_t member, const DataDirectory& copy);
  /// With a program that cannot apply the log. Later starts keep it, until heal().
  void restart(std::size_t member, Defect defect);
  /// As `rollcall recover` or `restore` does: the member starts as the only voter of a new log,
  /// with all that is on this disk.
  void recover(std::size_t member, VirtualDisk disk);
  /// As with SIGTERM: hands over what it leads, leaves, and ends. Or as with `rollcall leave`.
  void leave(std::size_t member, consensus::Departure departure = consensus::Departure::stop);
  /// Installs the present release, which its next start runs.
  void upgrade(std::size_t member) { machines_[member].options.has_previous_release = false; }
  void pause(std::size_t member);
  void resume(std::size_t member);

  /// One direction.
  void cut(std::size_t from, std::size_t to);
  void partition(const std::set<std::size_t>& side);
  void block_udp(std::size_t member);
  /// Its firewall answers datagrams with "port unreachable".
  void reject_udp(std::size_t member);
  /// Ends those four.
  void mend_network();
  /// `breaks`: the chance that a frame breaks its stream.
  void degrade_network(Duration delay_max, double breaks);
  void silence_streams() { links_.silence_all(); }
  /// The observer's agreement is told until then that the subject has failed.
  void accuse(std::size_t observer, std::size_t subject, Instant until);

  /// Null: it has no data directory.
  [[nodiscard]] VirtualDisk* disk(std::size_t member) {
    return machine(member).options.has_directory ? &machines_[member].directory.raft_db : nullptr;
  }
  void set_disk_delay(Duration max) { disk_delay_max_ = max; }
  /// Everything is as it should be: all run, on disks that work and a network that carries.
  void heal();

  /// Whether the log certainly outlives the loss of this member's part of it.
  [[nodiscard]] bool may_lose_log(std::size_t member) const;
  /// Whether the log certainly outlives this member's process, which may vote from memory.
  [[nodiscard]] bool may_end(std::size_t member) const;
  /// Whether a member waits for a majority that is gone for good, as when voters without a
  /// directory have ended. Only `rollcall recover` helps then.
  [[nodiscard]] bool has_lost_majority() const;
  [[nodiscard]] bool has_set_a_disk_back() const { return has_set_a_disk_back_; }

 private:
  // Machines
  void complete(HostId host, member::Setup& setup) override;
  void perform(HostId host, member::Effect& effect) override;
  [[nodiscard]] bool share_key(HostId one, HostId other) const override;

  [[nodiscard]] MachineOptions options_of(std::size_t member);
  void place_at_site(std::size_t member);
  [[nodiscard]] raft::VoterId new_voter() { return raft::VoterId{prng_.next() | 1U}; }
  /// If the same process still runs then.
  void in_process(std::size_t member, Duration delay, std::function<void(WholeProcess&)> call);
  void after_write(std::size_t member, Fabric::Task task);
  void persist(std::size_t member, const member::Persist& value);
  void store(std::size_t member, const member::Persist& value);

  [[nodiscard]] LogProcess::Setup log_setup(std::size_t member);
  void start_log(std::size_t member);
  void end_log(std::size_t member);
  void leave_log(std::size_t member, const consensus::Ended& ended);
  void replace_raft_db(std::size_t member);
  void replace_directory(std::size_t member);
  void give_peers(std::size_t member);
  void send(std::size_t member, const std::string& to, ByteVector frame);
  [[nodiscard]] bool admits(HostId from, HostId to) const;
  void deliver(HostId from, HostId to, const ByteVector& bytes);
  void finish_leaving(std::size_t member, Instant until);
  [[nodiscard]] std::size_t lost_voters_in(const raft::Membership& membership) const;

  WholeOptions options_;
  Observers observers_;
  Prng prng_;
  World world_;
  SimulatedLinks links_;
  Verdicts verdicts_;
  LifeId cluster_{0xC0FFEE, 1};
  seal::SharedKeys first_keys_;
  std::deque<Machine> machines_;
  std::uint64_t commands_ = 0;

  Duration disk_delay_max_;
  std::set<std::size_t> blocked_;
  std::set<std::size_t> rejecting_;
  std::set<raft::VoterId> lost_voters_;
  bool has_set_a_disk_back_ = false;
};

/// A key that follows from the generator, as the text of a key file.
std::string draw_key(Prng& prng);

}  // namespace rollcall::sim::agreement
