// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/route_work.hpp"

#include <algorithm>
#include <utility>

#include "client/api/operations.hpp"

namespace rollcall::agent {
namespace {

using http::Work;

std::string_view after_blanks(std::string_view text) {
  while (!text.empty() && text.front() <= ' ') text.remove_prefix(1);
  return text;
}

/// The place of the closing quote, or the size of the text.
std::size_t end_of_string(std::string_view json, std::size_t at) {
  while (at < json.size() && json[at] != '"') at += json[at] == '\\' ? 2 : 1;
  return std::min(at, json.size());
}

/// What decides the urgency of one call in POST /v1/leases.
struct LeaseCallOutline {
  /// `value` is the rest of the body, from that of the field on.
  void note(std::string_view field, std::string_view value) {
    if (field == "action") action = value;
    if (field == "ticket") has_ticket = value.starts_with('"') && !value.starts_with(R"("")");
    if (field == "end" || field == "drain") gives_up = gives_up || value.starts_with("true");
    if (field == "released") {
      gives_up =
          gives_up || (value.starts_with('[') && after_blanks(value.substr(1)).starts_with('{'));
    }
  }

  /// A holder reads as a part of some renewals.
  [[nodiscard]] Work work() const {
    if (action.starts_with(R"("renew")") || action.starts_with(R"("read")")) return Work::renewal;
    if (action.starts_with(R"("join")") || action.starts_with(R"("set_meta")")) return Work::write;
    if (!action.starts_with(R"("hold")") || gives_up) return Work::release;
    return has_ticket ? Work::renewal : Work::write;
  }

  std::string_view action;
  bool has_ticket = false;
  bool gives_up = false;
};

/// A batch is as urgent as its least urgent call. This runs before admission, so it only scans the
/// body, and leaves its mistakes to the route.
Work work_of_lease_calls(std::string_view body) {
  constexpr int depth_of_call = 3;
  Work work = Work::renewal;
  LeaseCallOutline call;
  int depth = 0;
  for (std::size_t at = 0; at < body.size(); ++at) {
    if (body[at] == '{' || body[at] == '[') {
      ++depth;
    } else if ((body[at] == '}' || body[at] == ']') && depth-- == depth_of_call) {
      const Work its_work = std::exchange(call, {}).work();
      if (its_work == Work::write) return Work::write;
      if (its_work == Work::release) work = Work::release;
    } else if (body[at] == '"') {
      const std::size_t begin = at + 1;
      at = end_of_string(body, begin);
      const std::string_view rest = after_blanks(body.substr(std::min(at + 1, body.size())));
      if (depth == depth_of_call && rest.starts_with(':')) {
        call.note(body.substr(begin, at - begin), after_blanks(rest.substr(1)));
      }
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
