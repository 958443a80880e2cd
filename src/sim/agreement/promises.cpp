// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "sim/agreement/promises.hpp"

#include <algorithm>

#include "base/text.hpp"

namespace rollcall::sim::agreement {

Promises::Promises(WholeCluster& world, Checkers& checkers, const PromiseOptions& options)
    : world_(world),
      checkers_(checkers),
      options_(options),
      asked_(world.size()) {}

void Promises::begin() {
  world_.world().observe([this](const Observation& observation) { on_event(observation); });
  look();
}

bool Promises::counts_since(Instant since) {
  const bool counts = !options_.excuses_known_faults ||
                      (world_.is_sound() && since - troubled_at_ >= recovery_time);
  checkers_.counts().promises_checked += counts ? 1U : 0U;
  return counts;
}

void Promises::note_faults() {
  if (!world_.is_sound()) troubled_at_ = world_.now();
  if (!world_.are_all_reachable()) unreachable_at_ = world_.now();
}

void Promises::look() {
  const Instant now = world_.now();
  world_.after(200ms, [this] { look(); });
  note_faults();
  commits_.emplace_back(now, checkers_.reference().index());
  while (commits_.size() > 1 && now - commits_[1].first >= write_time_max) commits_.pop_front();
  for (std::size_t member = 0; member < world_.size(); ++member) {
    const bool answers = world_.log(member) != nullptr && !world_.is_paused(member);
    if (!answers || asked_[member].run != world_.run(member)) asked_[member] = {world_.run(member)};
    if (!answers) continue;
    look_at_readiness(member);
    look_at_lookups(member);
  }
  look_at_leaders();
}

void Promises::look_at_readiness(std::size_t member) {
  const Instant now = world_.now();
  Asked& asked = asked_[member];
  asked.ready_since =
      world_.why_not_ready(member).empty() ? std::min(asked.ready_since, now) : never;
  if (asked.ready_since == never) return;
  if (now >= asked.next_probe) probe(member);
  const std::uint64_t committed = commits_.front().second;
  const std::uint64_t applied = world_.log(member)->registry().index();
  if (now - asked.ready_since >= write_time_max && applied < committed) {
    checkers_.object("ready", world_.name(member) + " says that it is ready at index " +
                                  std::to_string(applied) + "; " + std::to_string(committed) +
                                  " was committed " + duration_text(write_time_max) + " ago");
  }
}

void Promises::probe(std::size_t member) {
  const Instant began = world_.now();
  asked_[member].next_probe = began + options_.probe_interval;
  registry::MemberSpec spec;
  spec.id = "probe";
  spec.address = "10.0.0.1:" + std::to_string(1 + ++probes_ % 60'000);
  const auto on_answer = [this, member, began](const auto& result) {
    ++checkers_.counts().promises_checked;
    if (asked_[member].ready_since > began || result) return;
    const consensus::LogStatus status = world_.log(member)->status();
    checkers_.object("ready", world_.name(member) + " has said that it is ready for " +
                                  duration_text(write_time_max) + ", and cannot write; it is a " +
                                  status.role + " in term " + std::to_string(status.term) + ". " +
                                  to_text(status.trouble));
  };
  world_.log(member)->join({.group = "ready", .member = spec}, write_time_max, on_answer);
}

void Promises::look_at_leaders() {
  const Instant now = world_.now();
  std::string leaders;
  std::size_t count = 0;
  for (std::size_t member = 0; member < world_.size(); ++member) {
    if (world_.log(member) == nullptr || world_.is_paused(member)) continue;
    const registry::Member* const leader = world_.log(member)->registry().cluster().leader();
    Instant& since = asked_[member].leading_since;
    const bool names_itself = leader != nullptr && leader->spec.id == world_.name(member) &&
                              consensus::may_name_leader(world_.log(member)->status().stale_for);
    since = names_itself ? std::min(since, now) : never;
    if (since == never || now - since < overlap_max) continue;
    leaders += (count++ == 0 ? "" : " and ") + world_.name(member);
  }
  if (count < 2) return;
  checkers_.object("one-leader",
                   leaders + " have named themselves leader for " + duration_text(overlap_max));
}

void Promises::look_at_lookups(std::size_t member) {
  if (!world_.answers_lookups(member) || world_.machine(member).process->is_leaving) return;
  if (!counts_since(world_.now())) return;
  const core::MemberTable& members = world_.local(member).node().members();
  for (std::size_t other = 0; other < world_.size(); ++other) {
    const auto& process = world_.machine(other).process;
    if (!process || process->is_leaving || world_.now() - process->started < spread_time_max) {
      continue;
    }
    const auto slot = members.find(world_.name(other));
    const auto* const facts =
        slot ? members.facts().find(*slot, static_cast<std::uint8_t>(core::Topic::services))
             : nullptr;
    if (facts != nullptr && facts->find(common_service)) continue;
    // A verdict on that member is knowledge, right or wrong.
    Instant& excused_until = asked_[member].excused_until[other];
    if (slot && !core::is_live(members.at(*slot).state)) {
      excused_until = world_.now() + return_time_max;
    }
    if (world_.now() < excused_until) continue;
    checkers_.object("lookups", world_.name(member) + " answers lookups without " +
                                    std::string(common_service) + " at " + world_.name(other));
  }
}

void Promises::on_event(const Observation& observation) {
  const core::Publish& event = observation.event;
  if (event.kind != EventType::member_failed || !world_.world().host_of(event.life.id)) return;
  const bool were_reachable =
      world_.are_all_reachable() && world_.now() - unreachable_at_ >= recovery_time;
  if (!were_reachable || !counts_since(world_.now())) return;
  checkers_.object("proven-dead", world_.world().name(observation.observer.host) + " finds " +
                                      event.name + " failed, which runs and can be reached");
}

}  // namespace rollcall::sim::agreement
