// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/group_lead.hpp"

#include <algorithm>
#include <array>
#include <csignal>
#include <cstring>
#include <utility>

#include <sys/wait.h>
#include <unistd.h>

#include "cli/lead/descendants.hpp"
#include "cli/lead/group_lead_guardian.hpp"
#include "cli/lead/group_lead_memory.hpp"
#include "cli/signal_queue.hpp"
#include "os/spawn.hpp"
#include "terminal/text.hpp"

namespace rollcall::cli {
namespace {

using namespace std::chrono_literals;

/// Between two looks at the clock while the command runs.
constexpr auto look_pause = 500ms;
/// Between two looks at what a killed guardian left behind.
constexpr auto orphan_pause = 10ms;

/// Ends a wait for signals; from any thread.
void nudge() {
  kill(getpid(), SIGRTMIN);
}

bool may_be_granted_later(const Failure& failure) {
  return failure.agent_code == "no-quorum" || failure.agent_code == "overloaded" ||
         failure.agent_code == "timeout" || failure.agent_code == "not-ready";
}

/// What the command finds, but for the view.
std::vector<std::string> command_environment(const GroupPlace& place) {
  constexpr std::array<std::string_view, 3> own = {
      "ROLLCALL_GROUP=", "ROLLCALL_VIEW=", "ROLLCALL_ID="};
  std::vector<std::string> list = os::current_environment();
  std::erase_if(list, [&own](const std::string& text) {
    return std::ranges::any_of(own, [&](std::string_view name) { return text.starts_with(name); });
  });
  list.push_back("ROLLCALL_GROUP=" + place.group);
  list.push_back("ROLLCALL_ID=" + place.id);
  return list;
}

class Leading {
 public:
  Leading(const LeadPlan& plan, const SignalQueue& signals, Guardian& guardian,
          std::vector<pid_t> others)
      : plan_(plan),
        signals_(signals),
        guardian_(guardian),
        others_(std::move(others)),
        margin_(LeaseTerms{.ttl = plan.place.spec.ttl}.margin()),
        give_up_at_(plan.wait ? LeaseClock::now() + *plan.wait : LeaseClock::time_point::max()),
        memory_(plan.agent, plan.place.what, plan.place.group),
        lease_(plan.agent, plan.place, nudge) {}

  Outcome<ExitCode> run() {
    if (auto ended = claim()) return *ended;
    if (auto ended = await_turn()) {
      static_cast<void>(lease_.leave());
      return *ended;
    }
    return run_command();
  }

 private:
  using Ended = std::optional<Outcome<ExitCode>>;

  /// Becomes a member of the group. An id that is there already is another process's, or that of an
  /// earlier life, whose lease must end first: two processes of one id would both lead.
  Ended claim() {
    for (bool is_first = true;; is_first = false) {
      const Outcome<bool> has = try_claim();
      // An agent that has answered comes back; one that never did may have another address.
      const bool is_away = has_met_agent_ && !has && has.error().code == ExitCode::no_agent;
      if (!has && !is_away && !may_be_granted_later(has.error())) {
        return std::unexpected(has.error());
      }
      if (has && *has) return std::nullopt;
      if (is_first) {
        remark(has ? plan_.place.id + " is in " + plan_.place.group +
                         " already; waiting for its lease to end"
                   : has.error().why + "; trying again");
      }
      if (auto ended = pause(LeaseClock::now() + LeaseTerms::claim_pause)) return ended;
    }
  }

  Outcome<bool> try_claim() {
    if (plan_.once_for && !run_before_) {
      const auto last = memory_.last();
      if (!last) return std::unexpected(last.error());
      run_before_ = *last ? (*last)->view : 0;
    }
    const auto before = member_since();
    if (!before) return std::unexpected(before.error());
    if (*before) return false;
    const auto joined = lease_.join();
    if (!joined) return std::unexpected(joined.error());
    guardian_.witness(joined->incarnation);
    if (joined->incarnation != 0) return lease_.claim(*joined, joined->incarnation);
    const auto since = member_since();
    if (since && lease_.claim(*joined, *since)) return true;
    lease_.stop();
    if (!since) return std::unexpected(since.error());
    return false;
  }

  /// The view that a member of this id joined with; nothing: there is none.
  Outcome<std::optional<std::uint64_t>> member_since() {
    const auto group = agreed_group(plan_.agent, plan_.place.what, plan_.place.group);
    if (group || group.error().code != ExitCode::no_agent) has_met_agent_ = true;
    if (!group) return std::unexpected(group.error());
    return joined_with(*group, plan_.place.id);
  }

  /// Until the command may run; how to end, where it need not.
  Ended await_turn() {
    for (;;) {
      if (auto ended = await_leadership()) return ended;
      if (!plan_.once_for) return std::nullopt;
      const auto last = memory_.last();
      if (last && *last && is_enough(**last)) {
        remark("not run again: " + (*last)->by + " ran it " +
               age_text(std::chrono::system_clock::now() - (*last)->began) + " ago");
        return code(0);
      }
      if (last && token_now() == token_) return std::nullopt;
      if (!last && !may_be_granted_later(last.error()) && last.error().code != ExitCode::no_agent) {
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
    while ((token_ = token_now()) == 0) {
      if (!lease_.keeper().is_held()) {
        remark("the lease has ended; joining again");
        guardian_.witness(0);
        lease_.stop();
        if (auto ended = claim()) return ended;
        continue;
      }
      if (auto ended = pause(LeaseClock::now() + 1s)) return ended;
    }
    return std::nullopt;
  }

  /// Until the moment or any news; how to end, where a signal or the patience says so.
  Ended pause(LeaseClock::time_point until) {
    if (const auto signal = next_signal(std::min(until, give_up_at_))) return code(128 + *signal);
    if (LeaseClock::now() < give_up_at_) return std::nullopt;
    return refused(
        plan_.place.what,
        plan_.place.id + " did not become the leader of " + plan_.place.group + " within --wait",
        "'rollcall group members " + plan_.place.group + "' shows who leads");
  }

  /// The next signal for the command. As the first process of a container, or in the place of a
  /// shell that had children, this one has some to wait for that are none of its own.
  std::optional<int> next_signal(LeaseClock::time_point until, int other = -1) {
    const auto signal = signals_.wait(until - LeaseClock::now(), other);
    if (signal == SIGCHLD) reap_others();
    return signal == SIGCHLD || signal == SIGRTMIN ? std::nullopt : signal;
  }
  static void reap_others() {
    while (waitpid(-1, nullptr, WNOHANG | __WALL) > 0) {
    }
  }

  /// What the command may be begun with; 0: it may not.
  [[nodiscard]] std::uint64_t token_now() const {
    return lease_.keeper().token(LeaseClock::now() + plan_.grace);
  }
  /// So that the command has its grace and is gone before the lease could be another's.
  [[nodiscard]] LeaseClock::time_point term_at() const { return kill_at() - plan_.grace; }
  [[nodiscard]] LeaseClock::time_point kill_at() const { return lease_.keeper().deadline(); }

  Outcome<ExitCode> run_command() {
    const WallTime began = std::chrono::system_clock::now();
    guardian_.hold_until(kill_at());
    guardian_.witness(lease_.keeper().incarnation());
    guardian_.run(token_);
    const GuardianReport end = supervise();
    if (end.kind == GuardianReport::Kind::lost) end_orphans();
    if (!loss_.empty()) {
      // Without leaving: what is not this process's any more may be another's of the same id, and
      // who could not be asked to renew will not answer now.
      lease_.stop();
      return std::unexpected(Failure{.code = static_cast<ExitCode>(leadership_lost),
                                     .what = plan_.place.what,
                                     .why = loss_ + ", so the command was ended"});
    }
    const bool has_failed = end.kind == GuardianReport::Kind::failed;
    if (plan_.once_for && !has_failed && end.status == 0) remember(began);
    static_cast<void>(lease_.leave());
    if (!has_failed) return code(end.status);
    return refused(plan_.place.what,
                   std::string("cannot start a process: ") + std::strerror(end.status));
  }

  /// Until the command and everything that it started have ended; loss_ says why they had to.
  GuardianReport supervise() {
    auto gone_by = LeaseClock::time_point::max();  // after a loss
    for (;;) {
      const auto report = guardian_.report();
      if (report && report->kind == GuardianReport::Kind::stopped) {
        stop_with_command();
      } else if (report) {
        if (report->kind == GuardianReport::Kind::timed_out && loss_.empty()) loss_ = lapse_text();
        return *report;
      }
      if (loss_.empty()) {
        loss_ = loss_now();
        if (loss_.empty()) {
          guardian_.hold_until(kill_at());
        } else {
          guardian_.end();
          gone_by = std::min(LeaseClock::now() + plan_.grace, kill_at()) + margin_ / 2;
        }
      }
      if (LeaseClock::now() >= gone_by) {
        guardian_.kill();
        gone_by = LeaseClock::time_point::max();
      }
      const auto next = std::min(LeaseClock::now() + look_pause, gone_by);
      const auto signal = next_signal(next, guardian_.reports());
      if (signal) guardian_.signal(*signal);
    }
  }

  [[nodiscard]] std::string loss_now() const {
    const std::string& group = plan_.place.group;
    const GroupLease::Keeper keeper = lease_.keeper();
    if (keeper.state() == LeaseState::removed) return plan_.place.id + " was removed from " + group;
    if (keeper.leads_since() != token_) return plan_.place.id + " no longer leads " + group;
    if (keeper.token(LeaseClock::now() + plan_.grace) == 0) return lapse_text();
    return {};
  }
  [[nodiscard]] std::string lapse_text() const {
    return "the lease of " + plan_.place.id + " in " + plan_.place.group +
           " could not be renewed in time";
  }

  /// Stops the job as the terminal would have, had the command been one process group with it. The
  /// shell lets both go on. Nobody renews the lease until then.
  void stop_with_command() {
    remark("stopped; the command is killed unless this process resumes within " +
           age_text(term_at() - LeaseClock::now()));
    const auto before = std::signal(SIGTSTP, SIG_IGN);
    kill(0, SIGTSTP);  // the others of a pipeline
    std::signal(SIGTSTP, SIG_DFL);
    (void)raise(SIGTSTP);
    std::signal(SIGTSTP, before);
    guardian_.resume();
  }

  /// The guardian was killed, and the command with it. What that had started are children of this
  /// process now.
  void end_orphans() {
    remark("the process that guards the command was killed, so the command is killed too");
    while (kill_children(others_)) {
      static_cast<void>(signals_.wait(orphan_pause));
      reap_others();
    }
  }

  /// Before the next one leads.
  void remember(WallTime began) {
    const GoodRun run{.by = plan_.place.id, .view = token_, .began = began};
    for (;;) {
      const auto kept = memory_.keep(run, *plan_.once_for);
      if (kept) return;
      const bool may_try =
          may_be_granted_later(kept.error()) || kept.error().code == ExitCode::no_agent;
      if (!may_try || token_now() != token_ ||
          next_signal(LeaseClock::now() + LeaseTerms::claim_pause)) {
        return remark("the command succeeded, but another machine may run it again: " +
                      kept.error().why);
      }
    }
  }

  static Outcome<ExitCode> code(int status) { return static_cast<ExitCode>(status); }
  void remark(const std::string& text) const { cli::remark(plan_.place.what, text); }

  const LeadPlan& plan_;
  const SignalQueue& signals_;
  Guardian& guardian_;
  std::vector<pid_t> others_;  // children that were there before
  std::chrono::nanoseconds margin_;
  LeaseClock::time_point give_up_at_;
  RunMemory memory_;
  GroupLease lease_;
  bool has_met_agent_ = false;
  std::optional<std::uint64_t> run_before_;  // the view of the last good run before this wait
  std::uint64_t token_ = 0;                  // of the leadership that the command runs in
  std::string loss_;                         // why the command has to end
};

}  // namespace

Outcome<ExitCode> lead(const LeadPlan& plan) {
  // Where the parent ignored it, the kernel would tell nobody how a child ended.
  std::signal(SIGCHLD, SIG_DFL);
  // A nudge may still come when nobody waits for it any more.
  std::signal(SIGRTMIN, [](int) {});
  // Before any thread is started: signals are left to this one, and the guardian is a copy of it.
  const SignalQueue signals(
      {SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2, SIGCHLD, SIGRTMIN});
  adopt_orphans();
  std::vector<pid_t> others = own_children();
  const auto end_lease = [&plan](std::uint64_t incarnation) {
    // If this fails, the lease runs out.
    static_cast<void>(give_up_place(plan.agent, plan.place, incarnation, ReleaseCause::expired));
  };
  Guardian guardian({.command = plan.command,
                     .environment = command_environment(plan.place),
                     .blocked = signals.before(),
                     .grace = plan.grace,
                     .end_lease = end_lease});
  if (guardian.error() != 0) {
    return refused(plan.place.what,
                   std::string("cannot start a process: ") + std::strerror(guardian.error()));
  }
  return Leading(plan, signals, guardian, std::move(others)).run();
}

}  // namespace rollcall::cli
