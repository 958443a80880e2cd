// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <memory>

#include "client/api/types/services.hpp"
#include "embedded/capi/boundary.hpp"
#include "embedded/runtime/node/service_rules.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): a name of rollcall.h
struct rollcall_serving {
  rollcall::Serving serving;
};

namespace rollcall::api {

struct ServingDetails {
  Service service = {};
  bool check_port = true;
  bool wait_for_agent = false;
};
BOOST_DESCRIBE_STRUCT(ServingDetails, (), (service, check_port, wait_for_agent));
ROLLCALL_API_FIELD(ServingDetails::service, .is_flat = true);
template <>
inline constexpr bool is_sparse<ServingDetails> = true;

}  // namespace rollcall::api

namespace rollcall::capi {
namespace {

PortCheck port_check_of(const api::ServingDetails& wanted) {
  return wanted.check_port ? PortCheck::tcp : PortCheck::none;
}

/// An embedded agent is never away.
std::expected<Serving, Error> serve(Agent& agent, const api::ServingDetails& wanted) {
  return agent.serving(wanted.service, port_check_of(wanted));
}

/// Unlike a Client, this library has all the agent's rules, including those for checks.
std::expected<Serving, Error> serve(Client& client, const api::ServingDetails& wanted) {
  const PortCheck port_check = port_check_of(wanted);
  if (!wanted.wait_for_agent) return client.serving(wanted.service, port_check);
  const auto checked =
      runtime::checked_change(HoldService{"any", "any", wanted.service, port_check});
  if (!checked) return std::unexpected(checked.error());
  return client.serving(wanted.service, port_check, AbsentAgent::wait);
}

}  // namespace

extern "C" {

rollcall_error* rollcall_serving_create(rollcall_handle* handle, const char* name,
                                        const char* details, rollcall_serving** out) {
  return produce(out, [&] {
    const auto wanted =
        details_of(details, api::ServingDetails{.service = {.name = given(name, "name")}});
    return std::make_unique<rollcall_serving>(
        rollcall_serving{through(handle, [&](auto& it) { return serve(it, wanted); })});
  });
}

const char* rollcall_serving_id(const rollcall_serving* serving) {
  return serving == nullptr ? "" : serving->serving.id().c_str();
}

void rollcall_serving_free(rollcall_serving* serving) {
  delete serving;
}

}  // extern "C"

}  // namespace rollcall::capi
