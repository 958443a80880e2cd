// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/network/health_checks.hpp"

#include <algorithm>
#include <utility>

#include "embedded/runtime/network/startup_pace.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::runtime {
namespace {

/// Nothing: the probe says nothing about its subject.
std::optional<Health> health_of(ClientProbe::Verdict verdict, HealthChecks::Subject subject) {
  using enum ClientProbe::Verdict;
  if (verdict == well) return Health::passing;
  const bool is_miss =
      verdict == missed || (verdict == unable && subject == HealthChecks::Subject::service);
  return is_miss ? std::optional(Health::critical) : std::nullopt;
}

Health health_of(const io::CommandResult& result) {
  if (result.exit_code == 0) return Health::passing;
  return result.exit_code == 1 ? Health::warning : Health::critical;
}

/// The first line that it wrote, or how it ended.
std::string note_of(const io::CommandResult& result) {
  std::string line = result.output.substr(0, result.output.find('\n'));
  if (!line.empty()) return line;
  return result.exit_code ? "exit code " + std::to_string(*result.exit_code) : result.output;
}

}  // namespace

HealthChecks::HealthChecks(boost::asio::io_context& io, Resolver& resolver, std::uint64_t seed)
    : io_(io),
      resolver_(resolver),
      commands_(io),
      prng_(seed),
      timer_(io) {}

void HealthChecks::begin(const std::string& key, Plan plan) {
  end(key);
  const Duration delay_max = plan.subject == Subject::client ? plan.check.interval : Duration();
  const Instant due = io::current_instant() + prng_.between(Duration::zero(), delay_max);
  due_.set(key, due);
  const bool is_starting = plan.subject == Subject::service && !plan.has_failed && !plan.has_passed;
  Check check{.plan = std::move(plan), .due = due, .starting_since = is_starting ? due : never};
  checks_.emplace(key, std::make_shared<Check>(std::move(check)));
  arm_timer();
}

void HealthChecks::hurry(const std::string& key) {
  const auto found = checks_.find(key);
  if (found == checks_.end() || found->second->successes > 0) return;
  Check& check = *found->second;
  check.starting_since = io::current_instant();
  if (check.is_running || check.misses == 0) return;  // a first probe is due already
  check.due = std::min(check.due, next_run(check, check.starting_since));
  due_.set(key, check.due);
  arm_timer();
}

Instant HealthChecks::next_run(const Check& check, Instant now) const {
  if (check.starting_since == never) return check.next_due;
  return std::min(check.next_due, now + startup_pause(check.plan.check, now - check.starting_since,
                                                      checks_.size()));
}

void HealthChecks::end(const std::string& key) {
  const auto ended = checks_.extract(key);
  if (ended.empty()) return;
  due_.remove(key);
  cancel_probe(*ended.mapped());
  arm_timer();  // another may have waited for the place of its probe
}

void HealthChecks::end_all() {
  for (const auto& [key, check] : std::exchange(checks_, {})) cancel_probe(*check);
  due_.clear();
}

void HealthChecks::stop() {
  *alive_ = false;
  timer_.cancel();
  end_all();
  commands_.stop();
}

void HealthChecks::cancel_probe(Check& check) {
  if (check.probe == nullptr) return;
  std::exchange(check.probe, nullptr)->cancel();
  --probes_;
}

void HealthChecks::start_due() {
  const Instant now = io::current_instant();
  while (probes_ < probes_max && due_.next() <= now) {
    const std::string key = *due_.take_due(now);
    start(key, checks_.at(key));
  }
  if (due_.next() <= now || commands_.has_waiting()) limited_at_ = now;
  arm_timer();
}

void HealthChecks::start(const std::string& key, const std::shared_ptr<Check>& check) {
  constexpr double jitter = 0.1;
  const GroupCheck& plan = check->plan.check;
  check->next_due = io::current_instant() + prng_.between(scaled(plan.interval, 1 - jitter),
                                                          scaled(plan.interval, 1 + jitter));
  check->is_running = true;
  const std::weak_ptr<Check> weak = check;
  if (plan.type == CheckType::command) {
    const auto done = [this, key, weak](const io::CommandResult& result) {
      if (const auto own = weak.lock()) on_result(key, *own, health_of(result), note_of(result));
    };
    const bool is_taken = commands_.run({.line = plan.target, .timeout = plan.timeout}, done);
    check->is_running = is_taken;
    if (!is_taken) due_.set(key, check->next_due);
    return;
  }
  ++probes_;
  check->probe =
      ClientProbe::start(io_, resolver_, check->plan.target, plan.timeout,
                         [this, key, weak](ClientProbe::Verdict verdict, const std::string& found) {
                           const auto own = weak.lock();
                           if (!own) return;
                           own->probe = nullptr;
                           --probes_;
                           on_result(key, *own, health_of(verdict, own->plan.subject), found);
                         });
}

void HealthChecks::report_if_late(const Check& check, Instant now) {
  const GroupCheck& plan = check.plan.check;
  const bool is_late = limited_at_ >= check.due && now - check.due > plan.timeout + plan.interval;
  if (!is_late || now < next_late_report_) return;
  next_late_report_ = now + std::chrono::minutes(10);
  check.plan.on_late();
}

void HealthChecks::on_result(const std::string& key, Check& check, std::optional<Health> health,
                             const std::string& note) {
  const Instant now = io::current_instant();
  report_if_late(check, now);
  check.is_running = false;
  if (health && health != Health::critical) check.starting_since = never;
  const Instant next = next_run(check, now);
  check.due = std::max(now, next);
  due_.set(key, next);
  start_due();
  if (!health) return;
  ++counts_.at(static_cast<std::size_t>(*health));
  const bool is_miss = health == Health::critical;
  Plan& plan = check.plan;
  const bool is_first =
      plan.subject == Subject::service && !plan.has_passed && check.misses + check.successes == 0;
  check.misses = is_miss ? check.misses + 1 : 0;
  check.successes = is_miss ? 0 : check.successes + 1;
  const bool is_too_few = is_miss ? !is_first && check.misses < plan.check.misses
                                  : plan.has_failed && check.successes < plan.check.successes;
  if (is_too_few) return;
  plan.has_failed = is_miss;
  check.plan.on_health(*health, note);
}

void HealthChecks::arm_timer() {
  if (probes_ >= probes_max || armed_for_ <= due_.next()) return;
  armed_for_ = due_.next();
  timer_.expires_at(io::to_steady(armed_for_));  // cancels the previous wait
  timer_.async_wait([this, alive = alive_](const boost::system::error_code& error) {
    if (error || !*alive) return;
    armed_for_ = never;
    start_due();
  });
}

}  // namespace rollcall::runtime
