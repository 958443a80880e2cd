// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/routing/routes.hpp"

#include <optional>
#include <utility>

#include "base/phrases.hpp"
#include "base/text.hpp"
#include "daemon/agent/auth/service_access.hpp"
#include "daemon/agent/auth/sign_in.hpp"
#include "system/http/gated_stream.hpp"

namespace rollcall::agent {
namespace {

/// The refusal, or nothing if the handler may run.
std::optional<http::Problem> objection_to_call(About scope, const Call& call) {
  const NameScope& names = call.token->scope;
  if (!names.is_limited()) return std::nullopt;
  const http::Request& request = call.request;
  const auto access = request.changes_something() ? http::Access::changes : http::Access::reads;
  switch (scope) {
    case About::nameless:
    case About::by_handler:
      return std::nullopt;
    case About::group:
      return names.objection(access, NameKind::group, call.path.at(0));
    case About::service:
      return names.objection(access, NameKind::service, call.path.at(0));
    case About::service_id:
      return objection_to_id(names, call.context.agent.members().self(), call.path.at(0));
    case About::event:
      return names.objection(access, NameKind::event, call.path.at(0));
    case About::query:
      return names.objection(access, NameKind::query, call.path.at(0));
    case About::whole_agent:
      break;
  }
  return names.refusal("use " + request.method + " " + shown(request.raw_path) +
                       ", which concerns the whole member");
}

http::Response changed_token_refusal() {
  return http::error_response(
      {.status = 403,
       .code = "token-changed",
       .message = "this token was removed or has lost a prefix during the request",
       .field = "Authorization"});
}

/// The router has checked the role. A stream also ends when its token loses a prefix.
void admit(Call& call, SignIn& sign_in, About scope, bool may_stream) {
  SharedToken token = sign_in.token_of(call.request, TokenGate::Clock::now());
  if (!token) return call.refuse_with(changed_token_refusal());
  call.token = std::move(token);
  call.deny_if(objection_to_call(scope, call));
  if (!may_stream || scope == About::nameless) return;
  call.responder = http::with_recheck(call.responder, [&sign_in, admitted = call.token] {
    return sign_in.tokens().has_kept_scope(*admitted) ? std::nullopt
                                                      : std::optional(changed_token_refusal());
  });
}

void begin_audit(Audited audited, Call& call) {
  if (audited == Audited::no || audited == Audited::by_handler) return;
  const http::Request& request = call.request;
  LogFields details;
  if (audited == Audited::whole && !request.query.empty()) {
    details["query"] =
        joined(request.query, "&", [](const auto& one) { return one.first + "=" + one.second; });
  }
  if (audited == Audited::whole && !request.body.empty()) details["body"] = request.body;
  call.audit(audited == Audited::routine ? AuditKind::routine : AuditKind::important,
             std::move(details));
}

}  // namespace

void Routes::add(std::string_view method, std::string_view pattern, const RoutePolicy& policy,
                 Handler handler, http::Route details) {
  details.method = method;
  details.pattern = pattern;
  details.right = policy.right;
  details.queue = policy.queue;
  details.handler = [context = context_, handler = std::move(handler), policy,
                     may_stream = details.streams || method == "GET"](
                        const http::Request& request, const http::PathValues& path,
                        const http::Responder& responder) {
    Call call{*context, request, path, responder, anonymous_token()};
    if (context->sign_in != nullptr && policy.right != Right::open) {
      admit(call, *context->sign_in, policy.scope, may_stream);
    }
    if (call.is_refused) return;
    begin_audit(policy.audited, call);
    handler(call);
  };
  router_.add(std::move(details));
}

void Routes::add_older_change(std::string_view pattern, const RoutePolicy& policy,
                              const Handler& handler, http::Route details) {
  details.access = http::Access::changes;
  if (context_->config()->settings.http_allow_get_mutations) {
    add("GET", pattern, policy, handler, details);
  }
  add("POST", pattern, policy, handler, std::move(details));
}

}  // namespace rollcall::agent
