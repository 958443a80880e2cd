// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// The driver of the C++ library for docs/conformance.md. The library does not use `hold`, so it
// needs real agents. Each job and each shard has a thread.
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <map>
#include <mutex>
#include <sstream>
#include <stop_token>
#include <string>
#include <syncstream>
#include <thread>
#include <utility>

#include <rollcall/rollcall.hpp>
#include <unistd.h>

namespace {

using namespace std::chrono_literals;

constexpr auto poll_interval = 5ms;

template <typename... Words>
void say(const char* event, const Words&... words) {
  std::osyncstream out(std::cout);
  out << event;
  ((out << ' ' << words), ...);
  out << '\n' << std::flush;
}

std::string outcome_of(const rollcall::Error& error) {
  switch (error.code) {
    case rollcall::ErrorCode::invalid_option:
      return "invalid " + error.message;
    case rollcall::ErrorCode::denied:
      return "denied " + error.message;
    case rollcall::ErrorCode::not_allowed:
      return "conflict " + error.message;
    default:
      return (error.is_held ? "held " : "unavailable ") + error.message;
  }
}

struct Job {
  std::string kind = {};
  std::string name = {};
  std::string group = {};
  std::chrono::milliseconds ttl = {};
  std::uint32_t count = 0;
};

/// The work that runs, by "JOB SHARD TOKEN".
///
/// Threads: any.
class Works {
 public:
  using Check = std::function<const char*()>;

  /// Returns when the suite says so.
  void run(const Job& job, std::uint32_t shard, std::uint64_t token, const Check& check,
           const std::function<bool()>& must_stop) {
    const auto key = job.name + ' ' + std::to_string(shard) + ' ' + std::to_string(token);
    std::unique_lock lock(mutex_);
    checks_[key] = check;
    say("started", key);
    for (bool is_stopping = false; checks_.contains(key); returned_.wait_for(lock, poll_interval)) {
      if (is_stopping || !must_stop()) continue;
      is_stopping = true;
      say("stopping", key);
    }
  }

  const char* check(const std::string& key, std::chrono::milliseconds busy) {
    const auto end = std::chrono::steady_clock::now() + busy;
    while (std::chrono::steady_clock::now() < end) {
    }
    const std::scoped_lock lock(mutex_);
    return checks_.at(key)();
  }

  void finish(const std::string& key) {
    const std::scoped_lock lock(mutex_);
    checks_.erase(key);
    returned_.notify_all();
  }

 private:
  std::mutex mutex_;
  std::condition_variable returned_;
  std::map<std::string, Check> checks_;
};

/// Returns whether the lease has outlasted the work.
bool work_under(const rollcall::Candidate& candidate, std::uint64_t token, const Job& job,
                const std::stop_token& stop, Works& works) {
  const auto is_held = [&] { return candidate.leadership().has_value(); };
  const auto check = [&] {
    if (!is_held()) return "lost";
    return candidate.status().is_watched ? "watched" : "held";
  };
  works.run(job, 0, token, check, [&] { return stop.stop_requested() || !is_held(); });
  return is_held();
}

std::string try_lock(rollcall::Client& client, const Job& job, const std::stop_token& stop,
                     Works& works) {
  const auto lock = client.lock(job.group, {.timeout = 0s, .limit = job.count, .ttl = job.ttl});
  if (!lock) return outcome_of(lock.error());
  return work_under(lock->candidate(), lock->token(), job, stop, works) ? "ok" : "lost";
}

/// A wait in Client::lock() cannot be cancelled, so a lock takes its turn as a leader does.
std::string take_turn(rollcall::Client& client, const Job& job, const std::stop_token& stop,
                      Works& works) {
  const auto candidate =
      client.lead({.group = job.group, .ttl = job.ttl, .leads_once = true, .limit = job.count});
  if (!candidate) return outcome_of(candidate.error());
  for (; !stop.stop_requested(); std::this_thread::sleep_for(poll_interval)) {
    if (const auto turn = candidate->leadership()) {
      return work_under(*candidate, turn->token, job, stop, works) ? "ok" : "lost";
    }
    const auto error = candidate->error();
    if (error && !outcome_of(*error).starts_with("unavailable")) return outcome_of(*error);
  }
  return "cancelled";
}

std::string share(rollcall::Client& client, const Job& job, const std::stop_token& stop,
                  Works& works) {
  const auto work = [&](const rollcall::OwnedShard& shard) {
    works.run(
        job, shard.number(), shard.token(), [&] { return shard.is_held() ? "held" : "lost"; },
        [&] { return shard.wait_stop(0s); });
  };
  const auto ended = client.run_shards(
      job.group, work, {.count = job.count, .balance_after = 0s, .ttl = job.ttl}, stop);
  return ended ? "cancelled" : outcome_of(ended.error());
}

std::string run_job(rollcall::Client& client, const Job& job, const std::stop_token& stop,
                    Works& works) {
  if (job.kind == "shards") return share(client, job, stop, works);
  if (job.kind == "try") return try_lock(client, job, stop, works);
  while (true) {
    auto outcome = take_turn(client, job, stop, works);
    if (stop.stop_requested()) return "cancelled";
    if (job.kind != "lead" || outcome != "lost") return outcome;
  }
}

std::string read_key(std::istream& words) {
  std::string job;
  std::string shard;
  std::string token;
  words >> job >> shard >> token;
  return job + ' ' + shard + ' ' + token;
}

template <typename T>
T read(std::istream& words) {
  T value = {};
  words >> value;
  return value;
}

pid_t start_child() {
  const pid_t child = fork();
  if (child != 0) return child;
  close(STDOUT_FILENO);
  execlp("sleep", "sleep", "600", nullptr);
  _exit(1);
}

[[noreturn]] void serve(rollcall::Client& client) {
  Works works;
  std::map<std::string, std::stop_source> jobs;
  say("ready witness shard-of tls");
  for (std::string line; std::getline(std::cin, line);) {
    std::istringstream words(line);
    const auto command = read<std::string>(words);
    if (command == "lead" || command == "lock" || command == "try" || command == "shards") {
      const Job job{.kind = command,
                    .name = read<std::string>(words),
                    .group = read<std::string>(words),
                    .ttl = std::chrono::milliseconds(read<std::int64_t>(words)),
                    .count = read<std::uint32_t>(words)};
      std::thread([&, job, stop = jobs[job.name].get_token()] {
        say("done", job.name, run_job(client, job, stop, works));
      }).detach();
    } else if (command == "cancel") {
      jobs.at(read<std::string>(words)).request_stop();
    } else if (command == "return") {
      works.finish(read_key(words));
    } else if (command == "check") {
      const auto key = read_key(words);
      say("answer", works.check(key, std::chrono::milliseconds(read<std::int64_t>(words))));
    } else if (command == "shard-of") {
      const auto key = read<std::string>(words);
      say("answer", rollcall::shard_of(key, read<std::uint32_t>(words)));
    } else if (command == "child") {
      say("answer", start_child());
    } else {
      say("answer ok");
    }
  }
  std::_Exit(0);  // work that still runs would wait for the suite for ever
}

}  // namespace

int main() {
  auto client = rollcall::Client::create();
  if (client) serve(*client);
  std::cerr << client.error().message << "\n";
  return 1;
}
