// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/agent_choice.hpp"

#include <algorithm>

#include "client/election/mutants.hpp"

namespace rollcall::election {

void AgentChoice::move_to(std::size_t agent, Instant now) {
  current_ = agent;
  probe_first_at_ = agent == 0 ? never : std::min(probe_first_at_, now + probe_interval);
}

void AgentChoice::on_failure(std::size_t agent, ErrorCode code, std::size_t next, Instant now) {
  if (agent != current_ || next == agent || !is_fault_of_agent(code)) return;
  move_to(next, now);
  if (is_mutant(ChoiceMutant::tries_in_turn)) return;
  answer_due_at_ = std::min(answer_due_at_, now + search_delay);
}

void AgentChoice::on_answer(std::size_t agent) {
  if (agent == current_) answer_due_at_ = never;
}

void AgentChoice::on_stale(Instant now) {
  stale_at_ = std::min(stale_at_, now);
}

Instant AgentChoice::search_at() const {
  return std::min(std::max(answer_due_at_, searched_at_ + probe_timeout),
                  std::max(stale_at_, searched_at_ + probe_interval));
}

Instant AgentChoice::next_probe_at() const {
  return std::min(probe_first_at_, search_at());
}

std::vector<AgentChoice::Probe> AgentChoice::take_probes(std::size_t count, Instant now) {
  if (now < next_probe_at()) return {};
  if (current_ != 0) probe_first_at_ = now + probe_interval;
  if (now < search_at()) return {Probe{.agent = 0, .from = current_}};
  answer_due_at_ = stale_at_ = never;
  searched_at_ = now;
  std::vector<Probe> probes;
  for (std::size_t agent = 0; agent < count; ++agent) {
    if (agent != current_) probes.push_back({.agent = agent, .from = current_});
  }
  return probes;
}

void AgentChoice::on_probe_passed(const Probe& probe, Instant now) {
  const bool is_wanted = probe.agent == 0 || probe.from == current_ || answer_due_at_ != never;
  if (!is_wanted) return;
  move_to(probe.agent, now);
  answer_due_at_ = stale_at_ = never;
}

}  // namespace rollcall::election
