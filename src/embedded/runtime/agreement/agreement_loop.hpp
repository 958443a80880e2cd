// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <expected>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "base/recycling.hpp"
#include "embedded/lease_server/host.hpp"
#include "embedded/runtime/agreement/agreement_news.hpp"
#include "embedded/runtime/agreement/client_checks.hpp"
#include "embedded/runtime/agreement/groups_board.hpp"
#include "embedded/runtime/agreement/job_queue.hpp"
#include "embedded/runtime/agreement/lease_witness.hpp"
#include "embedded/runtime/agreement/log_engine.hpp"
#include "embedded/runtime/agreement/shared_copies.hpp"
#include "embedded/runtime/network/agreement_stream.hpp"
#include "embedded/runtime/network/peer_links.hpp"
#include "embedded/runtime/network/resolver.hpp"
#include "protocol/consensus/coordinator/agreement.hpp"
#include "protocol/member/commands.hpp"
#include "protocol/member/log/agreement_front.hpp"
#include "protocol/member/log/detour.hpp"
#include "protocol/member/log/incident_trace.hpp"
#include "protocol/member/log/log_rules.hpp"
#include "protocol/member/log/status_pacer.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/fail_stop.hpp"
#include "system/io/process/forks.hpp"
#include "system/io/process/freeze_gate.hpp"
#include "system/io/process/thread.hpp"

namespace rollcall::runtime {

struct LeftLog;

/// The callbacks from the agreement to the node loop beside it.
///
/// Threads: called on the agreement's thread; they take effect later.
struct NodeHooks {
  std::function<void(member::Command)> command;
  std::function<void(std::vector<AgreementNews>)> tell;
};

struct AgreementSetup {
  consensus::AgreementConfig config;
  std::string cluster;  // its name
  /// The member's data directory; empty: there is none.
  std::filesystem::path directory;
  PeerLinks::Setup links;
  std::uint64_t seed = 0;
};

/// The main loop of the agreement: all its inputs and effects pass through here. It has its own
/// thread, so that thousands of clients do not delay any probe.
///
/// Inputs that arrive together form one turn. After the last of them, the agreement and the log
/// engine take turns until neither has anything left to do; then the users' callbacks run. So a
/// hundred requests cost one wake-up, not a hundred.
///
/// Order:   jobs of one priority run in the order of post(). Users are notified of a change before
///          the request that made it completes, and of both after leader() shows it.
/// Limits:  those of JobQueue.
/// Threads: open() and start() once, before all others; what is marked so on the agreement's
///          thread; the rest from any.
// NOLINTNEXTLINE(misc-multiple-inheritance): the other bases are interfaces
class AgreementLoop final : public std::enable_shared_from_this<AgreementLoop>,
                            public lease_server::Host,
                            private LogHost,
                            private PeerLinksHost,
                            private ClientChecksHost {
 public:
  /// For the jobs of each priority in one turn, and again for their answers.
  /// Raft's frames and timers come before the rest.
  static constexpr Duration job_time_max = std::chrono::milliseconds(2);
  /// So often agreement and engine go on in one turn; streams and timers come before the rest.
  static constexpr int rounds_max = 16;

  explicit AgreementLoop(const AgreementSetup& setup);
  ~AgreementLoop();

  /// `ended`: the logs that have ended since the start, the last of them just now.
  using OpenEngine = std::function<std::expected<std::unique_ptr<LogEngine>, Error>(
      boost::asio::io_context&, LogHost&, const std::vector<consensus::EndedLog>& ended)>;
  /// Errors: the engine's; then nothing was started.
  std::expected<void, Error> open(OpenEngine open_engine);
  /// Between open() and start(): the log that the data directory has; nobody: none.
  [[nodiscard]] const consensus::LogId& stored_log() const { return stored_log_; }
  void start(NodeHooks hooks);
  /// Stops the loop and fails pending requests. Waits until the data directory is released, except
  /// on the agreement's own thread, where it stops after the callback.
  void close();
  /// After an exception on one of the member's threads: stops without waiting, and names no leader
  /// from now on. close() must still follow.
  void halt(const std::string& why);
  [[nodiscard]] const io::FailStop& fail_stop() const { return room_->fail_stop; }
  [[nodiscard]] bool is_current() const { return thread_.is_current(); }

  // --- from the node loop
  void on_peers(consensus::Peers peers);
  void on_stream(AgreementStream stream);
  void on_faults(StreamFaults faults);
  /// Hands over what this member leads, then calls back, on any thread.
  void prepare_to_leave(consensus::Departure departure, const std::function<void()>& done);

  // --- for those who ask
  enum class Standing : std::uint8_t { open, closed };
  using Job = std::function<void(Standing)>;
  enum class Refusal : std::uint8_t { closed, frozen, overloaded };
  /// Runs the job on the agreement's thread, soon and once; closed: the loop has ended meanwhile.
  /// Or does not, and says why.
  std::optional<Refusal> post(Job job, Priority priority = Priority::ordinary);
  [[nodiscard]] const std::string& self() const { return self_; }
  [[nodiscard]] GroupsBoard& board() { return board_; }

  // --- on the agreement's thread, in a job that found the loop open
  using OnResult = Reply<registry::Result>;
  using OnRead = Reply<void>;
  using OnHeartbeat = Reply<registry::Heartbeat>;
  /// Each calls back once, later; never after a failure that the end of the loop is the cause of,
  /// which is given as no_leader.
  void submit(registry::Action action, Duration timeout, OnResult done) override;
  void submit_leader(const std::string& name, Duration timeout, OnResult done);
  [[nodiscard]] std::string why_not_leader(const std::string& name) const {
    return agreement_.why_not_leader(name);
  }
  void read(Duration timeout, OnRead done) override;
  /// As in consensus::Agreement.
  void recall(const std::string& group, std::uint64_t after, Duration timeout, OnRead done);
  [[nodiscard]] std::span<const registry::History> recalled() const {
    return agreement_.recalled();
  }
  void heartbeat(registry::MemberName holder, Duration timeout, OnHeartbeat done) override;
  /// Calls back when this number of voters is committed.
  void set_voters(std::uint8_t wanted, Duration timeout, OnRead done);
  /// Creates the Raft log. Calls back with the step at which the request is over, or has run out.
  void found(Instant until, std::function<void(consensus::Founding)> done);
  [[nodiscard]] const consensus::Agreement& agreement() const { return agreement_; }
  [[nodiscard]] const registry::Registry& registry() const override {
    return agreement_.registry();
  }
  [[nodiscard]] std::string own_address() const override;
  [[nodiscard]] SharedCopies& copies() { return copies_; }
  [[nodiscard]] CopyBudget& copy_budget() { return copy_budget_; }
  [[nodiscard]] LeaseWitness& witness() { return witness_; }
  bool watch_process(const registry::MemberName& holder,
                     const member::ProcessName& process) override {
    return witness_.watch(holder, process);
  }
  bool watch_sender(const registry::MemberName& holder,
                    const lease_server::WitnessedRequest& request) override {
    return witness_.tethers().watch(holder, request);
  }
  void watch_restart(const registry::MemberName& holder, bool ends_lease) override {
    witness_.set_own(holder, ends_lease);
  }
  [[nodiscard]] Instant now() const override { return io::current_instant(); }
  void end_lease(const registry::Dismiss& dismiss) override;
  void report_lapse(const registry::MemberName& holder) override;
  /// As `rollcall restore` takes it.
  [[nodiscard]] std::string backup(Consistency consistency) const;
  /// Only `Consistency::stored` may show registry() while the gate is closed.
  [[nodiscard]] const member::ReadGate& read_gate() const { return front_.gate(); }
  [[nodiscard]] const registry::Registry* readable_registry() const override {
    return !is_stopped_ && read_gate().is_open() ? &registry() : nullptr;
  }
  /// Empty if the copy is not known to have been up to date.
  [[nodiscard]] std::optional<Duration> stale_for() const;
  [[nodiscard]] std::optional<Error> stale_error() const override;
  [[nodiscard]] consensus::Reason trouble() const override { return status().trouble; }
  /// Calls back, usually at once, when this member has the writes to this topic that it put
  /// off. The loop may have stopped by then.
  template <class Call>
  void when_caught_up(consensus::Topic topic, Priority priority, Call call) {
    engine_->attend(topic);
    if (!engine_->is_catching_up(topic)) return call();
    catching_up_[topic].emplace_back(priority, std::move(call));
  }
  void catch_up(consensus::Topic topic, std::function<void()> done) override {
    when_caught_up(topic, Priority::urgent, std::move(done));
  }
  /// For work in slices: one slice runs between two turns. It is called until it returns
  /// true, and only then does the next begin.
  void run_later(std::function<bool()> slice);
  /// At most once in each Timing::warning_interval.
  void warn_of_overload(const std::string& message);
  [[nodiscard]] bool is_stopped() const override { return is_stopped_; }

 private:
  struct Write {
    OnResult done;
    Instant begun = io::current_instant();
  };
  /// As a std::function, it would cost each write an allocation.
  struct WriteAnswer {
    OnResult done;
    std::expected<registry::Result, consensus::RequestFailure> result;

    void operator()() { done(std::move(result)); }
  };

  /// Shared with the thread.
  struct Room {
    boost::asio::io_context io{1};
    boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{
        io.get_executor()};
    io::FailStop fail_stop;
  };
  template <class Answer>
  using Waiting = RecyclingMap<consensus::RequestToken, Answer>;

  // LogHost
  void want_turn() override;
  void on_log(consensus::LogEvent event) override;
  void send(const std::string& to, consensus::Frame frame) override;
  void warn(std::string message) override;
  [[nodiscard]] const registry::Registry* applied_state() const override {
    const bool is_whole = !is_stopped_ && !is_between_logs_ && agreement_.stopped_at() == never;
    return is_whole ? &registry() : nullptr;
  }
  // PeerLinksHost
  void on_peer_frame(const std::string& from, consensus::Frame frame) override;
  void on_peer_unreachable(const std::string& peer) override;
  void on_links_full(std::size_t count) override;
  // ClientChecksHost, which has warn() too
  void on_check_failed(const registry::LeaseName& lease) override;

  template <class Call>
  void post_weakly(Call call);
  void post_turn();
  template <class Input>
  void drive(Input input);
  /// Later, and only if the log is still the present one.
  void drive_in_this_log(std::function<void(Instant)> input);
  void end_leases(const TetherWitness::Holders& holders);
  void take_turn();
  void take_round();
  void run_jobs();
  bool has_jobs();
  std::optional<Job> take_job(Priority priority);
  void post_slice();
  void resume_readers();
  void give_answers(Duration time_max);
  void give_all_answers() { give_answers(std::chrono::hours(1)); }
  void take_peers();
  void answer_founders(Instant now);
  void take_frame(const std::string& from, consensus::Frame frame);
  void request_stop();
  void on_exception() noexcept;
  void stop();
  void refuse_all();
  void tell_leavers();
  void arm_timer();
  void on_timer();
  template <class Answer, class Result>
  void answer(Waiting<Answer>& waiting, consensus::RequestToken token, Result result,
              Priority priority);

  // agreement_loop_change.cpp
  void leave_log(const consensus::Ended& ended);
  void put_aside(const consensus::Ended& ended, const std::shared_ptr<const LeftLog>& left);
  void forget_log();
  void open_next_log();
  void leave_with_engine(consensus::Departure departure);
  template <class Call>
  void call_later(Duration after, Call call);

  void note_changes(Instant now);
  void note_change(const registry::ViewDelta& delta, Instant now);
  void note_drain(const registry::MemberName& member);
  void note_condemnation(const registry::Condemnation& condemnation, Instant now);
  void note_loss(const registry::Loss& loss, Instant now);
  void announce(const member::AgreementFront::News& news);
  [[nodiscard]] consensus::LogStatus status() const;
  void publish(Instant now);
  void note_incidents(const consensus::LogStatus& status, Instant now);
  void attend_to_watches(Instant now);
  void publish_standing(const consensus::LogId& log);

  void perform(consensus::ProposeToLog& effect);
  void perform(consensus::ReadFromLog& effect);
  void perform(consensus::SendToMember& effect);
  void perform(consensus::Answered& effect);
  void perform(consensus::ReadAnswered& effect);
  void perform(consensus::HeartbeatAnswered& effect);
  void perform(consensus::Changed& effect);
  void perform(consensus::Reset& effect);
  void perform(consensus::LeaderNews& effect);
  void perform(consensus::BeginCheck& effect);
  void perform(consensus::EndCheck& effect);
  void perform(consensus::BeginNewLife& effect);
  void perform(consensus::StoreHistory& /*effect*/) {}  // note_changes() has seen to it
  void perform(consensus::LoadHistory& effect);

  std::shared_ptr<Room> room_;
  std::string self_;
  GroupsBoard board_;
  NodeHooks hooks_;
  io::FreezeGate gate_;
  io::ForkMark fork_;
  std::atomic<bool> is_frozen_ = false;
  std::atomic<bool> is_closing_ = false;
  std::atomic<bool> is_closed_ = false;  // close() was called

  // What other threads leave here.
  std::mutex mutex_;
  JobQueue<Job> jobs_;
  std::atomic<bool> is_turn_posted_ = false;
  std::optional<consensus::Peers> new_peers_;

  // The agreement's thread only.
  consensus::Agreement agreement_;
  member::AgreementFront front_{agreement_, self_};
  consensus::AgreementEffects effects_;
  std::size_t noted_ = 0;  // effects already looked through for changes
  PeerLinks links_;
  member::Detour detour_{self_};
  Resolver resolver_;
  ClientChecks checks_;
  LeaseWitness witness_;
  SharedCopies copies_;
  CopyBudget copy_budget_;
  std::unique_ptr<LogEngine> engine_;
  AgreementSetup setup_;
  consensus::LogId stored_log_;
  OpenEngine open_engine_;
  std::vector<consensus::EndedLog> ended_;
  bool is_between_logs_ = false;
  consensus::Peers peers_;
  bool is_stopped_ = false;
  bool wants_turn_ = false;  // something is left to do
  bool has_turn_ = false;    // it will be done in a turn that is posted, or under way

  Waiting<Write> results_;
  Waiting<OnRead> reads_;
  Waiting<OnHeartbeat> heartbeats_;
  /// Of users, in order; made at the end of a turn.
  std::vector<std::function<void()>> calls_;
  /// They follow calls_, as far as there is time. Reads do their work here, and so are not urgent.
  JobQueue<std::variant<std::function<void()>, WriteAnswer>> answers_;
  std::map<consensus::Topic, std::vector<std::pair<Priority, std::function<void()>>>> catching_up_;
  Instant attend_at_{};
  std::deque<std::function<bool()>> slices_;
  Instant next_overload_warning_{};
  std::vector<AgreementNews> news_;
  std::vector<std::pair<Instant, std::function<void(consensus::Founding)>>> founders_;
  std::vector<std::function<void()>> leavers_;
  consensus::Departure departure_ = consensus::Departure::stop;

  std::optional<LogEngine::Standing> standing_;  // as the others were told
  member::StatusPacer pacer_;
  member::GroupTrace trace_;
  member::IncidentTrace incidents_{self_};
  boost::asio::steady_timer timer_;
  Instant armed_for_ = never;

  io::Thread thread_;
};

/// Gives the agreement one input. What it asks for is done when the turn comes, after all other
/// inputs that are here already.
template <class Input>
void AgreementLoop::drive(Input input) {
  if (is_stopped_) return;
  pacer_.on_input();
  const Instant now = io::current_instant();
  agreement_.set_wall_clock(now, std::chrono::system_clock::now());
  input(now);
  note_changes(now);
  want_turn();
}

}  // namespace rollcall::runtime
