// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/telemetry/agent_limits.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <system_error>

#include <sys/resource.h>

namespace rollcall::agent {
namespace {

/// 0 without /proc.
std::uint64_t count_open_files() {
  std::error_code error;
  std::filesystem::directory_iterator file("/proc/self/fd", error);
  if (error == std::errc::too_many_files_open) return descriptors_max();
  std::uint64_t count = 0;
  for (; !error && file != std::filesystem::directory_iterator(); file.increment(error)) ++count;
  return count == 0 ? 0 : count - 1;  // without the directory itself
}

}  // namespace

void AgentLimits::add_server(const std::string& prefix, const http::Server& server) {
  add([prefix, &server] {
    const http::Load load = server.load();
    return std::vector<LimitUsage>{{prefix + "connections", load.connections, load.connections_max},
                                   {prefix + "streams", load.streams, load.streams_max}};
  });
}

std::vector<LimitUsage> AgentLimits::usage() {
  std::vector<LimitUsage> all;
  for (const Source& source : sources_) std::ranges::move(source(), std::back_inserter(all));
  if (const auto now = std::chrono::steady_clock::now(); now >= recount_at_) {
    open_files_ = count_open_files();
    recount_at_ = now + recount_interval;
  }
  if (open_files_ > 0) all.push_back({"open_files", open_files_, descriptors_max()});
  std::erase_if(all, [](const LimitUsage& one) { return one.limit == 0; });
  return all;
}

std::uint64_t descriptors_max() {
  rlimit limit{};
  return ::getrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : 0;
}

}  // namespace rollcall::agent
