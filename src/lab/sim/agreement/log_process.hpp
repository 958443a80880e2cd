// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <deque>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "lab/sim/agreement/disk.hpp"
#include "lab/sim/agreement/observer.hpp"
#include "lab/sim/world/world.hpp"
#include "protocol/consensus/coordinator/agreement.hpp"
#include "protocol/member/commands.hpp"
#include "protocol/member/log/agreement_front.hpp"
#include "protocol/member/log/detour.hpp"
#include "protocol/member/log/incident_trace.hpp"
#include "protocol/member/log/log_rules.hpp"
#include "protocol/member/log/status_pacer.hpp"

namespace rollcall::sim::agreement {

/// Why a member's registry stops while its Raft goes on.
enum class Defect : std::uint8_t {
  none,
  /// It stops at the first command or snapshot, and tells the others.
  unreadable_log
};

/// What the agreement thread is in an agent: the replica and the agreement of one member, from its
/// start to its end, or to the end of its log.
///
/// It performs effects as replica.hpp and agreement.hpp ask: each once, in order, before the next
/// input. What is decided between them is in member/log.
class LogProcess {
 public:
  template <class Value>
  using Answer = std::function<void(const std::expected<Value, consensus::RequestFailure>&)>;

  /// All of it outlives the process.
  struct Surroundings {
    World& world;
    HostId host;
    Run run;
    const Observers& observers;
    Prng& prng;
    VirtualDisk& disk;
    /// Calls back when the disk has had its time for one write.
    std::function<void(Fabric::Task)> after_write;
    std::function<void(const std::string& to, ByteVector frame)> send;
    std::function<void(member::Command)> command;
    std::function<void(const consensus::Ended&)> on_ended;
    /// False once this process has ended.
    std::function<bool()> exists;
  };
  struct Setup {
    consensus::ReplicaConfig replica;
    member::LogDirectory directory;
    consensus::AgreementConfig agreement;
    bool votes_from_memory = false;
    Defect defect = Defect::none;
  };

  /// Null if the disk has what no replica could have written; the observer is told.
  static std::unique_ptr<LogProcess> create(Surroundings around, const Setup& setup);
  LogProcess(Surroundings around, const Setup& setup, consensus::Replica replica);
  void start();

  void on_peers(const consensus::Peers& peers);
  void on_frame(const std::string& from, consensus::Frame frame);
  void on_unreachable(const std::string& peer);
  void prepare_to_leave(consensus::Departure departure);
  /// As `rollcall bootstrap`. The replica's founding() tells what becomes of it.
  void found(Duration timeout);
  [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }
  void pause();
  void resume();

  void join(registry::Join join, Duration timeout, Answer<registry::Result> answer);
  void leave(registry::Leave leave, Duration timeout, Answer<registry::Result> answer);
  /// Any command of a client.
  void submit(registry::Action action, Duration timeout, Answer<registry::Result> answer);
  /// As an operator does who knows that its work has ended.
  void remove(registry::MemberName name, Duration timeout, Answer<registry::Result> answer) {
    submit(registry::Dismiss{std::move(name), registry::Dismiss::Reason::remove_now}, timeout,
           std::move(answer));
  }
  void end_lease(const registry::MemberName& holder) {
    end_lease({holder, registry::Dismiss::Reason::process_ended});
  }
  void end_lease(const registry::Dismiss& dismiss);
  void report_lapse(const registry::MemberName& holder);
  /// join(), with the origin that an agent adds.
  void join_as(std::string token_name, registry::Join join, Duration timeout,
               Answer<registry::Result> answer);
  void read(Duration timeout, Answer<const registry::Registry*> answer);
  void recall(const std::string& group, std::uint64_t after, Duration timeout,
              Answer<const registry::Registry*> answer);
  void set_voters(std::uint8_t wanted, Duration timeout, Answer<const registry::Registry*> answer);
  void heartbeat(registry::MemberName member, Duration timeout, Answer<registry::Heartbeat> answer);
  /// As a watcher or a local read does. The replica says when it has caught up.
  void attend(consensus::Topic topic = consensus::Topic::all);
  void fail_check(const registry::LeaseName& lease);

  [[nodiscard]] const consensus::Replica& replica() const { return replica_; }
  [[nodiscard]] const registry::Registry& registry() const { return agreement_.registry(); }
  [[nodiscard]] std::span<const registry::History> recalled() const {
    return agreement_.recalled();
  }
  [[nodiscard]] const consensus::Leadership& leadership() const { return agreement_.leadership(); }
  [[nodiscard]] consensus::LogStatus status() const {
    return front_.status(replica_.status(local()), local());
  }
  /// What /readyz and the other readers see, which can be older than status().
  [[nodiscard]] const consensus::LogStatus& published() const { return published_; }
  /// What an agent would have logged.
  [[nodiscard]] const member::Incidents& incidents() const { return incidents_; }
  /// As readers are told it.
  [[nodiscard]] std::optional<Duration> stale_for() const;
  /// Whether readers are given the leader that front() has announced.
  [[nodiscard]] bool names_leader() const;
  [[nodiscard]] const member::AgreementFront& front() const { return front_; }
  [[nodiscard]] const std::set<registry::LeaseName>& checks() const { return checks_; }

 private:
  enum class From : std::uint8_t { world, client };
  using Input = std::function<void()>;
  template <class Value>
  using Waiting = std::map<consensus::RequestToken, Answer<Value>>;

  [[nodiscard]] Instant local() const { return clock_.local(around_.world.now()); }
  void give(Input input, From from = From::world);
  /// If this process still runs then.
  [[nodiscard]] Fabric::Task later(Input input) const;
  template <class Call>
  void to_replica(Call call);
  template <class Call>
  void to_agreement(Call call);
  template <class Value, class Ask>
  void ask(Waiting<Value>& waiting, Duration timeout, Answer<Value> answer, Ask asked);
  template <class Value, class Result>
  void answer(Waiting<Value>& waiting, consensus::RequestToken token, const Result& result);
  void take_frame(const std::string& from, consensus::Frame frame);
  void settle();
  void give_events();
  void advertise();
  void arm_timer();
  void on_timer();
  void publish();
  void broken(const std::string& what) const {
    around_.observers.tell(&Observer::on_broken, around_.run, what);
  }

  // log_process_effects.cpp
  void perform_all(consensus::ReplicaEffects& effects);
  void perform_all(consensus::AgreementEffects& effects);
  void perform(consensus::SendFrame& one) { send(one.to, one.frame); }
  void perform(consensus::KeepLog& keep) { put(keep); }
  void perform(raft::Store& store) { put(std::move(store)); }
  void perform(raft::StoreChunk& chunk) { put(std::move(chunk)); }
  void perform(consensus::SendRaftChunk& one);
  void perform(raft::TakeSnapshot& take) { events_.emplace_back(std::move(take)); }
  void perform(consensus::SendFetchedPiece& one);
  void perform(consensus::GiveUpSnapshot& give_up);
  void perform(consensus::Warn& warn) { warnings_.push_back(std::move(warn.message)); }
  void perform(consensus::LogEvent& event) { events_.emplace_back(std::move(event)); }
  void perform(consensus::ProposeToLog& propose);
  void perform(consensus::ReadFromLog& read);
  void perform(consensus::SendToMember& one) { send(one.to, one.frame); }
  void perform(consensus::Answered& answered);
  void perform(consensus::ReadAnswered& answered);
  void perform(consensus::HeartbeatAnswered& answered);
  void perform(consensus::Changed& changed) const;
  void perform(consensus::Reset& reset);
  void perform(consensus::LeaderNews&) { pacer_.hurry(); }
  void perform(consensus::BeginCheck& begin);
  void perform(consensus::EndCheck& end);
  void perform(consensus::StoreHistory& store) { put(std::move(store.page)); }
  void perform(consensus::LoadHistory& load);
  void perform(consensus::BeginNewLife& begin) const;
  void send(const std::string& to, const consensus::Frame& frame);
  void save_snapshot(const raft::TakeSnapshot& take);
  void put(DiskWrite write);
  void serve_disk();
  void on_written(const VirtualDisk::Ended& ended);

  Surroundings around_;
  Setup setup_;
  HostClock clock_;
  consensus::Replica replica_;
  consensus::Agreement agreement_;
  member::AgreementFront front_{agreement_, setup_.agreement.self};
  member::StatusPacer pacer_;
  consensus::LogStatus published_;
  Instant published_at_{};
  /// What the log has delivered and the agreement was not given yet.
  std::deque<std::variant<consensus::LogEvent, raft::TakeSnapshot>> events_;
  consensus::Peers peers_;
  member::Detour detour_{setup_.replica.self};
  member::IncidentTrace incident_trace_{setup_.replica.self};
  member::Incidents incidents_;
  std::optional<member::Advertisement> advertised_;
  std::set<registry::LeaseName> checks_;
  std::vector<std::string> warnings_;

  Waiting<registry::Result> writes_;
  Waiting<const registry::Registry*> reads_;
  Waiting<registry::Heartbeat> heartbeats_;

  bool is_paused_ = false;
  std::vector<std::pair<From, Input>> held_;  // what came while it was paused
  Instant timer_at_ = never;
  Instant last_timer_{};
  std::size_t timers_in_a_row_ = 0;  // at the same moment
};

template <class Call>
void LogProcess::to_replica(Call call) {
  consensus::ReplicaEffects effects;
  call(local(), effects);
  perform_all(effects);
}

}  // namespace rollcall::sim::agreement
