// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/lifecycle/agent_command.hpp"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <exception>
#include <expected>
#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <sys/resource.h>
#include <unistd.h>

#include "daemon/agent/api/cluster/value_json.hpp"
#include "daemon/agent/config/config.hpp"
#include "daemon/agent/config/founding.hpp"
#include "daemon/agent/config/keyless.hpp"
#include "daemon/agent/config/own_address.hpp"
#include "daemon/agent/lifecycle/daemon.hpp"
#include "daemon/agent/lifecycle/main_loop.hpp"
#include "daemon/agent/lifecycle/memory.hpp"
#include "daemon/agent/lifecycle/running_agent.hpp"
#include "daemon/agent/telemetry/log.hpp"
#include "system/io/process/children.hpp"
#include "system/io/process/exceptions.hpp"

namespace rollcall::agent {
namespace {

using Clock = MainLoop::Clock;

constexpr int exit_done = 0;
constexpr int exit_refused = 1;
constexpr int exit_bad_usage = 2;
constexpr rlim_t descriptors_wanted = 8192;
/// By then a member has usually joined, and votes if it is to vote.
constexpr auto start_duration = std::chrono::seconds(10);
constexpr auto trim_interval = std::chrono::seconds(30);
/// While the cluster changes, what is given back would be asked for again at once. A large one may
/// never rest.
constexpr auto trim_rest = std::chrono::seconds(3);
constexpr auto trim_delay_max = std::chrono::minutes(1);
constexpr auto reap_interval = std::chrono::seconds(1);

/// Everything that was said at the start, kept for reading it again.
struct Launch {
  ParsedFlags flags;
  Environment environment;
  Config config;
  /// As they were read, to tell what has changed when they are read again.
  Settings as_read;
  /// As they were read first: still in force where a change needs a restart.
  Settings at_start;
  std::vector<std::string> seeds;
};

void complain(const std::string& text) {
  static_cast<void>(
      std::fprintf(stderr, "%srollcall: %s\n", is_stderr_the_journal() ? "<3>" : "", text.c_str()));
}

/// Of a container. Nobody else there looks after signals and processes.
bool is_first_process() {
  return ::getpid() == 1;
}

/// As many descriptors as the system permits: each client of the API takes one, and what a shell
/// gives by default (1024) is fewer than the API serves.
void allow_descriptors() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = std::max(limit.rlim_cur, std::min(limit.rlim_max, descriptors_wanted));
  setrlimit(RLIMIT_NOFILE, &limit);
}

void make_absolute(std::string& path) {
  if (!path.empty()) path = std::filesystem::absolute(path).string();
}

/// A daemon changes its directory, and has no standard error to log to.
void prepare_daemon(Launch& launch) {
  Settings& settings = launch.config.settings;
  for (const Key& key : schema::all_keys()) {
    const auto* const path = std::get_if<schema::PathField>(&key.field);
    if (path == nullptr) continue;
    std::string value = path->at.get(settings);
    make_absolute(value);
    path->at.set(settings, std::move(value));
  }
  auto& file = launch.flags.config_file;
  if (!file) file = launch.environment("ROLLCALL_CONFIG");
  if (file) make_absolute(*file);
  launch.config.file = file.value_or("");
  for (const std::string& warning : launch.config.warnings) complain("agent: " + warning);
  if (settings.log_file.empty()) {
    complain("agent: without --log-file, the log of this daemon is discarded");
    settings.log_file = "/dev/null";
  }
}

/// Reads flags, environment and file. An exit code: all is said.
std::expected<Launch, int> read_launch(const std::vector<std::string>& arguments) {
  Launch launch{.flags = parse_flags(arguments), .environment = process_environment()};
  if (launch.flags.help) return launch;
  auto config = load_config(launch.flags, launch.environment, own_variables());
  if (!config) {
    for (const ConfigProblem& problem : config.error()) complain(to_text(problem));
    return std::unexpected(exit_bad_usage);
  }
  launch.at_start = launch.as_read = config->settings;
  choose_default_bind(*config);
  const ConfigProblems problems = problems_at_start(*config);
  for (const ConfigProblem& problem : problems) {
    complain(with_insecure_line(to_text(problem), *config, arguments));
  }
  auto seeds = seeds_of(*config);
  if (!problems.empty() || !seeds) {
    // systemd tries again after exit_refused: after a power cut, name servers may start last.
    const bool may_pass = seeds && std::ranges::all_of(problems, &ConfigProblem::may_pass);
    return std::unexpected(may_pass ? exit_refused : exit_bad_usage);
  }
  if (std::string notice = loopback_notice(*config); !notice.empty()) {
    config->warnings.push_back(with_insecure_line(std::move(notice), *config, arguments));
  }
  launch.config = std::move(*config);
  launch.seeds = std::move(*seeds);
  return launch;
}

/// The life of one agent process from its log on.
class Process {
 public:
  Process(Launch launch, MainLoop& loop, Log log)
      : launch_(std::move(launch)),
        loop_(loop),
        log_(std::move(log)) {}

  /// Waits as long as --start-delay says; a signal to end comes out.
  bool delay() {
    const Duration delay = launch_.config.settings.start_delay;
    const auto until = Clock::now() + std::chrono::duration_cast<Clock::duration>(delay);
    if (delay > Duration::zero()) {
      // Else it would end what it takes for stuck.
      constexpr std::chrono::minutes start_time_max{2};
      const auto patience = std::chrono::ceil<std::chrono::microseconds>(delay) + start_time_max;
      notify_service_manager("EXTEND_TIMEOUT_USEC=" + std::to_string(patience.count()));
    }
    while (Clock::now() < until) {
      if (is_end(loop_.wait(until))) return false;
    }
    return true;
  }

  std::optional<StartFailure> start() {
    for (const std::string& warning : launch_.config.warnings) log_.warn_always(warning);
    appoint_introducer(launch_.config);
    auto agent = RunningAgent::start(launch_.config, launch_.seeds, log_, loop_);
    if (!agent) {
      // On standard error it is said anyhow.
      const bool has_file = !launch_.config.settings.log_file.empty();
      if (has_file) log_.write(LogLevel::error, agent.error().text);
      return std::move(agent).error();
    }
    agent_ = std::move(*agent);
    const Duration crash_after = launch_.config.settings.crash_after;
    if (crash_after != Duration::zero()) {
      crash_at_ = Clock::now() + std::chrono::duration_cast<Clock::duration>(crash_after);
    }
    return std::nullopt;
  }

  /// Until a signal ends it.
  int run() {
    ready_by_ = Clock::now() + start_duration;
    trim_at_ = trim_due_ = Clock::now() + start_duration;
    for (;;) {
      const auto reap_at =
          is_first_process() ? Clock::now() + reap_interval : Clock::time_point::max();
      const auto signal = loop_.wait(
          std::min({tell_readiness(), agent_->next_tick(), crash_at_, trim_at_, reap_at}));
      const auto now = Clock::now();
      if (now >= crash_at_) crash();
      if (now >= trim_at_) trim(now);
      agent_->tick(now);
      if (is_first_process()) io::reap_inherited_children();
      if (signal == SIGHUP) reload();
      if (is_end(signal)) return end(signal == SIGUSR2);
    }
  }

 private:
  static bool is_end(std::optional<int> signal) {
    return signal == SIGTERM || signal == SIGINT || signal == SIGUSR2;
  }

  /// Units that start after this one may resolve names at once. The wait is bounded, because an
  /// agent without its cluster must not hold up the boot. Returns when to look again.
  Clock::time_point tell_readiness() {
    constexpr auto never_again = Clock::time_point::max();
    if (is_ready_) return never_again;
    const std::string why = agent_->why_services_wait();
    is_ready_ = why.empty();
    if (ready_by_ == never_again) {
      if (is_ready_) notify_service_manager("STATUS=");
      return never_again;
    }
    if (const auto now = Clock::now(); !is_ready_ && now < ready_by_) {
      const auto waited = start_duration - (ready_by_ - now);
      return std::min(now + std::chrono::milliseconds(20) + waited / 8, ready_by_);
    }
    if (!is_ready_) log_.write(LogLevel::warn, "not ready for lookups: " + why);
    notify_service_manager(is_ready_ ? "READY=1" : "READY=1\nSTATUS=" + why);
    return ready_by_ = never_again;
  }

  void trim(Clock::time_point now) {
    const auto rested = std::min(agent_->last_event() + trim_rest, trim_due_ + trim_delay_max);
    if (now < rested) {
      trim_at_ = rested;
      return;
    }
    release_free_memory();
    trim_at_ = trim_due_ = now + trim_interval;
  }

  int end(bool is_restart) {
    notify_service_manager("STOPPING=1");
    if (!agent_->leave(is_restart)) {
      log_.write(LogLevel::warn, "second signal received: exiting at once");
      std::_Exit(exit_refused);
    }
    agent_->stop();
    log_.write(LogLevel::info, "agent stopped");
    agent_.reset();
    return exit_done;
  }

  [[noreturn]] void crash() {
    log_.write(LogLevel::warn, "crashing on purpose (--crash-after)");
    ::kill(::getpid(), SIGKILL);
    std::_Exit(exit_refused);
  }

  void reload() {
    if (auto opened = log_.reopen(); !opened) {
      log_.write(LogLevel::error, "the log could not be reopened: " + opened.error());
    }
    const auto loaded = load_config(launch_.flags, launch_.environment, {});
    if (!loaded) {
      note_failed_reload(loaded.error().front().where);
      for (const ConfigProblem& problem : loaded.error()) {
        log_.write(LogLevel::error, "not reloaded: " + to_text(problem));
      }
      return;
    }
    if (const auto done = agent_->reload(loaded->settings); !done) {
      note_failed_reload(loaded->origin_of("service"));
      return log_.write(LogLevel::error, "not reloaded: service: " + done.error().message);
    }
    for (const std::string& warning : loaded->warnings) {
      if (std::ranges::count(launch_.config.warnings, warning) == 0) log_.warn_always(warning);
    }
    take_over(*loaded);
  }

  /// Only the place: the message may quote a secret, and any reader gets the status.
  void note_failed_reload(const Origin& origin) {
    Config kept = *agent_->config().get();
    kept.reload_trouble = "the last reload failed at " + to_text(origin) +
                          "; the agent keeps its previous settings, and may not start again";
    agent_->config().set(std::move(kept));
  }

  /// Takes what can change while the agent runs, and names what cannot.
  void take_over(const Config& loaded) {
    Config next = *agent_->config().get();
    next.reload_trouble.clear();
    next.skipped_files = loaded.skipped_files;
    for (const Key& key : schema::all_keys()) {
      const auto value = value_json(loaded.settings, key);
      const Settings& before = key.reload == Reload::at_start ? launch_.at_start : launch_.as_read;
      if (value == value_json(before, key)) continue;
      if (key.reload == Reload::live) {
        log_.write(
            LogLevel::warn,
            "this is a setting of the cluster; change it for all members with PATCH /v1/config",
            {{"key", key.name}, {"value", value}});
        continue;
      }
      if (key.reload == Reload::at_start) {
        next.reload_trouble +=
            next.reload_trouble.empty() ? "these changes wait for a restart: " : ", ";
        next.reload_trouble += key.name;
        log_.warn_always("this change takes effect only at the next start",
                         {{"key", key.name}, {"value", value}});
        continue;
      }
      const std::string text = schema::value_text(loaded.settings, key);
      static_cast<void>(schema::assign(next.settings, key, text));
      next.origins.insert_or_assign(std::string(key.name), loaded.origin_of(key.name));
    }
    // One word cannot say all of these.
    next.settings.services = loaded.settings.services;
    next.settings.handlers = loaded.settings.handlers;
    next.settings.serf_handlers = loaded.settings.serf_handlers;
    launch_.as_read = loaded.settings;
    log_.set_level(next.settings.log_level);
    log_.write(LogLevel::info, "reloaded",
               {{"log_level", schema::value_text(next.settings, *schema::find_key("log-level"))}});
    agent_->config().set(std::move(next));
  }

  Launch launch_;
  MainLoop& loop_;
  Log log_;
  std::unique_ptr<RunningAgent> agent_;
  Clock::time_point crash_at_ = Clock::time_point::max();
  /// When memory is given back next, and when it would have been if all had been quiet.
  Clock::time_point trim_at_;
  Clock::time_point trim_due_;
  Clock::time_point ready_by_;
  bool is_ready_ = false;
};

/// From the log to the end. Failures to start are said on standard error and to the starter.
int run_process(Launch launch, std::optional<Daemon>& daemon) {
  const auto fail = [&daemon](int code, const std::string& text) {
    complain(text);
    if (daemon) daemon->report_failure(code);
    return code;
  };
  MainLoop loop;
  const Settings settings = launch.config.settings;
  std::optional<PidFile> pid_file;
  if (!settings.pid_file.empty()) {
    auto created = PidFile::create(settings.pid_file);
    if (!created) return fail(exit_refused, "agent: the pid file: " + created.error());
    pid_file.emplace(std::move(*created));
  }
  auto log = Log::open(settings);
  if (!log) {
    return fail(exit_refused, "agent: the log: " + log.error() + "; choose another --log-file");
  }

  Process process(std::move(launch), loop, std::move(*log));
  if (!process.delay()) return exit_done;
  if (const auto failure = process.start()) return fail(failure->exit_code, failure->text);
  if (daemon) daemon->report_up();
  return process.run();
}

int run(const std::vector<std::string>& arguments) {
  if (is_first_process()) MainLoop::hold_signals();
  auto launch = read_launch(arguments);
  if (!launch) return launch.error();
  if (launch->flags.help) {
    static_cast<void>(std::fputs(help_text().c_str(), stdout));
    return exit_done;
  }
  io::abort_on_reported_exceptions();
  prefer_little_memory();
  allow_descriptors();
  std::optional<Daemon> daemon;
  if (launch->config.settings.daemon) {
    prepare_daemon(*launch);
    auto detached = Daemon::detach();
    if (!detached) return detached.error();
    daemon.emplace(std::move(*detached));
  }
  return run_process(std::move(*launch), daemon);
}

}  // namespace

int run_agent(int argc, const char* const* argv) {
  try {
    return run(std::vector<std::string>(argv + std::min(argc, 1), argv + argc));
  } catch (const std::exception&) {
    complain("agent: " + io::exception_error().message);
    return exit_refused;
  }
}

}  // namespace rollcall::agent
