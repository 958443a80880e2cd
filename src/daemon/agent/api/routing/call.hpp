// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/api/operations.hpp"
#include "daemon/agent/api/api.hpp"
#include "daemon/agent/api/routing/api_json.hpp"
#include "daemon/agent/api/routing/json_body.hpp"
#include "daemon/agent/auth/audit.hpp"
#include "daemon/agent/auth/service_access.hpp"
#include "daemon/agent/auth/token_file.hpp"
#include "daemon/agent/telemetry/token_traffic.hpp"
#include "system/http/router.hpp"

/// What the routes of the HTTP API are made of.
namespace rollcall::agent {

/// One request at its route: reads what it asks for, and answers it.
///
/// Errors:  the first thing that is wrong is answered at once, and reading goes on with defaults.
///          So a handler reads all that it needs, and checks is_refused before it acts.
/// Threads: the server's, until the handler returns. What answers later copies the responder.
struct Call {
  const ApiContext& context;
  const http::Request& request;
  const http::PathValues& path;
  http::Responder responder;
  /// Never null. It is anonymous_token() if the agent or the route asks for none.
  SharedToken token;
  bool is_refused = false;
  /// Empty until the body is asked for, and if the request has brought it parsed.
  std::optional<JsonBody> parsed = {};

  // None of these answers a call that was refused before.
  void respond(http::Response response) const;
  void refuse_with(http::Response response);
  void refuse(const http::Problem& problem) { refuse_with(http::error_response(problem)); }
  /// Refuses the call if the token's prefixes gave an objection.
  void deny_if(const std::optional<http::Problem>& objection);
  void refuse_value(std::string_view field, std::string_view found, std::string_view allowed);

  /// A callback that answers with `answer` if the work succeeded, and with its error otherwise.
  template <class T>
  [[nodiscard]] Agent::DoneCallback confirm(T answer) const {
    return [to = responder, caller = token,
            answer = std::move(answer)](const std::expected<void, Error>& done) {
      to.respond(done ? json_answer(answer)
                      : failure_response(without_other_ids(done.error(), caller->scope)));
    };
  }
  /// Likewise, with the response that `show` makes of the result.
  template <class Show>
  [[nodiscard]] auto then(Show show) const {
    return [to = responder, show = std::move(show)](const auto& done) {
      to.respond(done ? show(*done) : failure_response(done.error()));
    };
  }

  /// Logs this request when it is answered. Call it before the responder is copied.
  void audit(AuditKind kind, LogFields details = {});

  /// Null, and refused, if agreement is off.
  runtime::MemberGroups* groups();

  /// The first value of the path, as the name of a group.
  const std::string& group_name();
  /// The second, as the id of a member of that group.
  const std::string& member_id();
  /// ?consistency=, or local.
  Consistency consistency();

  /// A parameter that is true or false.
  bool flag(std::string_view name, bool otherwise = false);
  /// Whether a parameter that has one of two words has the second.
  bool chooses(std::string_view name, std::string_view usual, std::string_view other);
  /// Every value of a parameter.
  [[nodiscard]] std::vector<std::string> all(std::string_view name) const;
  /// Every ?tag=KEY=VALUE.
  http::Pairs tags();
  /// ?timeout= of a request to the agreed side, or the default.
  Groups::Timeout timeout();
  /// ?limit=, or SIZE_MAX.
  std::size_t limit();
  /// The number after which a reader continues, from Last-Event-ID or ?since=.
  std::optional<std::uint64_t> since(std::string_view allowed = "the number of a view, 0 or more");
  /// `text` as a whole number.
  std::uint64_t number(std::string_view field, std::string_view text, std::string_view allowed);

  /// The body; null if it is refused. See JsonBody::view().
  api::JsonView json(std::string_view wanted);
  /// A body that must be a JSON object. `meant` says what should be in it.
  api::JsonView object(std::string_view meant);
  /// Likewise, for a body that is not of a described type.
  nlohmann::ordered_json object_tree(std::string_view meant);
  /// Refuses any body but an empty object.
  void expect_no_body();
  /// A parsed body as a described type; `defaults` has the values of absent fields.
  template <class T>
  T read(api::JsonView body, T defaults = {}, api::Source source = api::Source::request) {
    auto value = api::from_json(body, source, std::move(defaults));
    if (value) return *std::move(value);
    refuse(invalid_value(value.error().message, value.error().field));
    return {};
  }
  /// Refuses a check that runs a command: only its own configuration tells an agent to run one.
  void expect_no_command(const GroupCheck& check);
};

/// A query to the members that the parameters member, tag and service say, for as long as timeout
/// says.
Query query_for(Call& call, std::string_view name, std::string payload);

/// Joins the seeds, as written, and answers with what became of each. `field` is the parameter
/// that they came from.
void join_and_answer(Call& call, const std::vector<std::string>& seeds, const std::string& field);
void leave_and_answer(Call& call);

}  // namespace rollcall::agent
