// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/report/recorder.hpp"

#include <algorithm>
#include <future>
#include <thread>
#include <utility>

namespace rollcall::cli::report {

// A member's answer to the query rollcall-report (PROTOCOL.md, "Queries").
struct ReportedEvent {
  std::uint64_t index = 0;
  std::int64_t time_us = 0;
  std::string type = {};
  std::string member = {};
  std::string id = {};
};
BOOST_DESCRIBE_STRUCT(ReportedEvent, (), (index, time_us, type, member, id));

struct ReportAnswer {
  std::string id = {};
  std::int64_t time_us = 0;
  std::int64_t uptime_us = 0;
  std::int64_t cpu_us = 0;
  api::Counters counters = {};
  bool has_all_events = true;
  std::vector<ReportedEvent> events = {};
};
BOOST_DESCRIBE_STRUCT(ReportAnswer, (),
                      (id, time_us, uptime_us, cpu_us, counters, has_all_events, events));

}  // namespace rollcall::cli::report

template <>
inline constexpr rollcall::api::Field
    rollcall::api::annotation<&rollcall::cli::report::ReportAnswer::counters>{.is_flat = true};

namespace rollcall::cli::report {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

constexpr milliseconds answer_time = 5s;
/// A kill may go over ssh, and ask for a password. Of a machine that is gone, ssh would wait for
/// ever.
constexpr milliseconds kill_time = 60s;
constexpr milliseconds kill_time_after_end = 1s;
/// For the end to show: connections of a process that has ended break at once. Those of a machine
/// that is gone end with the verdict.
constexpr milliseconds death_time = 30s;
constexpr milliseconds break_time = 250ms;

constexpr int rounds_wanted = 20;
constexpr milliseconds interval_min = 1s;
constexpr milliseconds interval_max = 60s;
constexpr int calm_share = 3;  // the part of the time before the crash

Account account_in(const ReportAnswer& told) {
  Account account{.id = told.id,
                  .time = WallTime(Microseconds(told.time_us)),
                  .asked = {},
                  .answered = {},
                  .uptime = Microseconds(told.uptime_us),
                  .cpu = Microseconds(told.cpu_us),
                  .datagrams_sent = told.counters.datagrams_sent,
                  .datagrams_received = told.counters.datagrams_received,
                  .bytes_sent = told.counters.bytes_sent,
                  .bytes_received = told.counters.bytes_received,
                  .pauses = told.counters.pauses,
                  .has_all_events = told.has_all_events,
                  .events = {}};
  for (const auto& [index, time_us, type, member, id] : told.events) {
    account.events.push_back({index, WallTime(Microseconds(time_us)), type, member, id});
  }
  return account;
}

/// Asks each member for its account of itself, with the events of that time. The time of the round
/// is that of the agent's own account, which it gives before any other member hears the question.
terminal::Outcome<WallTime> ask_round(const AgentOptions& agent, const std::string& self,
                                      std::chrono::seconds back, Recording& recording) {
  std::map<std::string, WallTime> heard;
  std::map<std::string, Account> round;
  recording.silent.clear();
  const auto asked = ask_members(
      agent, "report", {.path = {"rollcall-report"}, .body = {std::to_string(back.count())}},
      answer_time, [&](const QueryAnswer& answer) {
        if (answer.state == AnswerState::heard) {
          heard.emplace(answer.member, answer.time);
          return;
        }
        const auto told = api::from_answer<ReportAnswer>(answer.text);
        if (answer.state == AnswerState::answered && told) {
          round.emplace(answer.member, account_in(*told));
        } else {
          const bool is_old = answer.state == AnswerState::unknown;
          recording.silent[answer.member] = is_old ? "its version cannot tell" : answer.text;
        }
      });
  if (!asked) return std::unexpected(asked.error());
  const auto own = round.find(self);
  if (own == round.end()) {
    return terminal::refused(
        "report", "the agent at " + agent.http + " gave no figures: " + recording.silent[self],
        "ask another with --http HOST:PORT");
  }
  const WallTime time = own->second.time;
  for (auto& [name, account] : round) {
    account.asked = time;
    // It had its account ready when it said that it had heard the question.
    account.answered = name == self ? time : heard[name];
    recording.accounts[name].push_back(std::move(account));
  }
  return time;
}

// --- The crash -------------------------------------------------------------------------------

/// Learns when a process ends: from a question to it that it never answers.
class LifeWatch {
 public:
  LifeWatch(const AgentOptions& agent, const std::string& member)
      : thread_(
            [this, agent, member](const std::stop_token& stop) { watch(agent, member, stop); }) {}

  /// False: it does not answer.
  bool has_begun() { return heard_.get_future().get(); }
  struct End {
    WallTime time;  // by the agent's clock
    Clock::time_point seen;
    bool is_verdict;  // its connection did not break
  };
  /// Nothing if it did not end in time.
  std::optional<End> end_within(milliseconds time) {
    if (end_.wait_for(time) != std::future_status::ready) return std::nullopt;
    return end_.get();
  }

 private:
  void watch(const AgentOptions& agent, const std::string& member, const std::stop_token& stop) {
    bool is_heard = false;
    bool has_ended = false;
    const auto on_answer = [&](const QueryAnswer& answer) {
      if (answer.state == AnswerState::heard && !std::exchange(is_heard, true)) {
        heard_.set_value(true);
      }
      if (answer.state != AnswerState::silent || !is_heard || std::exchange(has_ended, true)) {
        return;
      }
      ended_.set_value({.time = answer.time,
                        .seen = Clock::now(),
                        .is_verdict = answer.text == "it has failed or left"});
    };
    // Whether it went well shows in what was heard.
    [[maybe_unused]] const auto asked = ask_members(
        agent, "report", {.path = {"rollcall-life"}, .query = {{"member", member}}, .stop = stop},
        kill_time + death_time + answer_time, on_answer);
    if (!is_heard) heard_.set_value(false);
  }

  std::promise<bool> heard_;
  std::promise<End> ended_;
  std::shared_future<End> end_ = ended_.get_future();
  std::jthread thread_;
};

terminal::Outcome<Crash> make_crash(const AgentOptions& agent, const Plan& plan,
                                    const Recording& recording) {
  const auto accounts = recording.accounts.find(plan.victim);
  LifeWatch watch(agent, plan.victim);
  if (accounts == recording.accounts.end() || !watch.has_begun()) {
    return terminal::refused("report", "--crash: '" + plan.victim + "' does not answer",
                             "see 'rollcall members' for those that are alive");
  }
  const Clock::time_point begun = Clock::now();
  const auto is_over = [&watch, begun] {
    const auto end = watch.end_within(0ms);
    return Clock::now() > begun + kill_time ||
           (end && Clock::now() > end->seen + kill_time_after_end);
  };
  if (const auto killed = plan.kill(is_over); !killed) return std::unexpected(killed.error());
  Clock::time_point killed = Clock::now();
  const auto end = watch.end_within(death_time);
  if (!end) {
    return terminal::refused(
        "report",
        "'" + plan.victim + "' still runs " + std::to_string(death_time / 1s) + " s after the kill",
        "the command behind '--' must end its process at once");
  }
  // The command hangs on a machine that is gone: it went when the command began.
  if (end->is_verdict && killed > end->seen) killed = begun;
  const bool is_verdict = end->seen > killed + break_time;
  const auto late = std::chrono::duration_cast<WallTime::duration>(end->seen - killed);
  return Crash{.member = plan.victim,
               .id = accounts->second.back().id,
               .time = is_verdict ? end->time - late : end->time};
}

}  // namespace

terminal::Outcome<Recording> record(const AgentOptions& agent, const Plan& plan) {
  const milliseconds interval =
      std::clamp(plan.duration / rounds_wanted, interval_min, interval_max);
  const Clock::time_point begun = Clock::now();
  const Clock::time_point end = begun + plan.duration;
  const Clock::time_point crash_time = begun + plan.duration / calm_share;
  const auto self = ask(agent, "report", api::get_self);  // whose clock all times are by
  if (!self) return std::unexpected(self.error());
  Recording recording;
  // Each event is told in two rounds, for an answer may be missing; and clocks differ.
  Clock::time_point last_round = begun;
  Clock::time_point round_before = begun;
  for (Clock::time_point next = begun;;) {
    const auto back = std::chrono::ceil<std::chrono::seconds>(Clock::now() - round_before) + 2s;
    round_before = std::exchange(last_round, Clock::now());
    const auto asked = ask_round(agent, self->name, back, recording);
    if (!asked && recording.accounts.empty()) return std::unexpected(asked.error());
    if (asked) {
      if (recording.begun == WallTime{}) recording.begun = *asked;
      recording.ended = *asked;
    }
    if (next >= end) break;
    // Right behind a round, so that what the victim used until then is known.
    if (!plan.victim.empty() && !recording.crash && next >= crash_time) {
      auto crash = make_crash(agent, plan, recording);
      if (!crash) return std::unexpected(crash.error());
      recording.crash = *std::move(crash);
    }
    next = std::min(std::max(next + interval, Clock::now()), end);
    std::this_thread::sleep_until(next);
  }
  return recording;
}

}  // namespace rollcall::cli::report
