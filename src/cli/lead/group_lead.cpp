// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/group_lead.hpp"

#include <algorithm>
#include <array>
#include <csignal>
#include <cstring>
#include <system_error>
#include <utility>

#include <unistd.h>

#include "base/leading.hpp"
#include "base/phrases.hpp"
#include "cli/client/local_agent.hpp"
#include "cli/lead/group_lead_memory.hpp"
#include "cli/lead/guarded_command.hpp"
#include "cli/output/group_name.hpp"
#include "cli/signal_queue.hpp"
#include "client/agent_link.hpp"
#include "client/lease/seat.hpp"
#include "daemon/agent/config/config_sources.hpp"
#include "system/os/spawn.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

using namespace std::chrono_literals;

/// Between two looks at the clock while the command runs.
constexpr auto look_pause = 500ms;

/// Ends a wait for signals; from any thread.
void nudge() {
  kill(getpid(), SIGRTMIN);
}

/// A command may answer these by stopping half-way, and still exit with 0.
constexpr std::array stop_signals{SIGTERM, SIGINT, SIGQUIT, SIGHUP};

/// A service manager signals all processes at once, so the command can end before this one reads.
bool is_stop_pending() {
  sigset_t pending;
  sigpending(&pending);
  return std::ranges::any_of(stop_signals,
                             [&](int one) { return sigismember(&pending, one) == 1; });
}

auto open_link(const AgentOptions& agent) {
  return client::AgentLink::open({.http = std::string(agent::without_quotes(agent.http)),
                                  .token = agent.token,
                                  .ca_file = agent.tls.authorities,
                                  .cert_file = agent.tls.certificate,
                                  .cert_key_file = agent.tls.key},
                                 [](const auto& server) { return token_for(server, ""); });
}

CandidateOptions candidate_options(const GroupPlace& place) {
  return {.group = place.group,
          .id = place.id,
          .address = place.spec.address,
          .meta = place.spec.meta,
          .ttl = place.spec.ttl,
          // The guard is a child, so the agent acts only if the whole container ends.
          .ends_with_process = true,
          .ends_with_member = place.spec.ends_with_member,
          .leads_once = true,
          .is_quiet = true,
          .on_status = nudge,
          .check = place.spec.check,
          .limit = place.spec.limit};
}

terminal::Outcome<terminal::ExitCode> start_failure(const LeadPlan& plan, int error) {
  return terminal::refused(plan.place.what,
                           std::string("cannot start a process: ") + std::strerror(error));
}

class Leading {
 public:
  Leading(const LeadPlan& plan, const SignalQueue& signals, GuardedCommand& command)
      : plan_(plan),
        signals_(signals),
        command_(command),
        margin_(LeaseTerms{.ttl = plan.place.spec.ttl}.margin()),
        give_up_at_(plan.wait ? LeaseClock::now() + *plan.wait : LeaseClock::time_point::max()),
        memory_(plan.agent, plan.place.what, plan.place.group) {}

  terminal::Outcome<terminal::ExitCode> run() {
    if (auto ended = meet_agent()) return *ended;
    auto link = open_link(plan_.agent);
    if (!link) return terminal::refused(plan_.place.what, link.error().message);
    link_ = *std::move(link);
    if (auto ended = await_turn()) return *ended;
    return run_command();
  }

 private:
  using Ended = std::optional<terminal::Outcome<terminal::ExitCode>>;
  using Stage = lease::GuardPage::Stage;

  /// An agent that has answered comes back, but one that never did may have another address.
  Ended meet_agent() {
    if (const auto valid = client_of(plan_.agent, plan_.place.what); !valid) {
      return std::unexpected(valid.error());
    }
    if (!plan_.agent.http.contains(',')) {
      const auto answer = ask(plan_.agent, plan_.place.what, api::get_leader);
      if (!answer && !may_be_granted_later(answer.error())) return std::unexpected(answer.error());
    }
    while (plan_.once_for) {
      const auto last = memory_.last();
      if (last) {
        run_before_ = *last ? (*last)->view : 0;
        break;
      }
      if (!may_be_granted_later(last.error()) &&
          last.error().code != terminal::ExitCode::no_agent) {
        return std::unexpected(last.error());
      }
      remark_once(last.error().why + "; trying again");
      if (auto ended = pause(LeaseClock::now() + LeaseTerms::claim_pause)) return ended;
    }
    return std::nullopt;
  }

  /// Until the command may run; how to end, where it need not.
  Ended await_turn() {
    for (;;) {
      if (auto ended = await_leadership()) return ended;
      if (!plan_.once_for) return std::nullopt;
      const auto last = memory_.last();
      if (last && *last && is_enough(**last)) {
        remark("not run again: " + (*last)->by + " ran it " +
               terminal::age_text(std::chrono::system_clock::now() - (*last)->began) + " ago");
        return code(0);
      }
      if (last && token_now() == token_) return std::nullopt;
      if (!last && !may_be_granted_later(last.error()) &&
          last.error().code != terminal::ExitCode::no_agent) {
        return std::unexpected(last.error());
      }
      if (auto ended = pause(LeaseClock::now() + LeaseTerms::claim_pause)) return ended;
    }
  }

  /// Whether a run takes the place of this process's own: it ended while this one waited, or it is
  /// recent. One from the future was told by a wrong clock.
  [[nodiscard]] bool is_enough(const GoodRun& run) const {
    const auto age = std::chrono::system_clock::now() - run.began;
    return run.view != run_before_ || std::chrono::abs(age) < *plan_.once_for;
  }

  Ended await_leadership() {
    for (;;) {
      if (!candidate_ || (token_ != 0 && leadership().token == 0)) {
        candidate_.reset();
        token_ = 0;
        auto next = link_->lead(candidate_options(plan_.place), {});
        if (!next) return terminal::refused(plan_.place.what, next.error().message);
        candidate_ = *std::move(next);
      }
      const Candidate::Status status = candidate_->status();
      if (auto ended = report_progress(status)) return ended;
      if (token_ == 0) token_ = leadership().token;
      if (token_ != 0 && token_now() == token_) return std::nullopt;
      const auto until = LeaseClock::now() + 1s;
      if (status.has_tried) {
        if (auto ended = pause(until)) return ended;
      } else if (const auto signal = next_signal(until)) {  // --wait allows one whole attempt
        return code(128 + *signal);
      }
    }
  }

  /// Tells the guard and the user how the wait goes. Ends it if the agent refuses the join for
  /// good.
  Ended report_progress(const Candidate::Status& status) {
    const std::uint64_t before = std::exchange(incarnation_, status.incarnation);
    if (before != incarnation_) command_.set_incarnation(incarnation_);
    if (before != incarnation_ && before != 0) remark("the lease has ended; joining again");
    if (::getpid() == 1 && !status.why_unwatched.empty() && !std::exchange(has_warned_, true)) {
      remark("if this container is killed, the lease lasts until its TTL: " + status.why_unwatched);
    }
    const auto error = candidate_->error();
    if (!error || error->code == ErrorCode::unknown_member) return std::nullopt;
    const bool is_final = error->code == ErrorCode::invalid_option ||
                          error->code == ErrorCode::not_allowed || error->code == ErrorCode::denied;
    if (is_final && incarnation_ == 0) {
      const bool names_field = error->code == ErrorCode::invalid_option && !error->field.empty();
      return terminal::refused(plan_.place.what,
                               (names_field ? error->field + ": " : "") + error->message);
    }
    remark_once(error->message + (error->code == ErrorCode::name_in_use ? "" : "; trying again"));
    return std::nullopt;
  }

  /// Waits for an agent that restarts, unless a signal has asked this process to end.
  void leave() {
    candidate_->resign();
    const auto end = LeaseClock::now() + plan_.release_wait();
    while (!is_told_to_end_ && !candidate_->status().has_left && LeaseClock::now() < end) {
      if (const auto error = candidate_->error()) {
        remark_once("the lease is not released yet: " + error->message + "; trying again");
      }
      if (next_signal(end)) return;
    }
  }

  /// Until the moment or any news; how to end, where a signal or the patience says so.
  Ended pause(LeaseClock::time_point until) {
    if (const auto signal = next_signal(std::min(until, give_up_at_))) return code(128 + *signal);
    if (LeaseClock::now() < give_up_at_) return std::nullopt;
    const GroupPlace& place = plan_.place;
    const std::vector<std::string> names = holders();
    return terminal::refused(
        place.what,
        place.id + " did not become " + (place.spec.limit > 1 ? "a holder" : "the leader") +
            " of " + shown_group(place.group) + " within --wait",
        names.empty()
            ? "to see who leads, run: rollcall group members " + group_argument(place.group)
            : "it is held by " + first_few(names));
  }

  /// Empty if the agent is failing, because a read would then only delay the exit.
  [[nodiscard]] std::vector<std::string> holders() const {
    if (!candidate_ || candidate_->error()) return {};
    const auto group =
        ask(plan_.agent, plan_.place.what, api::get_group, {.path = {plan_.place.group}});
    if (!group) return {};
    std::vector<std::string> names;
    for (const api::GroupMember& member : group->members) {
      if (names.size() == group->limit || member.id == plan_.place.id) break;
      names.push_back(member.id);
    }
    return names;
  }

  /// The next signal for the command.
  std::optional<int> next_signal(LeaseClock::time_point until) {
    const auto signal = signals_.wait(until - LeaseClock::now());
    if (signal == SIGCHLD) command_.reap();
    return signal == SIGCHLD || signal == SIGRTMIN ? std::nullopt : signal;
  }

  /// What the command may be begun with; 0: it may not.
  [[nodiscard]] std::uint64_t token_now() const {
    const auto [token, until] = leadership();
    return LeaseClock::now() + plan_.grace < until ? token : 0;
  }
  [[nodiscard]] Candidate::Leadership leadership() const {
    return candidate_->leadership().value_or(Candidate::Leadership());
  }
  /// So that the command has its grace and is gone before the lease could be another's.
  [[nodiscard]] LeaseClock::time_point term_at() { return kill_at() - plan_.grace; }
  [[nodiscard]] LeaseClock::time_point kill_at() {
    return deadline_ = std::max(deadline_, leadership().until);
  }

  terminal::Outcome<terminal::ExitCode> run_command() {
    const WallTime began = std::chrono::system_clock::now();
    command_.set_incarnation(candidate_->status().incarnation);
    guard_.start({token_, kill_at()});
    supervise();
    if (!guard_.has_finished()) {
      if (loss_.empty()) {
        remark("the process that guards the command was killed, so the command is killed too");
      }
      command_.kill_orphans();
    }
    const Stage stage = guard_.page().stage;
    if (stage == Stage::stopped && loss_.empty()) loss_ = lapse_text();
    if (!loss_.empty()) {
      return std::unexpected(
          terminal::Failure{.code = static_cast<terminal::ExitCode>(leadership_lost),
                            .what = plan_.place.what,
                            .why = loss_ + ", so the command was ended"});
    }
    const int status = guard_.page().status;
    if (plan_.once_for && stage == Stage::ended && status == 0) remember(began);
    leave();
    if (stage == Stage::failed) return start_failure(plan_, status);
    return code(stage == Stage::ended ? os::exit_code_of(status) : 128 + SIGKILL);
  }

  /// Until the command and everything that it started have ended; loss_ says why they had to.
  void supervise() {
    auto gone_by = LeaseClock::time_point::max();  // after a loss
    while (!command_.is_over()) {
      if (command_.take_suspension()) stop_with_command();
      if (loss_.empty()) {
        loss_ = loss_now();
        if (loss_.empty()) {
          guard_.update({{token_, kill_at()}});
        } else {
          guard_.stop();
          gone_by = std::min(LeaseClock::now() + plan_.grace, kill_at()) + margin_ / 2;
        }
      }
      if (LeaseClock::now() >= gone_by) {
        command_.kill_guard();
        gone_by = LeaseClock::time_point::max();
      }
      const auto next = std::min(LeaseClock::now() + look_pause, gone_by);
      const auto signal = next_signal(next);
      if (signal) command_.signal(*signal);
      if (signal == SIGTERM || signal == SIGINT) is_told_to_end_ = true;
      if (signal && std::ranges::count(stop_signals, *signal) > 0) was_interrupted_ = true;
    }
  }

  [[nodiscard]] std::string loss_now() const {
    if (token_now() == token_) return {};
    if (LeaseClock::now() + plan_.grace >= deadline_) return lapse_text();
    const auto error = candidate_->error();
    if (error && error->code == ErrorCode::unknown_member) return error->message;
    return plan_.place.id + " no longer leads " + shown_group(plan_.place.group);
  }
  [[nodiscard]] std::string lapse_text() const {
    const std::string why = lease::Seat::of(*candidate_)->note_lapse();
    const auto error = candidate_->error();
    if (why.empty() && error) return error->message;  // it was taken away first
    return "the lease of " + plan_.place.id + " in " + shown_group(plan_.place.group) +
           " could not be renewed in time" + (why.empty() ? "" : " (" + why + ")");
  }

  /// Stops the job as the terminal would have, had the command been one process group with it. The
  /// shell lets both go on. Nobody renews the lease until then.
  void stop_with_command() {
    remark("stopped; the command is killed unless this process resumes within " +
           terminal::age_text(term_at() - LeaseClock::now()));
    const auto before = std::signal(SIGTSTP, SIG_IGN);
    kill(0, SIGTSTP);  // the others of a pipeline
    std::signal(SIGTSTP, SIG_DFL);
    (void)raise(SIGTSTP);
    std::signal(SIGTSTP, before);
    command_.resume();
  }

  /// Before the next one leads.
  void remember(WallTime began) {
    if (was_interrupted_ || is_stop_pending()) {
      return remark("the command was told to stop, so this run does not count for --once-for");
    }
    const GoodRun run{.by = plan_.place.id, .view = token_, .began = began};
    for (;;) {
      const auto kept = memory_.keep(run, *plan_.once_for);
      if (kept) return;
      const bool may_try =
          may_be_granted_later(kept.error()) || kept.error().code == terminal::ExitCode::no_agent;
      if (!may_try || token_now() != token_ ||
          next_signal(LeaseClock::now() + LeaseTerms::claim_pause)) {
        return remark("the command succeeded, but another machine may run it again: " +
                      kept.error().why);
      }
    }
  }

  static terminal::Outcome<terminal::ExitCode> code(int status) {
    return static_cast<terminal::ExitCode>(status);
  }
  void remark(const std::string& text) const { terminal::remark(plan_.place.what, text); }
  void remark_once(const std::string& text) {
    if (std::exchange(last_remark_, text) != text) remark(text);
  }

  const LeadPlan& plan_;
  const SignalQueue& signals_;
  GuardedCommand& command_;
  lease::Guard& guard_ = command_.guard();
  std::chrono::nanoseconds margin_;
  LeaseClock::time_point give_up_at_;
  RunMemory memory_;
  std::shared_ptr<client::AgentLink> link_;
  std::optional<Candidate> candidate_;  // its destructor leaves the group
  std::uint64_t incarnation_ = 0;
  LeaseClock::time_point deadline_;  // the latest that the leadership has had
  std::string last_remark_;
  bool has_warned_ = false;
  bool is_told_to_end_ = false;
  bool was_interrupted_ = false;             // the command got one of stop_signals
  std::optional<std::uint64_t> run_before_;  // the view of the last good run before this wait
  std::uint64_t token_ = 0;                  // of the leadership that the command runs in
  std::string loss_;                         // why the command has to end
};

}  // namespace

terminal::Outcome<terminal::ExitCode> lead(const LeadPlan& plan) {
  // Where the parent ignored it, the kernel would tell nobody how a child ended.
  std::signal(SIGCHLD, SIG_DFL);
  // A nudge may still come when nobody waits for it any more.
  std::signal(SIGRTMIN, [](int) {});
  // Before any thread is started: signals are left to this one, and the guard is a copy of it.
  const SignalQueue signals(
      {SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2, SIGCHLD, SIGRTMIN});
  std::optional<GuardedCommand> command;
  try {
    command.emplace(plan, signals.before());
  } catch (const std::system_error& error) {
    return start_failure(plan, error.code().value());
  }
  return Leading(plan, signals, *command).run();
}

}  // namespace rollcall::cli
