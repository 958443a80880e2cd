// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/http/router.hpp"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include <boost/container/small_vector.hpp>

#include "base/phrases.hpp"
#include "base/suggest.hpp"
#include "system/http/gated_stream.hpp"
#include "system/http/target.hpp"

namespace rollcall::http {
namespace {

using Segments = boost::container::small_vector<std::string_view, 8>;

Segments split_path(std::string_view path) {
  Segments segments;
  while (!path.empty()) {
    path.remove_prefix(1);  // the '/'
    const std::size_t end = std::min(path.find('/'), path.size());
    segments.push_back(path.substr(0, end));
    path.remove_prefix(end);
  }
  return segments;
}

bool is_placeholder(const std::string& segment) {
  return segment.starts_with('{');
}

bool matches_segment(const std::string& pattern, std::string_view segment) {
  return !segment.empty() && (is_placeholder(pattern) || pattern == segment);
}

/// Assigns to the strings that are there, which keep their memory.
void copy_values(const std::vector<std::string>& pattern, const Segments& path,
                 PathValues& values) {
  values.resize(static_cast<std::size_t>(std::ranges::count_if(pattern, is_placeholder)));
  auto value = values.begin();
  for (std::size_t at = 0; at < path.size(); ++at) {
    if (is_placeholder(pattern[at])) *value++ = path[at];
  }
}

Response unknown_path(const Request& request) {
  return error_response(
      {.status = 404,
       .code = "unknown-path",
       .message = "there is nothing at " + request.raw_path +
                  "; the paths, such as /v1/members and /v1/groups, are listed in docs/http.md"});
}

}  // namespace

Router::Pattern& Router::pattern_of(std::string_view text) {
  const Segments parts = split_path(text);
  std::vector<std::string> segments(parts.begin(), parts.end());
  const auto found = std::ranges::find(patterns_, segments, &Pattern::segments);
  if (found != patterns_.end()) return *found;
  return patterns_.emplace_back(Pattern{std::move(segments), {}});
}

void Router::add(Route route) {
  if (route.method != "GET") route.access = Access::changes;
  if (route.method == "GET") route.streams = true;
  if (!route.right) route.right = route.access == Access::changes ? Right::operate : Right::read;
  Actions& actions =
      route.pattern.contains('{') ? pattern_of(route.pattern).actions : fixed_[route.pattern];
  Route& place = actions[route.method];
  place = std::move(route);
}

std::vector<std::reference_wrapper<const Route>> Router::routes() const {
  std::vector<std::reference_wrapper<const Route>> list;
  const auto add = [&list](const Actions& actions) {
    for (const auto& [method, route] : actions) list.emplace_back(route);
  };
  for (const auto& [path, actions] : fixed_) add(actions);
  for (const Pattern& pattern : patterns_) add(pattern.actions);
  std::ranges::sort(list, {}, [](const Route& one) { return std::tie(one.pattern, one.method); });
  return list;
}

const Router::Actions* Router::find(const std::string& raw_path, PathValues& values) const {
  if (const auto fixed = fixed_.find(raw_path); fixed != fixed_.end()) {
    values.clear();
    return &fixed->second;
  }
  Segments path = split_path(raw_path);
  std::vector<std::string> decoded;
  if (raw_path.contains('%')) {
    decoded.reserve(path.size());
    for (std::string_view& segment : path) {
      // With a broken escape it is empty, and matches nothing.
      segment = decoded.emplace_back(percent_decode(segment, Plus::literal).value_or(""));
    }
  }
  for (const Pattern& pattern : patterns_) {
    if (!std::ranges::equal(pattern.segments, path, matches_segment)) continue;
    copy_values(pattern.segments, path, values);
    return &pattern.actions;
  }
  return nullptr;
}

namespace {

/// What is wrong with the query of a request that takes certain parameters only.
std::optional<Problem> objection_to_query(const Pairs& query,
                                          const std::vector<std::string_view>& allowed,
                                          const std::vector<std::string_view>& repeatable) {
  constexpr std::size_t shown_max = 60;
  for (auto at = query.begin(); at != query.end(); ++at) {
    const std::string& name = at->first;
    const bool is_known = std::ranges::find(allowed, name) != allowed.end();
    const bool is_new =
        std::ranges::find(repeatable, name) != repeatable.end() ||
        std::find_if(query.begin(), at, [&](const auto& one) { return one.first == name; }) == at;
    if (is_known && is_new) continue;
    const std::string message = is_known ? "given twice; allowed: once"
                                         : "this path takes no such parameter; allowed: " +
                                               (allowed.empty() ? "none" : joined(allowed));
    return Problem{.code = "invalid-value", .message = message, .field = name.substr(0, shown_max)};
  }
  return std::nullopt;
}

/// A parameter that is none of those heeded, but nearly.
std::optional<Problem> slip_in_query(const Pairs& query,
                                     const std::vector<std::string_view>& heeded) {
  for (const auto& [name, value] : query) {
    if (std::ranges::find(heeded, name) != heeded.end()) continue;
    const std::string_view meant = nearest(name, heeded);
    if (meant.empty()) continue;
    return Problem{
        .code = "invalid-value",
        .message = "this path takes no such parameter; did you mean " + std::string(meant) + "?",
        .field = name};
  }
  return std::nullopt;
}

template <class Actions>
Response wrong_method(const Request& request, const Actions& actions) {
  std::string allowed = joined(
      actions, ", ", [](const auto& one) { return one.first == "GET" ? "GET, HEAD" : one.first; });
  std::string message =
      request.method + " is not allowed on " + request.raw_path + "; allowed: " + allowed;
  const bool is_reading = request.method == "GET" || request.method == "HEAD";
  if (is_reading && !actions.contains("GET")) {
    message += ". This path changes something, so a " + request.method + " does nothing here";
    // Who only wanted to look is not told to delete.
    const bool is_clear = actions.contains("POST") || actions.size() == 1;
    const std::string meant = actions.contains("POST") ? "POST" : actions.begin()->first;
    if (is_clear) message += ": send " + meant + ", for example with curl -X " + meant;
  }
  Response response =
      error_response({.status = 405, .code = "method-not-allowed", .message = std::move(message)});
  response.headers.emplace_back("Allow", std::move(allowed));
  return response;
}

}  // namespace

const Route* Router::route_among(const Actions& actions, const Request& request) {
  const bool is_head = request.method == "HEAD";
  const auto found = actions.find(is_head ? std::string_view("GET") : request.method);
  return found == actions.end() ? nullptr : &found->second;
}

Work Router::work_of(Request& request) const {
  static thread_local PathValues values;
  const Actions* const actions = find(request.raw_path, values);
  const Route* const route = actions == nullptr ? nullptr : route_among(*actions, request);
  if (route == nullptr) return Work::other;
  return route->queue.choose == nullptr ? route->queue.work : route->queue.choose(request);
}

void Router::handle(const Request& request, const Responder& responder) const {
  if (const auto problem = guard_.objection(request, Access::reads)) {
    return responder.respond(error_response(*problem));
  }
  static thread_local PathValues values;
  const Actions* const actions = find(request.raw_path, values);
  if (actions == nullptr) return responder.respond(unknown_path(request));
  const Route* const found = route_among(*actions, request);
  if (found == nullptr) return responder.respond(wrong_method(request, *actions));
  const Route& route = *found;
  if (request.listener == Listener::abstract_socket && !route.serves_abstract_socket) {
    return responder.respond(unknown_path(request));
  }
  if (const auto problem = guard_.objection(request, route.access)) {
    return responder.respond(error_response(*problem));
  }
  if (gate_) {
    if (const auto refusal = gate_(request, *route.right)) {
      return responder.respond(*refusal);
    }
  }
  if (route.access == Access::changes || !route.parameters.empty()) {
    if (const auto problem =
            objection_to_query(request.query, route.parameters, route.repeatable)) {
      return responder.respond(error_response(*problem));
    }
  }
  if (const auto problem = slip_in_query(request.query, route.heeded)) {
    return responder.respond(error_response(*problem));
  }
  if (!route.streams) return route.handler(request, values, responder.without_streams());
  if (!gate_) return route.handler(request, values, responder);
  auto recheck = [this, needed = *route.right,
                  shown = Request{.method = request.method, .headers = request.headers}] {
    return gate_(shown, needed);
  };
  route.handler(request, values, with_recheck(responder, std::move(recheck)));
}

}  // namespace rollcall::http
