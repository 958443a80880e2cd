// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <string_view>

#include "agent/api/api.hpp"
#include "agent/auth/sign_in.hpp"

namespace rollcall::agent {
namespace {

using http::PathValues;
using http::Request;
using http::Responder;
using http::Right;

http::Response no_tokens_response() {
  return http::error_response(
      {.status = 409,
       .code = "not-allowed",
       .message = "this agent does not require a token, so there is no sign-in"});
}

}  // namespace

/// Open to everybody: they are how somebody becomes known.
void add_session_routes(http::Router& router, const ApiContext& context) {
  using Answer = http::Response (*)(SignIn&, const Request&);
  const auto add_session_route = [&](std::string_view method, Answer answer,
                                     http::Response (*without_tokens)()) {
    router.add({.method = method,
                .pattern = "/v1/session",
                .handler =
                    [sign_in = context.sign_in, answer, without_tokens](
                        const Request& request, const PathValues&, const Responder& responder) {
                      responder.respond(sign_in != nullptr ? answer(*sign_in, request)
                                                           : without_tokens());
                    },
                .right = Right::open});
  };
  using Clock = TokenGate::Clock;
  add_session_route(
      "GET",
      [](SignIn& sign_in, const Request& request) { return sign_in.tell(request, Clock::now()); },
      [] { return session_response(false, Right::operate); });
  add_session_route(
      "POST",
      [](SignIn& sign_in, const Request& request) { return sign_in.begin(request, Clock::now()); },
      no_tokens_response);
  add_session_route(
      "DELETE",
      [](SignIn& sign_in, const Request& request) { return sign_in.end(request, Clock::now()); },
      no_tokens_response);
}

}  // namespace rollcall::agent
