// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "http/router.hpp"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "base/phrases.hpp"
#include "base/suggest.hpp"
#include "http/gated_stream.hpp"
#include "http/target.hpp"

namespace rollcall::http {
namespace {

std::vector<std::string> split_path(std::string_view path) {
  std::vector<std::string> segments;
  while (!path.empty()) {
    path.remove_prefix(1);  // the '/'
    const std::size_t end = std::min(path.find('/'), path.size());
    segments.emplace_back(path.substr(0, end));
    path.remove_prefix(end);
  }
  return segments;
}

bool is_placeholder(const std::string& segment) {
  return segment.starts_with('{');
}

/// The values of the placeholders, if the path has the form of the pattern.
std::optional<PathValues> match_segments(const std::vector<std::string>& pattern,
                                         const std::vector<std::string>& path) {
  if (pattern.size() != path.size()) return std::nullopt;
  PathValues values;
  for (std::size_t at = 0; at < path.size(); ++at) {
    auto decoded = percent_decode(path[at], Plus::literal);
    if (!decoded || decoded->empty()) return std::nullopt;
    if (is_placeholder(pattern[at])) {
      values.push_back(std::move(*decoded));
    } else if (*decoded != pattern[at]) {
      return std::nullopt;
    }
  }
  return values;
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
  auto segments = split_path(text);
  const auto found = std::ranges::find(patterns_, segments, &Pattern::segments);
  if (found != patterns_.end()) return *found;
  return patterns_.emplace_back(Pattern{std::move(segments), {}});
}

void Router::add(Route route) {
  if (route.method != "GET") route.access = Access::changes;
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

Router::Match Router::find(const std::string& raw_path) const {
  const auto fixed = fixed_.find(raw_path);
  if (fixed != fixed_.end()) return {.actions = &fixed->second, .values = {}};
  const auto path = split_path(raw_path);
  for (const Pattern& pattern : patterns_) {
    if (auto values = match_segments(pattern.segments, path)) {
      return {.actions = &pattern.actions, .values = std::move(*values)};
    }
  }
  return {};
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

void Router::handle(const Request& request, const Responder& responder) const {
  if (const auto problem = guard_.objection(request, Access::reads)) {
    return responder.respond(error_response(*problem));
  }
  const Match match = find(request.raw_path);
  if (match.actions == nullptr) return responder.respond(unknown_path(request));
  const bool is_head = request.method == "HEAD";
  const auto action = match.actions->find(is_head ? std::string_view("GET") : request.method);
  if (action == match.actions->end()) {
    return responder.respond(wrong_method(request, *match.actions));
  }
  const Route& route = action->second;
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
  if (!gate_) return route.handler(request, match.values, responder);
  const auto recheck = [this, needed = *route.right, method = request.method,
                        headers = request.headers] {
    return gate_({.method = method, .headers = headers}, needed);
  };
  route.handler(request, match.values, with_recheck(responder, recheck));
}

}  // namespace rollcall::http
