// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "io/system/unique_fd.hpp"
#include "rollcall/agent.hpp"

namespace rollcall::agent {

/// Answers queries with the output of a command or the response of a URL: the handlers
/// "query:NAME".
///
/// Order:   one call at a time for each handler, in the order in which the queries came.
/// Errors:  a command that exits with a code other than 0 has failed; the asker receives its output
///          as the reason.
/// Limits:  a call may take as long as the asker waits, but at most call_time_max; at most
///          waiting_max queries wait.
/// Threads: one for each handler, that begins with its first query.
class QueryAnswerers {
 public:
  static constexpr std::chrono::minutes call_time_max{10};
  static constexpr std::size_t waiting_max = 64;

  /// They have passed problems_of_handlers(); those for other things are passed over.
  QueryAnswerers(const Tags& handlers, Agent& agent);
  ~QueryAnswerers();
  QueryAnswerers(const QueryAnswerers&) = delete;
  QueryAnswerers& operator=(const QueryAnswerers&) = delete;

  /// Ends what runs.
  void stop();

 private:
  class Answerer;

  runtime::UniqueFd stop_;  // readable when commands are to end
  std::vector<std::unique_ptr<Answerer>> answerers_;
};

}  // namespace rollcall::agent
