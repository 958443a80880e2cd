// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <memory>
#include <utility>
#include <vector>

#include "daemon/agent/api/leases/witness_offers.hpp"
#include "daemon/agent/api/leases/witness_pipes.hpp"
#include "daemon/agent/api/routing/routes.hpp"
#include "daemon/agent/auth/sign_in.hpp"
#include "embedded/runtime/embedding/lease_service.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/unix_socket.hpp"

/// How a process accepts the offer of a witness: with its descriptors, or with a named pipe.
namespace rollcall::agent {
namespace {

struct WitnessRoutes {
  std::shared_ptr<WitnessOffers> offers;
  std::shared_ptr<WitnessPipes> pipes;
};

http::Problem unknown_offer() {
  return invalid_value("allowed: the id of an unused offer from POST /v1/leases", "id");
}

void post_witness_pipe(const WitnessRoutes& shared, Call& call) {
  call.expect_no_body();
  const std::string& id = call.path.at(0);
  if (call.request.listener != http::Listener::socket_file) {
    call.refuse(not_allowed("a pipe is only for clients of the agent's http-socket"));
  } else if (!shared.offers->is_open(id)) {
    call.refuse(unknown_offer());
  }
  if (call.is_refused) return;
  const auto show = [](const std::string& name) { return json_answer(api::WitnessPipe{name}); };
  call.context.run_later([pipes = shared.pipes, id, done = call.then(show)] {
    done(pipes->make(id, io::current_instant()));
  });
}

/// The peer may be only a relay, and a garbage collector may close a pipe. So it takes both.
void watch_peer(const std::shared_ptr<WitnessPipes>& pipes, Call& call,
                runtime::MemberGroups& groups, const lease_server::WitnessedRequest& request) {
  const auto descriptors = std::make_shared<std::vector<io::UniqueFd>>(2);
  descriptors->back() = io::open_peer(call.request.unix_socket);
  call.context.run_later([pipes, &groups, request, descriptors,
                          done = call.confirm(api::Registered{request.process})] {
    auto pipe = pipes->take(request.process);
    if (!pipe) return done(std::unexpected(std::move(pipe).error()));
    if (!descriptors->back().is_open()) {
      return done(std::unexpected(
          Error{ErrorCode::not_allowed,
                "the agent cannot see the calling process; it needs Linux 6.5, or Linux 5.3 and "
                "a pid namespace that includes that process"}));
    }
    descriptors->front() = *std::move(pipe);
    runtime::add_witness(groups, request, descriptors, done);
  });
}

void put_witness(const WitnessRoutes& shared, Call& call) {
  SignIn* const sign_in = call.context.sign_in;
  if (sign_in != nullptr && call.request.listener != http::Listener::abstract_socket) {
    auto refusal = sign_in->objection(call.request, http::Right::write, TokenGate::Clock::now());
    if (refusal) return call.respond(*std::move(refusal));
  }
  runtime::MemberGroups* const groups = call.groups();
  if (!call.request.descriptors && call.request.listener != http::Listener::socket_file) {
    call.refuse(invalid_value("send them with this request, over a Unix socket", "descriptors"));
  }
  if (call.is_refused) return;
  const std::string& id = call.path.at(0);
  const auto request = shared.offers->take(id);
  if (!request) return call.refuse(unknown_offer());
  if (!call.request.descriptors) return watch_peer(shared.pipes, call, *groups, *request);
  runtime::add_witness(*groups, *request, call.request.descriptors,
                       call.confirm(api::Registered{id}));
}

}  // namespace

std::shared_ptr<WitnessOffers> add_witness_routes(Routes& routes) {
  const WitnessRoutes shared{std::make_shared<WitnessOffers>(),
                             std::make_shared<WitnessPipes>(routes.context().socket_file)};
  routes.add(api::add_witness, {Right::open, About::whole_agent, Work::witness, Audited::no},
             std::bind_front(put_witness, shared), {.serves_abstract_socket = true});
  routes.add(api::make_witness_pipe, {Right::write, About::by_handler, Work::witness, Audited::no},
             std::bind_front(post_witness_pipe, shared));
  return shared.offers;
}

}  // namespace rollcall::agent
