// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/sim/agreement/trial.hpp"

#include <algorithm>
#include <set>

#include "base/text.hpp"
#include "lab/sim/agreement/linearizability.hpp"

namespace rollcall::sim::agreement {

using namespace std::chrono_literals;

namespace {

bool could_have_made(const Operation& operation, const registry::ViewDelta& delta) {
  if (const auto* const leave = std::get_if<LeaveOperation>(&operation.what)) {
    return std::ranges::any_of(delta.left, [&](const auto& one) { return one.id == leave->id; });
  }
  const auto* const join = std::get_if<JoinOperation>(&operation.what);
  if (join == nullptr) return true;
  const auto is_joiner = [&](const registry::Member& one) {
    return one.spec.id() == join->id && one.spec.life() == join->life &&
           one.spec.address() == join->address;
  };
  return std::ranges::any_of(delta.joined, is_joiner) ||
         std::ranges::any_of(delta.updated, is_joiner);
}

}  // namespace

Trial::Trial(const WholeOptions& options, const ClientOptions& clients,
             const PromiseOptions& promises)
    : world_(options, checkers_),
      clients_(world_, checkers_, clients),
      watchers_(world_, checkers_, hash_combine(options.seed, 1)),
      operator_(world_, checkers_, hash_combine(options.seed, 2)),
      promises_(world_, checkers_, promises) {
  checkers_.watch(world_, options);
  world_.observe(watchers_);
  world_.observe(operator_);
  watchers_.add(std::string(registry::cluster_group));
  for (std::size_t group = 0; group < clients.groups; ++group) {
    watchers_.add("g" + std::to_string(group));
    watchers_.add("g" + std::to_string(group));
  }
}

void Trial::begin() {
  for (std::size_t member = 0; member < world_.size(); ++member) {
    world_.start(member);
    world_.run_for(30ms);
  }
  clients_.begin();
  watchers_.begin();
  promises_.begin();
}

void Trial::end() {
  const Duration limit = checkers_.bounds().recovery;
  const Instant healed = world_.now();
  awaited_index_ = checkers_.reference().index();
  checkers_.membership().note_faults();
  world_.heal();
  operator_.stop();
  clients_.calm_down();
  watchers_.stay();
  // A moment of agreement may be followed by news that were under way: it must last.
  constexpr Duration lasting = 500ms;
  const Instant until = world_.now() + limit;
  bool is_over = false;
  while (!is_over && world_.now() < until) {
    static_cast<void>(world_.run_until([this] { return missing().empty(); }, until - world_.now()));
    world_.run_for(lasting);
    is_over = missing().empty();
  }
  ++checkers_.tally("liveness").judged;
  if (is_over) {
    use_all();
  } else {
    const std::string what = world_.has_lost_majority() ? "most votes are lost" : missing();
    checkers_.object("liveness",
                     what + ", " + duration_text(limit) + " after everything was healed" + text());
  }
  clients_.stop();
  awaited_index_ = checkers_.reference().index();
  // The excuses of the last faults must run out, or their members would never be judged. With a
  // long probe-interval that would take hours, so the wait is that of the default settings.
  world_.world().run_until(std::max(world_.now(), healed + bounds_of().lookup + 1s));
  for (std::size_t member = 0; is_over && member < world_.size(); ++member) {
    if (!world_.run_until([&] { return missing_of(member).empty(); }, limit)) {
      checkers_.object("liveness", missing_of(member) + ", after the clients stopped" + text());
    }
  }
  checkers_.check_no_gaps();
  check_history();
}

TrialResult Trial::result() {
  checkers_.counts().simulated = world_.now().time_since_epoch();
  return {violations(), undecided_, checkers_.counts(), checkers_.tallies()};
}

std::string Trial::text() const {
  std::string text;
  for (std::size_t member = 0; member < world_.size(); ++member) {
    text += "\n  " + world_.name(member) + ": ";
    if (world_.log(member) == nullptr) {
      text += "down";
      continue;
    }
    const consensus::LogStatus status = world_.log(member)->status();
    text += std::string(to_text(world_.local(member).node().phase())) + ", " + status.role +
            ", term " + std::to_string(status.term) + ", leader " + status.leader + ", commit " +
            std::to_string(status.commit) + ", applied " + std::to_string(status.applied) +
            ", voters";
    for (const std::string& voter : status.voters) text += " " + voter;
    text += ", learners";
    for (const std::string& learner : status.learners) text += " " + learner;
    text += ", log " + to_text(status.log) + ". " +
            to_text(status.trouble ? status.trouble : status.unready);
    if (world_.is_paused(member)) text += " (paused)";
    if (!world_.machine(member).directory.raft_db.is_sound()) text += " (faulty disk)";
  }
  return text;
}

std::string Trial::missing() {
  for (std::size_t member = 0; member < world_.size(); ++member) {
    std::string text = missing_of(member);
    if (!text.empty()) return text;
  }
  std::string text = clients_.missing();
  if (text.empty()) text = watchers_.missing();
  if (text.empty()) text = missing_checks();
  if (text.empty()) text = operator_.missing();
  if (text.empty() && !may_have_converged(world_.world())) text = convergence_gap(world_.world());
  return text;
}

std::string Trial::missing_of(std::size_t member) {
  const std::string& name = world_.name(member);
  if (world_.log(member) == nullptr) return name + " does not run";
  const registry::Member* const known = checkers_.reference().cluster().find(name);
  if (known == nullptr) return name + " is not in the view";
  if (known->spec.life() != world_.life(member)) return name + " is in the view with another life";
  if (world_.log(member)->registry().index() <
      std::min(awaited_index_, checkers_.reference().index())) {
    return name + " has applied index " + std::to_string(world_.log(member)->registry().index()) +
           " of " + std::to_string(checkers_.reference().index());
  }
  if (world_.log(member)->leadership().leader.empty()) return name + " knows no leader";
  const consensus::LogId& log = world_.log(member)->replica().log();
  if (log.is_nobody() || log != world_.log(0)->replica().log()) {
    return name + " has another log than " + world_.name(0);
  }
  if (!world_.leader()) return "nobody leads";
  return {};
}

/// Every check is done by the one who is responsible, and by nobody else.
std::string Trial::missing_checks() {
  const registry::Registry& reference = checkers_.reference();
  std::set<std::pair<std::string, registry::LeaseName>> wanted;
  for (const auto& [name, group] : reference.groups()) {
    for (const auto& [standing, member] : group.members()) {
      if (!member.spec.has_check()) continue;
      wanted.emplace(reference.responsible(name, member.spec.id(), member.spec.check()),
                     registry::LeaseName{name, std::string(member.spec.id()), member.granted});
    }
  }
  std::set<std::pair<std::string, registry::LeaseName>> done;
  for (std::size_t member = 0; member < world_.size(); ++member) {
    for (const auto& lease : world_.log(member)->checks()) done.emplace(world_.name(member), lease);
  }
  return wanted == done ? "" : "checks are not done by those who are responsible";
}

/// A write and a read through each member.
void Trial::use_all() {
  constexpr Duration soon = 5s;
  const std::size_t asked = 2 * world_.size();
  std::size_t answered = 0;
  for (std::size_t member = 0; member < world_.size(); ++member) {
    if (world_.log(member) == nullptr) continue;
    const registry::MemberSpec spec{.id = "last-" + std::to_string(member),
                                    .address = "10.0.0.1:1"};
    const auto count = [&](const auto& result) { answered += result.has_value() ? 1U : 0U; };
    world_.log(member)->join({.group = "last", .member = spec}, soon, count);
    world_.log(member)->read(soon, count);
  }
  if (world_.run_until([&] { return answered == asked; }, soon + 1s)) return;
  checkers_.object("liveness", "of " + std::to_string(asked) +
                                   " writes and reads after everything was healed, " +
                                   std::to_string(asked - answered) + " failed");
}

void Trial::check_history() {
  const auto may_make = [this](const Operation& operation, std::uint64_t number) {
    const registry::ViewDelta* const delta = checkers_.view(operation.group, number);
    return delta != nullptr && could_have_made(operation, *delta);
  };
  const std::vector<Operation> operations = checkers_.history().operations();
  checkers_.tally("linearizability").judged += operations.size();
  const Linearizability result = check_linearizability(operations, search_steps_max, may_make);
  if (result.verdict == Linearizability::Verdict::broken) {
    checkers_.object("linearizability", result.why);
  }
  if (result.verdict == Linearizability::Verdict::undecided) undecided_ = result.why;
}

}  // namespace rollcall::sim::agreement
