// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "base/schema/service_fields.hpp"
#include "daemon/agent/api/groups/stale_answers.hpp"
#include "daemon/agent/api/routing/routes.hpp"
#include "daemon/agent/auth/service_access.hpp"
#include "protocol/member/services/service_holds.hpp"
#include "system/io/process/exceptions.hpp"
#include "system/io/process/random_seed.hpp"

/// Services that last while a program keeps a stream open. The kernel closes the stream when the
/// program ends, so that needs no pid and works from any container. member/services has the rules.
namespace rollcall::agent {
namespace {

/// The holders whose streams are open, with the tokens that opened them. Threads: the server's.
using OpenHolders = std::shared_ptr<std::map<std::string, SharedToken>>;

/// Threads: the server's from the first fill() on; before that, any.
class HolderStream final : public http::StreamSource {
 public:
  HolderStream(AgentPort& agent, OpenHolders open, api::Holder names, SharedToken token)
      : agent_(agent),
        open_(std::move(open)),
        names_(std::move(names)),
        token_(std::move(token)) {}

  /// If the server has ended the stream, as for a restart, the program may well be alive.
  ~HolderStream() override {
    if (has_begun_) open_->erase(names_.holder);
    try {
      agent_.change_services(
          ReleaseService{.holder = names_.holder, .may_return = has_begun_ && has_reader_},
          [](const auto&) {});
    } catch (...) {
      io::report_exception("a service may stay registered");
    }
  }

  http::StreamState fill(std::string& out, std::size_t /*bytes*/) override {
    if (!std::exchange(has_begun_, true)) {
      open_->emplace(names_.holder, token_);
      http::append_frame(out, {.event = api::serving_event.name, .data = api::to_json(names_)});
    }
    return http::StreamState::waiting;
  }

  void on_reader_gone() override { has_reader_ = false; }

 private:
  AgentPort& agent_;
  OpenHolders open_;
  api::Holder names_;
  SharedToken token_;
  bool has_begun_ = false;
  bool has_reader_ = true;
};

HoldService read_hold(Call& call, std::string holder, std::string key) {
  auto wanted = call.read<api::ServedService>(
      call.json(R"(expected {"name":"web","port":80}, and optional fields)"));
  call.expect_no_command(wanted.service.check);
  for (const NamedCheck& one : wanted.service.checks) call.expect_no_command(one.check);
  Service served = wanted.service;
  served.id = serving_id(served);
  call.deny_if(objection_to_registration(call.token->scope, call.context.agent.members(), served));
  if (wanted.reported) wanted.service.annotations.emplace(member::reported_annotation, "true");
  return {std::move(holder), std::move(key), wanted.service, wanted.port_check()};
}

void post_serving(const OpenHolders& open, Call& call) {
  AgentPort& agent = call.context.agent;
  api::Holder names{.holder = random_word() + random_word()};
  if (call.request.body.empty()) {
    names.takes_reported = true;
    return call.responder.stream(std::make_unique<HolderStream>(agent, open, names, call.token));
  }
  const HoldService hold = read_hold(call, names.holder, "0");
  if (call.is_refused) return;
  names.id = serving_id(hold.service);
  agent.change_services(
      hold, [&agent, open, names, token = call.token, to = call.responder](const auto& done) {
        if (!done) return to.respond(failure_response(done.error()));
        to.stream(std::make_unique<HolderStream>(agent, open, names, token));
      });
}

void expect_open_holder(const OpenHolders& open, Call& call) {
  const auto found = open->find(call.path.front());
  if (found != open->end() && call.token->may_use_stream_of(*found->second)) return;
  call.refuse({.status = 404,
               .code = "unknown-stream",
               .message = "this agent has no such stream; open one with POST /v1/self/serving",
               .field = "holder"});
}

void put_hold(const OpenHolders& open, const std::shared_ptr<StaleStreams>& stale, Call& call) {
  expect_open_holder(open, call);
  const HoldService hold = read_hold(call, call.path.at(0), call.path.at(1));
  if (call.is_refused) return;
  const http::Response registered =
      marked_if_stale(json_answer(api::Registered{serving_id(hold.service)}), *stale);
  call.context.agent.change_services(hold, [registered, token = call.token,
                                            to = call.responder](const auto& done) {
    to.respond(done ? registered : failure_response(without_other_ids(done.error(), token->scope)));
  });
}

void delete_hold(const OpenHolders& open, Call& call) {
  expect_open_holder(open, call);
  if (call.is_refused) return;
  call.context.agent.change_services(ReleaseService{call.path.at(0), call.path.at(1)},
                                     call.confirm(api::Removed()));
}

}  // namespace

void add_serving_routes(Routes& routes) {
  const auto open = std::make_shared<OpenHolders::element_type>();
  routes.add(api::open_serving, {Right::write, About::by_handler, Work::other, Audited::no},
             std::bind_front(post_serving, open), {.streams = true});
  routes.add(api::hold_service, {Right::write, About::by_handler, Work::other, Audited::no},
             std::bind_front(put_hold, open, routes.stale_streams()));
  routes.add(api::release_service, {Right::write, About::by_handler, Work::other, Audited::no},
             std::bind_front(delete_hold, open));
}

}  // namespace rollcall::agent
