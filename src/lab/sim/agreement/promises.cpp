// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/agreement/promises.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace rollcall::sim::agreement {

namespace {

/// Keeps the time since which a condition has held; never while it does not.
void track(Instant& since, bool holds, Instant now) {
  since = holds ? std::min(since, now) : never;
}

}  // namespace

Promises::Promises(WholeCluster& world, Checkers& checkers, const PromiseOptions& options)
    : world_(world),
      checkers_(checkers),
      options_(options),
      asked_(world.size()) {}

void Promises::look() {
  world_.after(200ms, [this] { look(); });
  note_faults();
  for (std::size_t member = 0; member < world_.size(); ++member) {
    const bool answers = world_.log(member) != nullptr && !world_.is_paused(member);
    if (!answers || asked_[member].run != world_.run(member)) asked_[member] = {world_.run(member)};
    if (!answers) continue;
    note_life(member);
    const consensus::LogStatus status = world_.log(member)->published();
    checkers_.check_fork(member, status);
    look_at_readiness(member, status);
    look_at_leader(member);
    look_at_lookups(member);
  }
}

void Promises::note_faults() {
  checkers_.membership().note_faults();
  for (std::size_t member = 0; member < world_.size(); ++member) {
    track(asked_[member].cut_off_since, !hears_another(member), world_.now());
  }
}

void Promises::note_life(std::size_t member) {
  Asked& asked = asked_[member];
  const LifeId before = std::exchange(asked.life, world_.life(member).id);
  if (!before.is_nobody() && before != asked.life) asked.rejoined = world_.now();
}

/// Whether a majority of the voters work, and one of them reaches the rest.
bool Promises::do_most_work(const std::vector<std::string>& voters) const {
  std::vector<HostId> working;
  for (const std::string& name : voters) {
    const auto voter = world_.find(name);
    if (voter && world_.is_running(*voter) && !world_.is_paused(*voter) &&
        world_.machine(*voter).directory.raft_db.is_sound()) {
      working.push_back(WholeCluster::host(*voter));
    }
  }
  return std::ranges::any_of(working, [&](HostId one) {
    const auto is_reached = [&](HostId other) {
      return one == other || world_.world().are_connected(one, other);
    };
    return 2 * std::ranges::count_if(working, is_reached) > std::ssize(voters);
  });
}

bool Promises::hears_another(std::size_t member) const {
  for (std::size_t other = 0; other < world_.size(); ++other) {
    if (other == member || !world_.is_running(other)) continue;
    const HostId from = WholeCluster::host(other);
    if (world_.world().fabric().path_is_up(from, WholeCluster::host(member))) return true;
  }
  return false;
}

void Promises::limit(std::string_view checker, std::size_t member, std::string_view what,
                     Instant since, Duration bound) {
  ++checkers_.tally(checker).judged;
  if (since == never || world_.now() - since <= checkers_.allowed(bound)) return;
  const consensus::LogStatus status = world_.log(member)->status();
  checkers_.object(checker, world_.name(member) + " (" + status.role + " in term " +
                                std::to_string(status.term) + ") " + std::string(what) + " for " +
                                std::to_string(to_seconds(world_.now() - since)) + " s");
}

void Promises::look_at_readiness(std::size_t member, const consensus::LogStatus& status) {
  const Instant now = world_.now();
  Asked& asked = asked_[member];
  const bool is_ready = !status.unready && world_.why_not_in_cluster(member).empty();
  const bool only_waits = status.unready.kind == consensus::Reason::Kind::writes_wait;
  track(asked.ready_since, is_ready, now);
  track(asked.otherwise_ready_since, (is_ready || only_waits) && do_most_work(status.voters), now);
  if (!is_ready) return;
  // A member that waits for `rollcall bootstrap` is ready, but not serving (docs/http.md).
  if (status.log.is_nobody()) {
    ++checkers_.tally("ready").excused;
    asked.ready_since = never;
    return;
  }
  if (now >= asked.next_probe && asked.writing_since == never) probe(member);
  const Instant behind_since = checkers_.next_commit(world_.log(member)->registry().index());
  limit("ready", member, "has been ready without a committed write",
        std::max(asked.ready_since, behind_since), checkers_.bounds().stale);
  limit("ready", member, "has been ready but unable to write",
        std::max(asked.ready_since, asked.writing_since), checkers_.bounds().write);
  if (status.role == "leader" && status.voters.size() == 1) asked.cut_off_since = never;
  limit("ready", member, "has been ready while it heard nobody",
        std::max(asked.ready_since, asked.cut_off_since), checkers_.bounds().cut_off);
}

void Promises::probe(std::size_t member) {
  const Instant began = world_.now();
  asked_[member].next_probe = began + options_.probe_interval;
  asked_[member].writing_since = began;
  registry::MemberSpec spec;
  spec.id = "probe";
  spec.address = "10.0.0.1:" + std::to_string(1 + ++probes_ % 60'000);
  const auto on_answer = [this, member, began](const auto& result) {
    Asked& asked = asked_[member];
    if (asked.writing_since != began) return;
    asked.writing_since = never;
    if (!checkers_.tally("writes").judges_unless(asked.otherwise_ready_since > began) || result) {
      return;
    }
    checkers_.object("writes", world_.name(member) + " is up to date, but cannot write");
  };
  world_.log(member)->join({.group = "ready", .member = spec},
                           checkers_.allowed(checkers_.bounds().commit), on_answer);
}

void Promises::look_at_leader(std::size_t member) {
  const auto& named = world_.log(member)->front().leader();
  const registry::Member* const agreed = checkers_.reference().cluster().leader();
  const bool names_one = named && world_.log(member)->names_leader();
  const bool is_old = names_one && (agreed == nullptr || agreed->spec.id() != named->name);
  Instant& since = asked_[member].names_old_leader_since;
  track(since, is_old, world_.now());
  if (!names_one) return;
  limit("one-leader", member, "has named a former leader", since, checkers_.bounds().old_leader);
}

void Promises::look_at_lookups(std::size_t member) {
  const Machine& machine = world_.machine(member);
  const bool has_seeds = machine.options.has_seeds || !machine.options.seeds.empty();
  if (!has_seeds && machine.directory.peers.empty()) asked_[member].knew_nobody = true;
  if (!world_.answers_lookups(member) || machine.process->is_leaving) return;
  for (std::size_t owner = 0; owner < world_.size(); ++owner) {
    const auto& process = world_.machine(owner).process;
    if (!process || process->is_leaving) continue;
    look_up(member, owner);
  }
}

void Promises::look_up(std::size_t member, std::size_t owner) {
  const Instant now = world_.now();
  const gossip::MemberTable& members = world_.local(member).node().members();
  const auto slot = members.find(world_.name(owner));
  // Whether that verdict is right is for `accuracy` to say.
  auto& [life, gone] = asked_[member].listed[owner];
  if (slot) {
    const gossip::Record& record = members.at(*slot);
    const LifeId before = std::exchange(life, record.life.id);
    if (!gossip::is_live(record.state) || (!before.is_nobody() && before != life)) gone = now;
    if (before.is_nobody()) {  // it may have listed the former life since the last look
      note_life(owner);
      gone = std::max(gone, asked_[owner].rejoined);
    }
  }
  if (now - world_.machine(owner).process->started < checkers_.bounds().lookup) return;
  const Instant touched = checkers_.membership().troubles().last_touched(WholeCluster::host(member),
                                                                         WholeCluster::host(owner));
  const bool seems_first =
      asked_[member].knew_nobody &&
      now - world_.machine(member).process->started < checkers_.bounds().lookup;
  const bool is_excused = seems_first || now - touched < checkers_.bounds().lookup ||
                          now - gone < checkers_.allowed(checkers_.bounds().relisting);
  if (!checkers_.tally("lookups").judges_unless(is_excused)) return;

  const auto* const facts =
      slot ? members.facts().find(*slot, std::to_underlying(gossip::Topic::services)) : nullptr;
  if (facts != nullptr && facts->find(common_service)) return;
  checkers_.object("lookups", world_.name(member) + " answers lookups without " +
                                  (slot ? "the services of " : "knowing of ") + world_.name(owner));
}

}  // namespace rollcall::sim::agreement
