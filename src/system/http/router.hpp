// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "system/http/guard.hpp"
#include "system/http/message.hpp"
#include "system/http/server.hpp"

namespace rollcall::http {

/// What stood in the place of each "{…}" of the pattern, decoded, in order.
using PathValues = std::vector<std::string>;
using RouteHandler =
    std::function<void(const Request& request, const PathValues& values, const Responder& respond)>;

/// What a client must be allowed to do, each more than the one before.
enum class Right : std::uint8_t { open, read, write, operate };

/// The queue in which the requests of a route wait for admission.
struct Queue {
  // NOLINTBEGIN(google-explicit-constructor): a route names a kind or a function
  Queue(Work always) : work(always) {}
  /// `function` runs before admission, so it must be quick. It leaves mistakes to the handler.
  Queue(Work (*function)(Request&)) : choose(function) {}
  // NOLINTEND(google-explicit-constructor)

  Work work = Work::other;
  Work (*choose)(Request&) = nullptr;
};

struct Route {
  std::string method;
  /// "/v1/members/{name}": a segment in braces matches any one segment that is not empty.
  std::string pattern;
  RouteHandler handler;
  /// GET reads and everything else changes, unless said otherwise.
  Access access = Access::reads;
  /// Nothing: to read what only reads, and to operate what changes something.
  std::optional<Right> right = {};
  /// What may stand in the query of a path that changes something, each once: a parameter
  /// mistyped and passed over could change more than was meant. Paths that read take any, unless
  /// they name some: there a mistyped one would be answered with less than was asked for.
  std::vector<std::string_view> parameters = {};
  /// Of these, those that may be given several times.
  std::vector<std::string_view> repeatable = {};
  /// Of a path that reads and takes any: those that it heeds. One that is nearly written like them
  /// is refused, for it was meant to narrow the answer.
  std::vector<std::string_view> heeded = {};
  bool serves_abstract_socket = false;
  /// Whether the handler may call Responder::stream() or wait(); that of a GET always may. The
  /// router then copies the request's headers, to ask the gate again.
  bool streams = false;
  Queue queue = Work::other;
};

/// Finds the handler of a request by path and method, and refuses the rest with a reason.
///
/// Order:   a path without braces wins over one with.
/// Threads: add() before the first handle(); handle() by any, but not from within a handler.
class Router {
 public:
  explicit Router(BrowserGuard guard) : guard_(std::move(guard)) {}
  Router(Router&&) = default;
  Router& operator=(Router&&) = default;
  Router(const Router&) = delete;
  Router& operator=(const Router&) = delete;
  ~Router() = default;

  void add(Route route);

  /// Asked for every request that has a path: the refusal, or nothing. Asked again, on the server's
  /// thread, for each piece of a stream and for a late answer: a reader that is refused by then
  /// gets no more.
  using Gate = std::function<std::optional<Response>(const Request& request, Right needed)>;
  void set_gate(Gate gate) { gate_ = std::move(gate); }

  /// What has been added, for a description of it: with the rights filled in. They stay valid when
  /// the router is moved.
  [[nodiscard]] std::vector<std::reference_wrapper<const Route>> routes() const;

  /// For Policy::classify. A request without a route is Work::other.
  [[nodiscard]] Work work_of(Request& request) const;

  /// Answers 403 to what the guard objects to, 404 to an unknown path, 405 to a known path with
  /// another method, 400 to parameters that a change does not take; HEAD is answered as GET.
  void handle(const Request& request, const Responder& responder) const;

 private:
  using Actions = std::map<std::string, Route, std::less<>>;  // by method
  struct Pattern {
    std::vector<std::string> segments;
    Actions actions;
  };

  /// Null if no route has that path. Writes over `values`.
  [[nodiscard]] const Actions* find(const std::string& raw_path, PathValues& values) const;
  static const Route* route_among(const Actions& actions, const Request& request);
  Pattern& pattern_of(std::string_view text);

  BrowserGuard guard_;
  std::unordered_map<std::string, Actions> fixed_;
  std::vector<Pattern> patterns_;
  Gate gate_;
};

}  // namespace rollcall::http
