// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "rollcall/groups.hpp"
#include "system/http/server.hpp"

namespace rollcall::agent {

/// How much of the agent's own limits is in use. The owner of each limit adds a source for it.
///
/// Order:   all sources are added before the server starts.
/// Threads: the API server's.
class AgentLimits {
 public:
  using Source = std::function<std::vector<LimitUsage>()>;

  void add(Source source) { sources_.push_back(std::move(source)); }
  /// Adds its connections and streams, with `prefix` before both names.
  void add_server(const std::string& prefix, const http::Server& server);

  /// Ends with the open files, if the system tells their number.
  [[nodiscard]] std::vector<LimitUsage> usage();

 private:
  /// Counting the open files takes a millisecond for every few thousand.
  static constexpr std::chrono::seconds recount_interval{5};

  std::vector<Source> sources_;
  std::uint64_t open_files_ = 0;
  std::chrono::steady_clock::time_point recount_at_;
};

/// How many files and connections this process may have open; 0: it is not known.
std::uint64_t descriptors_max();

}  // namespace rollcall::agent
