// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/replica.hpp"

#include <concepts>

#include "base/check.hpp"
#include "base/cluster_id.hpp"
#include "protocol/consensus/replica/cluster_change.hpp"
#include "protocol/consensus/replica/disk_warnings.hpp"
#include "protocol/consensus/replica/fetch_server.hpp"
#include "protocol/consensus/replica/fetcher.hpp"
#include "protocol/consensus/replica/fork_alarm.hpp"
#include "protocol/consensus/replica/founding_warnings.hpp"
#include "protocol/consensus/replica/read_index.hpp"
#include "protocol/consensus/replica/status_reporter.hpp"

namespace rollcall::consensus {

/// Connects the parts. Each part uses only those above it. An input goes to the parts that it
/// concerns, and then each part's tick() does whatever has become due.
class Replica::State final : public LocalLog::Listener {
 public:
  State(const ReplicaConfig& config, LogId id, std::optional<raft::Raft> raft, Instant now)
      : context{.config = config,
                .prng = Prng(hash_combine(config.seed, hash_bytes(config.self))),
                .now = now,
                .clock_seconds = config.unix_seconds,
                .clock_read_at = now},
        log(context, *this, id, std::move(raft)) {}

  ReplicaContext context;
  LocalLog log;
  ForkAlarm alarm{context, log};
  LeaderTracker leader{context, log};
  Bootstrap bootstrap{context, log};
  ClusterChange change{context, log, leader};
  ReadIndex reads{context, log, leader};
  Fetcher fetcher{context, log, leader, reads};
  FetchServer server{context, log, leader};
  Autopilot autopilot{context, log, leader};
  StatusReporter reporter{context, log, leader, bootstrap, autopilot};
  DiskWarnings warnings{context, log};
  FoundingWarnings founding_warnings{context, log, bootstrap};

  template <class Handler>
  void input(Instant now, ReplicaEffects& effects, Handler handler) {
    ROLLCALL_CHECK(now >= context.now);
    autopilot.before_input(now);
    context.now = now;
    context.effects = &effects;
    if (!std::exchange(has_started_, true)) start();
    handler();
    tick();
    context.effects = nullptr;
  }

  [[nodiscard]] Instant next_deadline() const {
    if (!has_started_) return context.now;
    return std::min({log.next_deadline(), bootstrap.next_deadline(), change.next_deadline(),
                     fetcher.next_deadline(), server.next_deadline(), reads.next_deadline(),
                     autopilot.next_deadline(), founding_warnings.next_deadline()});
  }

  void check_invariants() const {
    if (has_started_) log.check_invariants();
    fetcher.check_invariants();
    server.check_invariants();
    reads.check_invariants();
  }

  void propose(ProposalToken token, SharedBytes command) {
    change.on_proposal(command);
    std::optional<LogRefusal> refusal;
    if (command.size() > context.config.raft.command_bytes_max) {
      refusal = LogRefusal::too_large;
    } else if (log.leads()) {
      refusal = log.append(std::move(command));
    } else if (const std::string_view to = leader.name(); !to.empty()) {
      context.send(to,
                   ProposeFrame{.log = log.id(), .token = token, .command = std::move(command)});
    } else {
      refusal = LogRefusal::no_leader;
    }
    if (refusal) context.emit(ProposalRefused{.token = token, .why = *refusal});
  }

  void on_frame(const std::string& from, Frame& frame) {
    alarm.before_frame(from, frame);
    if (context.fork) return;
    if (from == context.config.self) {
      ++context.counters.frames_misdirected;
    } else {
      std::visit([&](auto& one) { handle(from, one); }, frame);
      alarm.after_frame(from);
    }
  }

  void on_elected() override { autopilot.on_elected(); }
  void on_not_leader() override { autopilot.on_not_leader(); }
  void on_transfer_failed() override { autopilot.wake(); }
  void on_membership_committed() override {
    if (log.leads()) autopilot.wake();
  }
  void on_read_result(raft::ReadId id, std::optional<raft::Index> index) override {
    reads.on_result(id, index);
  }

 private:
  using From = const std::string&;

  void start() {
    log.deliver_stored_snapshot();
    if (context.fork) context.add(Warn{to_text(context.fork)});
    const auto& [left, successor] = context.config.left;
    if (!log.id().is_nobody() || successor.is_nobody()) return;
    log.adopt(successor);
    if (!are_related(left, successor)) context.tentative = Tentative::adopted;
  }

  void tick() {
    bootstrap.tick();
    log.tick();
    leader.tick();
    change.tick();
    autopilot.tick();
    fetcher.tick();
    if (auto next = leader.change()) {
      const std::string& before = leader.published().leader;
      if (next->leader != before) reads.on_leader_lost(before);
      leader.publish(std::move(*next));
      server.on_leadership_changed();
    }
    reporter.tick();
    warnings.tick();
    founding_warnings.tick();
    reads.tick();
    server.tick();
    check_invariants();
  }

  void handle(From from, RaftFrame& frame) { log.on_raft_frame(from, frame); }
  void handle(From from, BeginAsk& frame) { bootstrap.on_ask(from, frame); }
  void handle(From from, BeginReply& frame) { bootstrap.on_reply(from, frame); }
  void handle(From from, ReadFrame& frame) { reads.on_request(from, frame); }
  void handle(From from, ReadReply& frame) { reads.on_reply(from, frame); }
  void handle(From from, Fetch& frame) { server.on_fetch(from, frame); }
  void handle(From from, FetchReply& frame) { fetcher.on_reply(from, frame); }
  void handle(From, WantVoters& frame) {
    if (log.accepts(frame.log) && log.leads()) autopilot.want_voters(frame.wanted);
  }
  void handle(From from, ProposeFrame& frame) {
    change.on_proposal(frame.command);
    std::optional<LogRefusal> refusal = LogRefusal::no_leader;
    if (log.accepts(frame.log) && log.leads()) refusal = log.append(std::move(frame.command));
    log.flush();
    if (refusal) context.send(from, ProposeRefused{.token = frame.token, .why = *refusal});
  }
  void handle(From, ProposeRefused& frame) const {
    context.emit(ProposalRefused{.token = frame.token, .why = frame.why});
  }
  template <class Other>
    requires std::constructible_from<std::variant<Renew, RenewReply, CutReport, CheckFailed, Relay,
                                                  HistoryRequest, HistoryReply>,
                                     Other>
  void handle(From, Other&) {
    ++context.counters.frames_misdirected;
  }

  bool has_started_ = false;  // there was an input
};

std::expected<Replica, raft::RestoreError> Replica::create(const ReplicaConfig& config,
                                                           ReplicaStored stored, Instant now) {
  if (!config.timing.is_ordered()) return std::unexpected(raft::RestoreError::config);
  std::optional<raft::Raft> raft;
  if (config.raft.self != raft::VoterId::nobody) {
    // A directory that has a log without its id lost a part of what it had.
    const bool empty = stored.raft.entries.empty() && !stored.raft.snapshot;
    if (stored.log.is_nobody() && !empty) return std::unexpected(raft::RestoreError::gap);
    raft::Config timed = config.raft;
    timed.election_timeout = config.timing.election_timeout;
    timed.election_backoff_max = config.timing.election_backoff_max();
    timed.heartbeat_interval = config.timing.heartbeat_interval();
    timed.contact_window = config.timing.contact_window();
    auto made = raft::Raft::create(timed, std::move(stored.raft),
                                   hash_combine(config.seed, hash_bytes("raft")), now);
    if (!made) return std::unexpected(made.error());
    raft.emplace(std::move(*made));
  }
  auto state = std::make_unique<State>(config, stored.log, std::move(raft), now);
  if (stored.fork) state->alarm.resume(std::move(stored.fork));
  return Replica(std::move(state));
}

Replica::Replica(std::unique_ptr<State> state) : state_(std::move(state)) {}
Replica::~Replica() = default;
Replica::Replica(Replica&&) noexcept = default;
Replica& Replica::operator=(Replica&&) noexcept = default;

void Replica::set_clock(std::uint64_t unix_seconds, Instant now) {
  state_->context.clock_seconds = unix_seconds;
  state_->context.clock_read_at = now;
}

void Replica::on_peers(const Peers& peers, Instant now, ReplicaEffects& effects) {
  state_->input(now, effects, [&] {
    const std::optional<Life> leader_before = state_->log.leader_life();
    state_->context.peers = peers;
    state_->log.on_peers(leader_before);
    state_->alarm.on_peers();
    state_->autopilot.on_peers();
    state_->fetcher.on_peers();
  });
}

void Replica::on_frame(const std::string& from, Frame frame, Instant now, ReplicaEffects& effects) {
  state_->input(now, effects, [&] { state_->on_frame(from, frame); });
}

void Replica::on_unreachable(const std::string& peer, Instant now, ReplicaEffects& effects) {
  state_->input(now, effects, [&] {
    state_->server.drop(peer);
    state_->fetcher.on_unreachable(peer);
    state_->reads.on_leader_lost(peer);
  });
}

void Replica::on_stored(raft::StoreId id, Instant now, ReplicaEffects& effects) {
  state_->input(now, effects, [&] { state_->log.input(&raft::Raft::on_stored, id); });
}
void Replica::on_store_refused(raft::StoreId id, Instant now, ReplicaEffects& effects) {
  state_->input(now, effects, [&] { state_->log.input(&raft::Raft::on_store_refused, id); });
}
void Replica::on_chunk_stored(raft::ChunkId id, Instant now, ReplicaEffects& effects) {
  state_->input(now, effects, [&] { state_->log.input(&raft::Raft::on_chunk_stored, id); });
}
void Replica::on_chunk_refused(raft::ChunkId id, Instant now, ReplicaEffects& effects) {
  state_->input(now, effects, [&] { state_->log.input(&raft::Raft::on_chunk_refused, id); });
}
void Replica::on_snapshot_saved(std::uint64_t size, Instant now, ReplicaEffects& effects) {
  state_->input(now, effects, [&] { state_->log.input(&raft::Raft::on_snapshot_saved, size); });
}
void Replica::on_snapshot_failed(Instant now, ReplicaEffects& effects) {
  state_->input(now, effects, [&] { state_->log.input(&raft::Raft::on_snapshot_failed); });
}

void Replica::propose(std::span<const Proposal> proposals, Instant now, ReplicaEffects& effects) {
  state_->input(now, effects, [&] {
    for (const auto& [token, command, term] : proposals) {
      registry::for_each_group(command,
                               [&](std::string_view group) { attend(topic_of(group), now); });
      const bool leads_that_term = state_->log.leads() && raft()->term() == raft::Term{term};
      if (term == 0 || leads_that_term) state_->propose(token, command);
    }
    state_->log.flush();
  });
}

void Replica::read(ReadToken token, Instant now, ReplicaEffects& effects) {
  state_->input(now, effects, [&] { state_->reads.read(token); });
}

bool Replica::attend(Topic topic, Instant now) {
  return state_->fetcher.attend(topic, now);
}

void Replica::set_waiting_since(Instant since) {
  state_->fetcher.set_waiting_since(since);
}

bool Replica::is_catching_up(Topic topic) const {
  return state_->fetcher.is_catching_up(topic);
}
void Replica::prepare_to_leave(Instant now, ReplicaEffects& effects, Departure departure) {
  state_->input(now, effects, [&] { state_->autopilot.prepare_to_leave(departure); });
}
void Replica::want_voters(std::uint8_t wanted, Instant now, ReplicaEffects& effects) {
  state_->input(now, effects, [&] { state_->autopilot.want_voters(wanted); });
}

Founding Replica::found(Instant until, Instant now, ReplicaEffects& effects) {
  Founding step{};
  state_->input(now, effects, [&] { step = state_->bootstrap.request(until); });
  return step;
}
Founding Replica::founding() const {
  return state_->bootstrap.progress();
}

void Replica::on_deadline(Instant now, ReplicaEffects& effects) {
  state_->input(now, effects, [&] {
    const bool is_due = raft() != nullptr && now >= raft()->next_deadline();
    if (is_due) state_->log.input(&raft::Raft::on_deadline);
  });
}

Instant Replica::next_deadline() const {
  return state_->next_deadline();
}
LogStatus Replica::status(Instant now) const {
  return state_->reporter.status(now);
}
bool Replica::has_handed_over() const {
  return state_->autopilot.has_handed_over();
}
bool Replica::gives_up_vote() const {
  return state_->autopilot.gives_up_vote();
}
bool Replica::has_seen_fork() const {
  return state_->alarm.is_witness();
}
bool Replica::is_tentative() const {
  return state_->context.tentative != Tentative::no;
}
bool Replica::is_stopping() const {
  return state_->autopilot.is_stopping();
}

const std::string& Replica::source() const {
  return state_->fetcher.source();
}

const ReplicaConfig& Replica::config() const {
  return state_->context.config;
}

const LogId& Replica::log() const {
  return state_->log.id();
}
LogId Replica::announced_log() const {
  return state_->log.announced_id();
}
const ReplicaCounters& Replica::counters() const {
  return state_->context.counters;
}
const raft::Raft* Replica::raft() const {
  return state_->log.raft();
}
void Replica::check_invariants() const {
  state_->check_invariants();
}

}  // namespace rollcall::consensus
