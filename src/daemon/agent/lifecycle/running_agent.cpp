// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/lifecycle/running_agent.hpp"

#include <algorithm>
#include <array>
#include <csignal>
#include <filesystem>
#include <utility>

#include "base/bytes.hpp"
#include "daemon/agent/api/api.hpp"
#include "daemon/agent/auth/key_file_check.hpp"
#include "daemon/agent/auth/own_names.hpp"
#include "daemon/agent/config/own_address.hpp"
#include "daemon/agent/lifecycle/start_log.hpp"
#include "daemon/agent/telemetry/event_fields.hpp"
#include "daemon/agent/telemetry/group_log.hpp"
#include "daemon/agent/telemetry/incident_log.hpp"
#include "protocol/member/readiness.hpp"
#include "system/http/guard.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/durable_file.hpp"
#include "system/io/process/random_seed.hpp"

namespace rollcall::agent {
namespace {

using namespace std::chrono_literals;
using Clock = MainLoop::Clock;

/// How long answers under way may take when the agent stops.
constexpr auto http_grace = 500ms;
/// How often the phase is looked at, while it is about to change and otherwise.
constexpr auto look_interval_joining = 100ms;
constexpr auto look_interval = 1s;
/// In a cluster, an event comes with a change of the phase, and ends this wait.
constexpr auto look_interval_resting = 10s;
/// timeout(1), and a terminal beside a supervisor, signal a process twice in one go.
constexpr auto same_signal = 100ms;
/// A leave ends by itself after its own timeout, and may begin a second late, for what programs
/// have told the others; this much later something is wrong.
constexpr auto leave_margin = 4s;  // a vote is handed over first, within 3 s
constexpr std::size_t sessions_bytes_max = std::size_t{1} << 20U;

StartFailure http_failure(const Config& config, const http::BindError& error) {
  using Kind = http::BindError::Kind;
  const bool is_usage = error.kind == Kind::bad_address;
  const std::string surprise = surprise_of_http(config);
  return {.exit_code = is_usage ? 2 : 1,
          .text = "agent: the HTTP API " + error.message +
                  "; choose another --http HOST:PORT, or --http off" +
                  (surprise.empty() ? "" : "; " + surprise)};
}

StartFailure usage_failure(const Config& config, const FieldProblem& problem) {
  return {.exit_code = 2, .text = to_text(config.placed(problem))};
}

StartFailure port_failure(const Config& config, const DiscoveryPorts::Problem& problem) {
  if (problem.is_usage) return usage_failure(config, {problem.key, problem.message});
  return {1, "agent: " + problem.message + "; choose another --" + problem.key +
                 " HOST:PORT, or --" + problem.key + " off"};
}

StartFailure agent_failure(const Config& config, const Error& error) {
  if (error.code != ErrorCode::invalid_option) return {1, "agent: " + error.message};
  return usage_failure(config, {error.field, error.message});
}

/// The configuration with what was found at the start.
Config in_force(Config config, const Agent& agent) {
  config.settings.name = agent.options().name;
  config.settings.bind = agent.options().bind;
  config.settings.advertise = agent.address();
  return config;
}

Clock::time_point after(Clock::time_point now, Duration interval) {
  if (interval == Duration::zero()) return Clock::time_point::max();
  return now + std::chrono::duration_cast<Clock::duration>(interval);
}

/// The last member looks for others, which makes no event.
bool is_at_rest(const Status& status, const MemberList& members) {
  return status.phase == Phase::joined && status.join_stage == JoinStage::none &&
         std::ranges::any_of(members, [&](const Member& one) {
           return one.state == MemberState::alive && one.name != status.name;
         });
}

std::optional<StartFailure> listen_on_socket_file(http::Server& server, const Settings& settings) {
  if (settings.http_socket.empty()) return std::nullopt;
  // Nobody shows a certificate there, so the file's owner and group stand in for it.
  const mode_t mode = settings.http_client_ca_file.empty() ? 0666 : 0660;
  const auto bound = server.listen_unix(settings.http_socket, mode);
  if (bound) return std::nullopt;
  return StartFailure{
      1, "agent: the HTTP API " + bound.error().message + "; choose another --http-socket PATH"};
}

/// The name is random, so that no other user can take it first. Empty if it cannot be bound.
std::string listen_for_witnesses(http::Server& server) {
  const std::string name = "@rollcall-" + random_word() + random_word();
  return server.listen_unix(name, 0) ? name : "";
}

/// Clients of both APIs get half of the file descriptors, and a small reserve: the member needs the
/// rest.
http::Limits api_limits(const Settings& settings) {
  http::Limits limits;
  const std::uint64_t descriptors = descriptors_max();
  if (descriptors == 0) return limits;
  const std::size_t share = settings.consul_api.empty() ? 2 : 4;
  limits.connections_max = std::min<std::size_t>(limits.connections_max, descriptors / share);
  limits.streams_max = std::min(limits.streams_max, limits.connections_max * 3 / 4);
  limits.reserve_connections = std::max<std::size_t>(limits.connections_max / 8, 1);
  return limits;
}

}  // namespace

std::expected<std::unique_ptr<RunningAgent>, StartFailure> RunningAgent::start(
    Config config, std::vector<std::string> seeds, Log& log, MainLoop& loop) {
  const http::Limits limits = api_limits(config.settings);
  auto own_names = own_names_of(config.settings);
  std::unique_ptr<http::Server> server;
  if (!config.settings.http.empty()) {
    auto bound = http::Server::bind(config.settings.http, limits);
    if (!bound) return std::unexpected(http_failure(config, bound.error()));
    server = std::move(*bound);
    config.settings.http = server->address();
    if (auto failure = listen_on_socket_file(*server, config.settings)) {
      return std::unexpected(*failure);
    }
  }
  auto ports = DiscoveryPorts::bind(config.settings, limits);
  if (!ports) return std::unexpected(port_failure(config, ports.error()));
  std::optional<io::TlsIdentity> identity;
  if (!config.settings.http_cert_file.empty()) {
    auto read = read_certificate(config.settings, std::chrono::system_clock::now());
    if (!read) return std::unexpected(usage_failure(config, read.error()));
    identity = std::move(*read);
  }
  Options options = static_cast<const Options&>(config.settings);
  auto password = registry_password_of(config);
  if (!password) return std::unexpected(StartFailure{2, to_text(password.error())});
  options.agreement.registry_password = std::move(*password);
  options.events_list_services = false;  // the API, the log and handlers show none
  options.agreement.wait_for_seeds = !config.origins.contains("begin-after");
  if (const std::string why = lack_of_network(config, seeds); !why.empty()) {
    return std::unexpected(StartFailure{1, "agent: " + why});
  }
  auto agent = Agent::create(std::move(options));
  if (!agent) return std::unexpected(agent_failure(config, agent.error()));
  config = in_force(std::move(config), *agent);

  std::unique_ptr<RunningAgent> running(
      new RunningAgent(std::move(config), std::move(seeds), std::move(*agent), log, loop));
  running->ports_ = std::move(*ports);
  running->own_names_ = std::move(own_names);
  if (server) running->serve(std::move(server));
  if (identity) running->use_tls(*identity);
  running->begin_to_answer();
  log_start(log, running->agent_, *running->config_.get(), running->seeds_);
  running->begin_event_log();
  return running;
}

RunningAgent::RunningAgent(Config config, std::vector<std::string> seeds, Agent agent, Log& log,
                           MainLoop& loop)
    : log_(log),
      loop_(loop),
      queued_log_(std::make_shared<LogQueue>(
          [&log](const LogLine& line) { log.write(line.level, line.message, line.fields); },
          std::bind_front(&MainLoop::post, &loop))),
      seeds_(std::move(seeds)),
      agent_(std::move(agent)),
      config_(std::move(config)),
      port_(agent_, [&loop](std::function<void()> work) { loop.post(std::move(work)); }),
      next_stats_(after(Clock::now(), config_.get()->settings.stats_interval)),
      next_look_(Clock::now()),
      views_(config_.get()->settings.name) {}

RunningAgent::~RunningAgent() {
  stop();
}

void RunningAgent::serve(std::unique_ptr<http::Server> server) {
  server_ = std::move(server);
  if (const auto config = config_.get(); !config->settings.token_file.empty()) {
    ask_for_tokens(config->settings);
  }
  limits_.add_server("", *server_);
  if (const http::Server* const consul = ports_.consul_server()) {
    limits_.add_server("consul_", *consul);
  }
  limits_.add([this] { return monitor_.service_limits(); });
  const ApiContext context{
      .agent = port_,
      .config = [this] { return config_.get(); },
      .run_later = [this](std::function<void()> work) { loop_.post(std::move(work)); },
      .knows_services = [this] { return this->knows_services(); },
      .wake_streams = [server = server_.get()] { server->wake_streams(); },
      .metrics = &metrics_,
      .sign_in = sign_in_ ? &*sign_in_ : nullptr,
      .audit = &audit_,
      .witness_socket = listen_for_witnesses(*server_),
      .traffic = &traffic_,
      .token_log = &token_log_,
      .monitor = &monitor_,
      .limits = &limits_,
      .socket_file = config_.get()->settings.http_socket};
  router_.emplace(make_api(context, http::BrowserGuard(server_->address(), own_names_)));
  if (!sign_in_) return;
  router_->set_gate([this](const http::Request& request, http::Right needed) {
    auto refusal = sign_in_->objection(request, needed, Clock::now());
    if (refusal) {
      token_log_.on_response(request, *client_of(request), *refusal, io::current_instant());
    }
    return refusal;
  });
}

void RunningAgent::ask_for_tokens(const Settings& settings) {
  gate_.emplace(
      settings.token_file, [this](const std::string& trouble) { complain(trouble); }, Clock::now(),
      &token_log_);
  using Transport = SignIn::Transport;
  SignIn::Setup setup{
      .bound_address = server_->address(),
      .transport = settings.http_cert_file.empty() ? Transport::plain : Transport::tls};
  if (!settings.data_dir.empty()) {
    const auto file = std::filesystem::path(settings.data_dir) / "sessions";
    if (const auto kept = io::read_file(file, sessions_bytes_max)) {
      setup.kept = as_text(*kept);
    }
    setup.save = [this, file](std::string text) {
      loop_.post([&log = log_, file, text = std::move(text)] {
        const auto done = io::write_durably(file, as_bytes(text), io::Readers::owner);
        if (done) return;
        log.write(LogLevel::warn,
                  "browsers must sign in again after a restart: " + done.error().message);
      });
    };
  }
  sign_in_.emplace(*gate_, std::move(setup), Clock::now());
}

SharedToken RunningAgent::client_of(const http::Request& request) {
  if (!sign_in_) return anonymous_token();
  return TokenGate::or_placeholder(sign_in_->token_of(request, Clock::now()), request);
}

void RunningAgent::use_tls(const io::TlsIdentity& identity) {
  certificate_.emplace(
      config_.get()->settings, identity,
      [this](const auto& context, CertificateWatch::Authorities authorities) {
        for (http::Server* const server : {server_.get(), ports_.consul_server()}) {
          if (server == nullptr) continue;
          server->use_tls(context);
          if (authorities == CertificateWatch::Authorities::changed) server->disconnect_clients();
        }
      },
      [this](LogLevel level, const std::string& text) { log_.write(level, text); });
}

void RunningAgent::begin_to_answer() {
  const auto config = config_.get();
  const auto knows_services = [this] { return this->knows_services(); };
  const HandlerHost host{
      .agent = port_, .knows_services = knows_services, .warn = [this](const std::string& text) {
        log_.write(LogLevel::warn, text);
      }};
  handlers_.emplace(config->settings, host);
  answerers_.emplace(config->settings, agent_, host);
  logs_.emplace(config->settings, agent_);
  key_file_checks_ = answer_key_file_checks(config->settings, agent_);
  if (runtime::MemberGroups* const groups = port_.groups()) {
    group_changes_ = log_group_changes(*groups, queued_log_);
  }
  incidents_ = monitor_.on_incident(
      [log = queued_log_](const member::Incident& one) { log->add(incident_line(one)); });
  wakes_ = agent_.on_new_events([this] { wake_readers(); });
  const auto on_overload = [log = queued_log_](const std::string& reason, std::size_t count) {
    log->add({LogLevel::warn, "overloaded", {{"refused", count}, {"reason", reason}}});
  };
  ports_.start({.agent = port_,
                .knows_services = knows_services,
                .complain = [this](const std::string& trouble) { complain(trouble); },
                .log = queued_log_,
                .policy = {.on_overload = on_overload},
                .traffic = traffic_,
                .token_log = token_log_,
                .own_names = own_names_},
               config->settings);
  if (!server_) return;
  traffic_.start(*server_, TokenTraffic::Api::rollcall,
                 std::bind_front(&RunningAgent::client_of, this),
                 {.classify = [this](http::Request& request) { return router_->work_of(request); },
                  .on_overload = on_overload,
                  .cluster = [this] { return cluster_gate_.id(); }},
                 [this](const http::Request& request, const http::Responder& responder) {
                   cluster_gate_.handle(request, metrics_.counted(responder), *router_);
                 });
}

std::expected<void, Error> RunningAgent::reload(const Settings& settings) {
  auto changed = agent_.change_services(ConfigureServices{settings.services, settings.checks});
  // Otherwise it is in effect, and only the state of the services is not stored.
  if (!changed && changed.error().code == ErrorCode::invalid_option) return changed;
  handlers_->reload(settings);
  answerers_->reload(settings);
  return {};
}

void RunningAgent::wake_readers() {
  if (server_) server_->wake_streams();
  if (http::Server* const consul = ports_.consul_server()) consul->wake_streams();
  if (handlers_) handlers_->wake();
}

void RunningAgent::stop() {
  wakes_ = {};
  if (handlers_) handlers_->stop();
  if (answerers_) answerers_->stop();
  if (logs_) logs_->stop();
  key_file_checks_ = {};
  ports_.stop(http_grace);
  if (server_) server_->stop(http_grace);
  agent_.close();
  incidents_.clear();
  events_ = {};
  group_changes_ = {};
  queued_log_->flush();
}

// --- The log ------------------------------------------------------------------------------------

/// The member was up before anybody could subscribe, so what it has told already is read from
/// what it keeps, and the subscription only says that there is more.
void RunningAgent::begin_event_log() {
  events_ = agent_.subscribe([this](const Event&) { log_new_events(); });
  log_new_events();
}

void RunningAgent::log_new_events() {
  const std::scoped_lock lock(events_mutex_);
  for (EventBatch batch = agent_.events_since(logged_); !batch.events.empty();
       batch = agent_.events_since(logged_)) {
    if (batch.gap) {
      log_.write(LogLevel::warn, "events were lost before they could be logged",
                 {{"after", logged_}, {"until", batch.events.front()->index - 1}});
    }
    std::string lines;
    for (const auto& event : batch.events) {
      metrics_.on_event(*event);
      log_event(*event, lines);
    }
    log_.flush(lines);
    logged_ = batch.events.back()->index;
    last_event_ = Clock::now();
  }
  if (is_resting_ && !is_at_rest(agent_.status(), agent_.members())) {
    is_resting_ = false;
    loop_.post([] {});
  }
}

void RunningAgent::log_event(const Event& event, std::string& lines) {
  if (auto record = views_.on_event(event)) {
    log_.flush(lines);
    log_.record(log_level_of(event), std::move(*record));
  }
  if (event.type == EventType::view) return;  // all of it has been said
  log_.collect(lines, log_level_of(event), to_text(event.type), log_fields_of(event));
}

void RunningAgent::log_phase(Phase phase) const {
  LogFields fields = {{"phase", to_text(phase)}};
  const bool is_meant = config_.get()->settings.agreement.is_introducer;
  switch (phase) {
    case Phase::joined:
      fields["members"] = agent_.members().size();
      return log_.write(LogLevel::info, "this member is in the cluster", fields);
    case Phase::alone:
      if (!seeds_.empty()) fields["join"] = seeds_;
      if (const auto config = config_.get();
          config->origin_of("join").name == "SEED_NODES" && !config->settings.broadcast) {
        fields["advice"] = "to search the LAN too, set ROLLCALL_BROADCAST=true on all members";
      }
      return log_.write(is_meant ? LogLevel::info : LogLevel::warn,
                        "no other member could be joined yet; still trying", fields);
    case Phase::conflict:
      fields["name"] = config_.get()->settings.name;
      return log_.write(LogLevel::error,
                        "another live member has this name, so this one stays out of the cluster; "
                        "give it another --name, and an empty data directory",
                        fields);
    case Phase::aside:
      return log_.write(LogLevel::error,
                        "this member's own network loses most of its traffic, while other members "
                        "reach each other: it stands aside until that is over",
                        fields);
    case Phase::left:
      return log_.write(LogLevel::info, "this member has left the cluster", fields);
    case Phase::starting:
    case Phase::joining:
    case Phase::leaving:
      break;
  }
  log_.write(LogLevel::debug, "the phase changed", fields);
}

/// Each stage is told when it first begins; those of further tries are many.
void RunningAgent::log_join_stages(const Status& status) {
  struct Stage {
    JoinStage stage;
    const char* what;
  };
  constexpr std::array<Stage, 4> stages = {{
      {JoinStage::saved_peers, "looking for the cluster: asking previously known members"},
      {JoinStage::seeds, "looking for the cluster: asking the seeds"},
      {JoinStage::hosts_file, "looking for the cluster: asking the members in the hosts file"},
      {JoinStage::lan, "looking for the cluster: asking on the LAN"},
  }};
  for (const Stage& one : stages) {
    const auto at = static_cast<std::size_t>(one.stage);
    const std::uint64_t before = std::exchange(join_stages_.at(at), status.join_stages.at(at));
    if (status.join_stages.at(at) == before) continue;
    log_.write(before == 0 ? LogLevel::info : LogLevel::debug, one.what,
               {{"join_stage", to_text(one.stage)}});
  }
  if (std::exchange(join_stage_, status.join_stage) == status.join_stage) return;
  if (status.join_stage == JoinStage::waiting) {
    log_.write(LogLevel::debug, "the cluster was not found; trying again later",
               {{"join_stage", to_text(status.join_stage)}});
  }
}

/// In a configuration that was edited later, it has no effect.
void RunningAgent::log_voters() {
  const runtime::MemberGroups* const groups = port_.groups();
  const std::size_t wanted = groups == nullptr ? 0 : groups->status().voters_wanted;
  if (wanted == 0) return;  // there is no log yet
  are_voters_compared_ = true;
  const auto config = config_.get();
  const std::size_t given = config->settings.agreement.voters;
  const bool is_given = config->origin_of("voters").source != Origin::Source::built_in;
  if (!is_given || given == wanted) return;
  log_.write(
      LogLevel::warn,
      "the cluster has " + std::to_string(wanted) +
          " voters: the setting 'voters' counts only when the Raft log is created; to change their "
          "number, run `rollcall voters " +
          std::to_string(given) + "`",
      {{"voters", given}});
}

void RunningAgent::log_missing_log() {
  log_due_ = Clock::time_point::max();
  if (port_.groups() == nullptr) return;
  const AgreementStatus status = port_.groups()->status();
  if (!status.log.empty() || status.trouble.empty()) return;
  log_.write(LogLevel::info, "there are no views and no leader yet: " + status.trouble);
}

void RunningAgent::look_whether_alone(const Status& status) {
  runtime::MemberGroups* const groups = port_.groups();
  const std::vector alone{status.name};
  if (status.phase != Phase::alone || status.shut_out || groups == nullptr ||
      groups->status().voters != alone) {
    is_whole_cluster_ = false;
    return;
  }
  groups->get("cluster", Consistency::local, look_interval,
              [this, alone](const std::expected<Group, Error>& group) {
                is_whole_cluster_ = group && group->view.members == alone;
              });
}

std::string RunningAgent::why_services_wait() const {
  return member::why_services_wait(knows_services(), agent_.status().has_checked_services);
}

void RunningAgent::look(Clock::time_point now) {
  if (certificate_) certificate_->look(now, std::chrono::system_clock::now());
  const Status status = agent_.status();
  const Phase phase = status.phase;
  log_join_stages(status);
  if (std::exchange(phase_, phase) != phase) log_phase(phase);
  look_whether_alone(status);
  const bool has_arrived = this->knows_services();
  if (std::exchange(has_arrived_, has_arrived) != has_arrived) wake_readers();
  if (has_arrived && !are_voters_compared_) log_voters();
  if (now >= log_due_) log_missing_log();
  const bool is_settled = phase != Phase::starting && phase != Phase::joining &&
                          status.join_stage == JoinStage::none &&
                          (has_arrived || phase == Phase::joined);
  unsettled_since_ = is_settled ? Clock::time_point::max() : std::min(unsettled_since_, now);
  // A search for the cluster can last for days, so the looks become rarer.
  next_look_ =
      now + (is_settled ? look_interval
                        : std::clamp<Clock::duration>((now - unsettled_since_) / 2,
                                                      look_interval_joining, look_interval));
  is_resting_ = has_arrived && is_at_rest(status, agent_.members()) && !certificate_ &&
                (are_voters_compared_ || port_.groups() == nullptr);
}

void RunningAgent::tick(Clock::time_point now) {
  if (now >= next_look_) look(now);
  if (now >= next_stats_) {
    log_.write(LogLevel::info, "STATS",
               stats_.next({agent_.status(), agent_.members(), agent_.settings()}));
    next_stats_ = after(now, config_.get()->settings.stats_interval);
  }
}

Clock::time_point RunningAgent::next_tick() const {
  return std::min(next_look_ + (is_resting_ ? look_interval_resting : 0s), next_stats_);
}

// --- The end ------------------------------------------------------------------------------------

bool RunningAgent::leave(bool is_restart) {
  log_.write(LogLevel::info,
             is_restart ? "leaving the cluster for a restart" : "leaving the cluster");
  // Shared, since the answer may come when nobody waits for it any more.
  const auto is_done = std::make_shared<bool>(false);
  const auto on_left = [&loop = loop_, &log = log_,
                        is_done](const std::expected<void, Error>& done) {
    loop.post([&log, is_done, done] {
      *is_done = true;
      if (!done) log.write(LogLevel::warn, "leaving: " + done.error().message);
    });
  };
  is_restart ? agent_.leave_for_restart(on_left) : agent_.leave(on_left);
  const auto begun = Clock::now();
  const auto deadline = after(begun, config_.get()->settings.leave_timeout) + leave_margin;
  while (!*is_done && Clock::now() < deadline) {
    const auto signal = loop_.wait(deadline);
    const bool is_end = signal == SIGTERM || signal == SIGINT;
    if (is_end && Clock::now() > begun + same_signal) return false;
  }
  return true;
}

}  // namespace rollcall::agent
