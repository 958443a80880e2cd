// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <string_view>

#include "daemon/agent/api/routing/routes.hpp"
#include "daemon/agent/auth/sign_in.hpp"

namespace rollcall::agent {

/// Open to everybody: they are how somebody becomes known.
void add_session_routes(Routes& routes) {
  const auto add = [&routes](std::string_view method, auto answer,
                             const http::Response& without_tokens) {
    const auto handler = [answer, without_tokens](Call& call) {
      // NOLINTNEXTLINE(misc-const-correctness): some answers change it
      SignIn* const sign_in = call.context.sign_in;
      if (sign_in == nullptr) return call.respond(without_tokens);
      call.respond((sign_in->*answer)(call.request, TokenGate::Clock::now()));
    };
    routes.add(method, "/v1/session", {Right::open, About::whole_agent, Work::other, Audited::no},
               handler);
  };
  const http::Response no_sign_in = http::error_response(
      not_allowed("this agent does not require a token, so there is no sign-in"));
  add("GET", &SignIn::tell, session_response(false, http::Right::operate));
  add("POST", &SignIn::begin, no_sign_in);
  add("DELETE", &SignIn::end, no_sign_in);
}

}  // namespace rollcall::agent
