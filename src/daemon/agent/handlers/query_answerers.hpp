// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "daemon/agent/handlers/handler_call.hpp"
#include "rollcall/agent.hpp"

namespace rollcall::agent {

/// Answers queries with the output of a command or the response of a URL: the handlers
/// "query:NAME".
///
/// Order:   one call at a time for each chain, in the order in which the queries came.
/// Errors:  a command that exits with a code other than 0 has failed; the asker receives its output
///          as the reason.
/// Limits:  a call may take as long as the asker waits, but at most call_time_max; at most
///          waiting_max queries wait.
/// Threads: one for each chain, that begins with its first query.
class QueryAnswerers {
 public:
  static constexpr std::chrono::minutes call_time_max{10};
  static constexpr std::size_t waiting_max = 64;

  /// The settings have passed problems_of_handlers().
  QueryAnswerers(const schema::Settings& settings, Agent& agent, HandlerHost host);
  ~QueryAnswerers();
  QueryAnswerers(const QueryAnswerers&) = delete;
  QueryAnswerers& operator=(const QueryAnswerers&) = delete;

  /// Handlers that stay are not interrupted.
  void reload(const schema::Settings& settings);
  /// Ends what runs.
  void stop();

 private:
  class Answerer;

  void set(const std::vector<HandlerChain>& chains);

  Agent& agent_;
  HandlerHost host_;
  std::atomic<Duration> handler_timeout_;
  std::vector<std::unique_ptr<Answerer>> answerers_;
};

}  // namespace rollcall::agent
