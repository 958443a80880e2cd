// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/api/group_request.hpp"

#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "agent/api/api_json.hpp"
#include "api/types/groups.hpp"
#include "base/text.hpp"
#include "runtime/network/client_target.hpp"

namespace rollcall::agent {
namespace {

using http::Problem;
using http::Request;

using namespace std::chrono_literals;

constexpr Groups::Timeout timeout_min = 100ms;
constexpr Groups::Timeout timeout_max = 60s;

}  // namespace

std::expected<void, Problem> no_command(const GroupCheck& check) {
  if (check.type != CheckType::command) return {};
  const std::string_view allowed = api::annotation<&GroupCheck::type>.allowed;
  return std::unexpected(
      invalid_value(fmt::format(R"(found "command"; allowed: {})", allowed), "check.type"));
}

std::expected<GroupMemberSpec, Problem> member_in(const Request& request, const std::string& id) {
  if (request.body.empty()) return GroupMemberSpec{.id = id};
  const auto body = parse_object(request, "address, ttl, meta, check");
  if (!body) return std::unexpected(body.error());
  auto spec = read_body(*body, GroupMemberSpec{.id = id});
  if (!spec) return spec;
  if (auto good = no_command(spec->check); !good) return std::unexpected(good.error());
  const bool is_checked = spec->check.type != CheckType::none;
  if (is_checked && !runtime::names_host(spec->check.target) && spec->address.empty()) {
    return std::unexpected(
        Problem{.code = "invalid-value",
                .message = "there is nothing to check: give a target, or an address for the member",
                .field = "check.target"});
  }
  return spec;
}

std::expected<void, Problem> no_body(const Request& request) {
  if (request.body.empty()) return {};
  const auto body = json_in(request.body, "this path takes no body");
  if (!body) return std::unexpected(body.error());
  if (body->is_object() && body->empty()) return {};
  return std::unexpected(Problem{.code = "invalid-value",
                                 .message = "this path takes no body; allowed: nothing, or {}"});
}

http::RouteHandler without_body(http::RouteHandler handler) {
  return [handler = std::move(handler)](const Request& request, const http::PathValues& values,
                                        const http::Responder& responder) {
    if (const auto checked = no_body(request); !checked) {
      return responder.respond(http::error_response(checked.error()));
    }
    handler(request, values, responder);
  };
}

std::expected<void, Problem> check_name(const std::string& name, const std::string& field) {
  if (is_valid_name(name)) return {};
  return std::unexpected(
      Problem{.code = "invalid-value",
              .message = "found '" + shown(name) + "'; allowed: " + std::string(name_rule),
              .field = field});
}

std::expected<Groups::Timeout, Problem> timeout_of(const Request& request) {
  const auto text = request.parameter("timeout");
  if (!text) return Groups::default_timeout;
  const auto timeout = parse_duration(*text);
  if (timeout && *timeout >= timeout_min && *timeout <= timeout_max) return *timeout;
  return std::unexpected(Problem{.code = "invalid-value",
                                 .message = "found '" + shown(*text) +
                                            "'; allowed: " + duration_text(timeout_min) + " to " +
                                            duration_text(timeout_max),
                                 .field = "timeout"});
}

std::expected<Consistency, Problem> consistency_of(const Request& request) {
  const auto word = request.parameter("consistency");
  if (!word || *word == "local") return Consistency::local;
  if (*word == "linearizable") return Consistency::linearizable;
  return std::unexpected(
      Problem{.code = "invalid-value",
              .message = "found '" + shown(*word) + "'; allowed: local or linearizable",
              .field = "consistency"});
}

}  // namespace rollcall::agent
