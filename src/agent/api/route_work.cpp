// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/api/route_work.hpp"

#include <algorithm>

#include "api/operations.hpp"

namespace rollcall::agent {
namespace {

using http::Work;

/// A batch is as urgent as its least urgent call. A holder reads as a part of some renewals.
Work work_of_lease_calls(std::string_view body) {
  constexpr std::string_view key = R"("action")";
  Work work = Work::renewal;
  for (auto at = body.find(key); at != std::string_view::npos; at = body.find(key)) {
    body.remove_prefix(std::min(body.find_first_not_of(": \t\r\n", at + key.size()), body.size()));
    if (body.starts_with(R"("join")")) return Work::write;
    if (body.starts_with(R"("release")") || body.starts_with(R"("hand)") ||
        body.starts_with(R"("drain")")) {
      work = Work::release;
    }
  }
  return work;
}

/// `rest` follows the name of a group in the path.
Work work_in_group(const http::Request& request, std::string_view rest) {
  if (!request.changes_something()) return rest == "/shards" ? Work::shard_map : Work::other;
  const auto depth = std::ranges::count(rest, '/');
  if (depth == 3 && rest.ends_with("/heartbeat")) return Work::renewal;
  return request.method == "DELETE" || rest == "/shards/release" ? Work::release : Work::write;
}

}  // namespace

Work work_of(const http::Request& request) {
  constexpr std::string_view groups = "/v1/groups/";
  const std::string_view path = request.raw_path;
  if (path == api::call_leases.pattern) return work_of_lease_calls(request.body);
  if (path.starts_with(groups)) {
    return work_in_group(request,
                         path.substr(std::min(path.find('/', groups.size()), path.size())));
  }
  if (path == api::get_health.pattern || path == api::get_readiness.pattern) return Work::probe;
  // A renewal waits for the first, and the second renews the TTL check of a service.
  if (path.starts_with("/v1/witnesses/") ||
      (path.starts_with("/v1/self/services/") && path.ends_with("/health"))) {
    return Work::release;
  }
  if (path != api::list_groups.pattern && path != api::list_views.pattern &&
      path != api::list_shards.pattern && path != api::get_backup.pattern) {
    return Work::other;
  }
  const bool is_stream = request.parameter("follow") == "true" ||
                         request.header("Accept").value_or("").contains("text/event-stream");
  if (is_stream && path == api::list_views.pattern) return Work::other;
  const bool is_confirmed =
      request.parameter("consistency") == "linearizable" || path == api::get_backup.pattern;
  return is_confirmed ? Work::confirmed_listing : Work::listing;
}

}  // namespace rollcall::agent
