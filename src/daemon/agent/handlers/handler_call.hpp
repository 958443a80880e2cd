// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "daemon/agent/api/agent_port.hpp"
#include "daemon/agent/handlers/handler_chain.hpp"
#include "system/io/process/command.hpp"
#include "system/io/process/unique_fd.hpp"
#include "system/io/process/worker.hpp"

namespace rollcall::agent {

/// What handlers need of the agent, which outlives them.
struct HandlerHost {
  AgentPort& agent;
  /// As in ApiContext: handlers of services are not called before.
  std::function<bool()> knows_services;
  std::function<void(const std::string&)> warn;
};

struct HandlerInput {
  /// A command's standard input, or the body of a POST.
  std::string text = {};
  /// Each is "NAME=value".
  std::vector<std::string> variables = {};
};

/// How the command of any handler is run.
io::CommandPlan handler_command(const Handler& handler, HandlerInput input, Duration timeout);

/// "handler ON: 'COMMAND' WHAT: DETAIL", without the command's arguments.
std::string handler_warning(const Handler& handler, const std::string& what,
                            const std::string& detail);

/// Calls handlers of events and services, and waits for them.
///
/// Threads: one caller at a time; stop() from any thread.
class HandlerCaller {
 public:
  static constexpr std::chrono::seconds post_time_max{2};

  /// The timeout is for commands, and outlives this.
  explicit HandlerCaller(const std::atomic<Duration>& timeout);

  /// Returns what went wrong, or an empty text.
  std::string call(const Handler& handler, HandlerInput input);
  /// Ends the call in progress.
  void stop();
  [[nodiscard]] bool is_stopped() const { return is_stopped_; }

 private:
  std::string post(const std::string& url, std::string body);

  const std::atomic<Duration>& timeout_;
  std::atomic<bool> is_stopped_ = false;
  io::UniqueFd stop_;  // readable after stop()
  /// Abandoned at the end, because a silent name server would hold up the agent's exit.
  io::Worker poster_{"rollcall-post", 1, io::Worker::AtEnd::abandon};
};

}  // namespace rollcall::agent
