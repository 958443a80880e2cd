// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <atomic>
#include <expected>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "daemon/agent/api/agent_port.hpp"
#include "daemon/agent/api/routing/cluster_gate.hpp"
#include "daemon/agent/auth/audit.hpp"
#include "daemon/agent/auth/certificate_watch.hpp"
#include "daemon/agent/auth/sign_in.hpp"
#include "daemon/agent/auth/token_gate.hpp"
#include "daemon/agent/auth/token_log.hpp"
#include "daemon/agent/config/config.hpp"
#include "daemon/agent/handlers/event_handlers.hpp"
#include "daemon/agent/handlers/query_answerers.hpp"
#include "daemon/agent/lifecycle/discovery_ports.hpp"
#include "daemon/agent/lifecycle/main_loop.hpp"
#include "daemon/agent/logs/log_answers.hpp"
#include "daemon/agent/telemetry/agent_limits.hpp"
#include "daemon/agent/telemetry/log.hpp"
#include "daemon/agent/telemetry/metrics.hpp"
#include "daemon/agent/telemetry/stats.hpp"
#include "daemon/agent/telemetry/token_traffic.hpp"
#include "daemon/agent/telemetry/view_log.hpp"
#include "embedded/runtime/embedding/agent_monitor.hpp"
#include "rollcall/agent.hpp"
#include "system/http/router.hpp"
#include "system/http/server.hpp"

namespace rollcall::agent {

/// Why an agent could not start.
struct StartFailure {
  int exit_code = 1;
  /// "agent: cannot bind …; choose another --bind", without the program's name.
  std::string text;
};

/// A configuration that readers on other threads may hold while it is replaced.
class SharedConfig {
 public:
  explicit SharedConfig(Config config) { set(std::move(config)); }
  [[nodiscard]] std::shared_ptr<const Config> get() const {
    const std::scoped_lock lock(mutex_);
    return config_;
  }
  void set(Config config) {
    auto next = std::make_shared<const Config>(std::move(config));
    const std::scoped_lock lock(mutex_);
    config_ = std::move(next);
  }

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const Config> config_;
};

/// One member with its HTTP API and its words in the log: all rooms put together.
///
/// Order:   the API's port is taken first and answers last, so that an agent which cannot start
///          was never seen by the cluster, and one that answers is in it.
/// Threads: the main one, except where the parts say so.
class RunningAgent {
 public:
  static std::expected<std::unique_ptr<RunningAgent>, StartFailure> start(
      Config config, std::vector<std::string> seeds, Log& log, MainLoop& loop);
  ~RunningAgent();
  RunningAgent(const RunningAgent&) = delete;
  RunningAgent& operator=(const RunningAgent&) = delete;

  /// Logs what has changed since the last call, and a STATS line when one is due.
  void tick(MainLoop::Clock::time_point now);
  /// When tick() has something to do.
  [[nodiscard]] MainLoop::Clock::time_point next_tick() const;

  /// Takes over the services and handlers; after an error, neither. Call it before config() is set.
  std::expected<void, Error> reload(const Settings& settings);

  /// Leaves the cluster; waits for it at most as long as the leave may take. False when a further
  /// signal came, which wants the end at once.
  bool leave(bool is_restart);
  /// Ends the API, then the member.
  void stop();

  /// Why DNS and services cannot be used yet; empty if they can.
  [[nodiscard]] std::string why_services_wait() const;

  [[nodiscard]] SharedConfig& config() { return config_; }
  /// When something last happened in the cluster.
  [[nodiscard]] MainLoop::Clock::time_point last_event() const {
    const std::scoped_lock lock(events_mutex_);
    return last_event_;
  }

 private:
  RunningAgent(Config config, std::vector<std::string> seeds, Agent agent, Log& log,
               MainLoop& loop);
  void complain(const std::string& trouble) { log_.write(LogLevel::error, trouble); }
  [[nodiscard]] bool knows_services() const { return agent_.knows_services() || is_whole_cluster_; }
  void look_whether_alone(const Status& status);
  void serve(std::unique_ptr<http::Server> server);
  void ask_for_tokens(const Settings& settings);
  /// For metrics and the log; never null. Only the server's thread may call it.
  SharedToken client_of(const http::Request& request);
  void begin_to_answer();
  /// There may be news for those who wait for them.
  void wake_readers();
  void use_tls(const io::TlsIdentity& identity);
  void begin_event_log();
  void log_new_events();
  void log_event(const Event& event, std::string& lines);
  void log_phase(Phase phase) const;
  void log_join_stages(const Status& status);
  void log_voters();
  void log_missing_log();
  /// Logs how far this member has come on its way in, if that has changed.
  void look(MainLoop::Clock::time_point now);

  Log& log_;
  MainLoop& loop_;
  std::shared_ptr<LogQueue> queued_log_;
  Audit audit_{queued_log_};
  TokenTraffic traffic_;
  TokenLog token_log_{queued_log_};
  std::vector<std::string> seeds_;
  Agent agent_;
  runtime::AgentMonitor monitor_{agent_};
  AgentLimits limits_;
  SharedConfig config_;
  AgentPort port_;
  /// The log has no other member, as after `recover`, so the peers that it remembers do not count.
  std::atomic<bool> is_whole_cluster_ = false;
  Metrics metrics_;
  http::BrowserGuard::OwnNames own_names_;
  ClusterGate cluster_gate_{[this] { return monitor_.log(); },
                            [this] { return agent_.status().other_clusters; }};
  std::optional<http::Router> router_;
  std::optional<TokenGate> gate_;
  std::optional<SignIn> sign_in_;
  std::unique_ptr<http::Server> server_;
  DiscoveryPorts ports_;
  std::optional<EventHandlers> handlers_;
  std::optional<QueryAnswerers> answerers_;
  std::optional<LogAnswers> logs_;
  Subscription key_file_checks_;
  std::optional<CertificateWatch> certificate_;
  Stats stats_;
  Phase phase_ = Phase::starting;
  std::atomic<bool> is_resting_ = false;
  bool has_arrived_ = false;
  bool are_voters_compared_ = false;
  /// When to say why there is no Raft log, if there is still none.
  MainLoop::Clock::time_point log_due_ = MainLoop::Clock::now() + std::chrono::seconds(10);
  JoinStage join_stage_ = JoinStage::none;
  std::array<std::uint64_t, join_stage_count> join_stages_{};
  MainLoop::Clock::time_point next_stats_;
  MainLoop::Clock::time_point next_look_;
  MainLoop::Clock::time_point unsettled_since_ = MainLoop::Clock::time_point::max();
  mutable std::mutex events_mutex_;
  std::uint64_t logged_ = 0;  // the index of the last event logged
  MainLoop::Clock::time_point last_event_;
  ViewLog views_;
  // Last, so that no callback finds any of the above gone.
  std::vector<Subscription> incidents_;
  Subscription wakes_;
  Subscription events_;
  Subscription group_changes_;
};

}  // namespace rollcall::agent
