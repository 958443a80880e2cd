// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/routing/call.hpp"

#include <chrono>
#include <format>

#include <nlohmann/json.hpp>

#include "base/numbers.hpp"
#include "base/text.hpp"
#include "daemon/agent/auth/token_log.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::agent {
namespace {

const JsonBody& body_of(Call& call) {
  if (const JsonBody* const kept = JsonBody::of(call.request)) return *kept;
  return call.parsed ? *call.parsed : call.parsed.emplace(call.request.body);
}

}  // namespace

void Call::respond(http::Response response) const {
  if (is_refused) return;
  if (context.token_log != nullptr && response.status >= 400) {
    context.token_log->on_response(request, *token, response, io::current_instant());
  }
  responder.respond(std::move(response));
}

void Call::refuse_with(http::Response response) {
  respond(std::move(response));
  is_refused = true;
}

void Call::deny_if(const std::optional<http::Problem>& objection) {
  if (!objection || is_refused) return;
  if (context.audit != nullptr) context.audit->record_denial(*token, request, objection->message);
  refuse(*objection);
}

void Call::refuse_value(std::string_view field, std::string_view found, std::string_view allowed) {
  refuse(invalid_value(std::format("found '{}'; allowed: {}", shown(found), allowed),
                       std::string(field)));
}

void Call::audit(AuditKind kind, LogFields details) {
  if (context.audit == nullptr) return;
  responder = context.audit->record(kind, *token, request, responder, std::move(details));
}

runtime::MemberGroups* Call::groups() {
  runtime::MemberGroups* const agreed = context.agent.groups();
  if (agreed == nullptr) {
    refuse(not_allowed(
        "this member does not take part in agreed views and groups (agreement: off); ask "
        "another member, or start this one with agreement: on"));
  }
  return agreed;
}

const std::string& Call::group_name() {
  const std::string& name = path.at(0);
  if (!is_valid_group_name(name)) refuse_value("group", name, group_name_rule);
  return name;
}

const std::string& Call::member_id() {
  const std::string& id = path.at(1);
  if (!is_valid_name(id)) refuse_value("id", id, name_rule);
  return id;
}

Consistency Call::consistency() {
  const std::string_view word = request.parameter("consistency").value_or("local");
  if (word == "linearizable") return Consistency::linearizable;
  if (word == "stored") return Consistency::stored;
  if (word != "local") refuse_value("consistency", word, "local, linearizable or stored");
  return Consistency::local;
}

bool Call::flag(std::string_view name, bool otherwise) {
  return request.parameter(name) ? !chooses(name, "true", "false") : otherwise;
}

bool Call::chooses(std::string_view name, std::string_view usual, std::string_view other) {
  const std::string_view word = request.parameter(name).value_or(usual);
  if (word != usual && word != other) {
    refuse_value(name, word, std::format("{} or {}", usual, other));
  }
  return word == other;
}

std::vector<std::string> Call::all(std::string_view name) const {
  std::vector<std::string> values;
  for (const auto& [key, value] : request.query) {
    if (key == name) values.push_back(value);
  }
  return values;
}

http::Pairs Call::tags() {
  http::Pairs pairs;
  for (const std::string& tag : all("tag")) {
    const std::size_t equals = tag.find('=');
    if (equals == std::string::npos || equals == 0) refuse_value("tag", tag, "KEY=VALUE");
    if (!is_refused) pairs.emplace_back(tag.substr(0, equals), tag.substr(equals + 1));
  }
  return pairs;
}

std::size_t Call::limit() {
  constexpr std::string_view allowed = "a whole number, 1 or more";
  const auto text = request.parameter("limit");
  if (!text) return SIZE_MAX;
  const std::uint64_t given = number("limit", *text, allowed);
  if (given == 0) refuse_value("limit", *text, allowed);
  return given;
}

Groups::Timeout Call::timeout() {
  constexpr Groups::Timeout shortest = std::chrono::milliseconds(100);
  constexpr Groups::Timeout longest = std::chrono::seconds(60);
  const auto text = request.parameter("timeout");
  if (!text) return Groups::default_timeout;
  const auto given = parse_duration(*text);
  if (given && *given >= shortest && *given <= longest) return *given;
  refuse_value("timeout", *text, duration_text(shortest) + " to " + duration_text(longest));
  return {};
}

std::optional<std::uint64_t> Call::since(std::string_view allowed) {
  // The header wins: a browser that reconnects repeats the URL, with what it said at first.
  const std::string_view last_seen = request.header("Last-Event-ID").value_or("");
  if (!last_seen.empty()) return number("Last-Event-ID", last_seen, allowed);
  if (const auto text = request.parameter("since")) return number("since", *text, allowed);
  return std::nullopt;
}

std::uint64_t Call::number(std::string_view field, std::string_view text,
                           std::string_view allowed) {
  const auto value = parse_number<std::uint64_t>(text);
  if (!value) refuse_value(field, text, allowed);
  return value.value_or(0);
}

api::JsonView Call::json(std::string_view wanted) {
  static constexpr api::JsonNode null;
  const auto view = body_of(*this).view(wanted);
  if (!view) refuse(view.error());
  return view.value_or(api::JsonView(&null));
}

api::JsonView Call::object(std::string_view meant) {
  if (const auto view = body_of(*this).view({}); view && view->is_object()) return *view;
  const std::string wanted = std::format("send a JSON object with {}", meant);
  if (request.body.empty()) refuse(invalid_value("there is no body; " + wanted));
  const api::JsonView other = json(wanted);
  refuse(invalid_value("the body is not a JSON object; " + wanted));
  return other;
}

nlohmann::ordered_json Call::object_tree(std::string_view meant) {
  return tree_of(object(meant));
}

void Call::expect_no_body() {
  if (request.body.empty()) return;
  const api::JsonView body = json("this path takes no body");
  if (body.is_object() && body.empty()) return;
  refuse(invalid_value("this path takes no body; allowed: nothing, or {}"));
}

void Call::expect_no_command(const GroupCheck& check) {
  if (check.type != CheckType::command) return;
  const std::string_view allowed = api::annotation<&GroupCheck::type>.allowed;
  refuse(invalid_value(std::format(R"(found "command"; allowed: {})", allowed), "check.type"));
}

}  // namespace rollcall::agent
