// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <atomic>
#include <bitset>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include <boost/describe/enum_to_string.hpp>

#include "agent/api/call.hpp"
#include "agent/api/member_audit.hpp"
#include "agent/auth/sign_in.hpp"
#include "base/text.hpp"
#include "io/system/random_seed.hpp"
#include "runtime/embedding/lease_service.hpp"

/// The libraries' way to hold leases: many calls in one request, and a witness for their process.
namespace rollcall::agent {
namespace {

/// Never repeats, or an offer would tie one process's leases to the life of another.
std::uint64_t next_lease_request_number() {
  static std::atomic<std::uint64_t> last = 0;
  return ++last;
}

/// The ids under which a process may send its descriptors. An id works once, and stands in for the
/// token, which a client never sends to a socket that it was not configured with.
///
/// Threads: any.
class WitnessOffers {
 public:
  std::string make(std::uint64_t request_number) {
    constexpr std::size_t open_max = 1024;
    const std::lock_guard lock(mutex_);
    if (open_.size() == open_max) open_.pop_front();
    open_.push_back({.process = random_word() + random_word(), .number = request_number});
    return open_.back().process;
  }
  /// Returns the request that got this offer. Its process is known by the offer's id from now on.
  std::optional<runtime::WitnessedRequest> take(const std::string& id) {
    const std::lock_guard lock(mutex_);
    const auto found = std::ranges::find(open_, id, &runtime::WitnessedRequest::process);
    if (found == open_.end()) return std::nullopt;
    runtime::WitnessedRequest request = std::move(*found);
    open_.erase(found);
    return request;
  }

 private:
  std::mutex mutex_;
  std::deque<runtime::WitnessedRequest> open_;
};

void check_lease_call(Call& call, const api::LeaseCall& given, std::size_t place) {
  using election::Action;
  const auto field = [place](const char* name) {
    return "calls[" + std::to_string(place) + "]." + name;
  };
  if (!is_valid_group_name(given.group)) {
    call.refuse_value(field("group"), given.group, group_name_rule);
  }
  if (given.group == "auto") call.refuse_value(field("group"), given.group, "the name of a group");
  if (!is_valid_name(given.id)) call.refuse_value(field("id"), given.id, name_rule);
  if (!given.claim.empty() && !is_valid_name(given.claim)) {
    call.refuse_value(field("claim"), given.claim, name_rule);
  }
  if (given.incarnation == 0 && given.action != Action::read && given.action != Action::join) {
    call.refuse(
        invalid_value("give the incarnation from the answer to the join", field("incarnation")));
  }
  // After a pause of this agent, the client may have taken its turn elsewhere long ago.
  if (given.action == Action::join && call.request.presence != http::Presence::waiting) {
    call.refuse(not_allowed("a join needs a connection that stays open until the answer"));
  }
  if (given.member) call.expect_no_command(given.member->check);
}

void add_to_batch(lease::Batch& batch, api::LeaseCall&& given) {
  lease::Call& added = batch.calls.emplace_back();
  added.request = {.action = given.action,
                   .incarnation = given.incarnation,
                   .shards = std::move(given.shards),
                   .has_lapsed = given.lapsed};
  added.group = std::move(given.group);
  if (given.member) added.member = *std::move(given.member);
  added.member.id = std::move(given.id);
  added.claim = std::move(given.claim);
  added.wants_witness = given.watch;
}

api::LeaseAnswer failed_lease_call(const http::Problem& problem) {
  api::ErrorDetail error{.code = std::string(problem.code), .message = problem.message};
  if (!problem.field.empty()) error.field = problem.field;
  return {.status = problem.status, .error = std::move(error)};
}

api::LeaseAnswer shown_answer(const election::Answer& answer) {
  return answer ? api::LeaseAnswer{.position = *answer}
                : failed_lease_call(failure_problem(answer.error()));
}

runtime::LeaseCaller caller_of(const Call& call, runtime::WitnessedRequest request) {
  runtime::LeaseCaller caller{.request = std::move(request),
                              .token_name = call.token->stored_name()};
  MemberAudit audit(call);
  if (!audit.is_active()) return caller;
  caller.on_given_up = [audit = std::move(audit)](election::Action action,
                                                  const LeaseHolder& holder, const auto& outcome) {
    audit.on_outcome(outcome, [&] {
      return LogFields{{"action", boost::describe::enum_to_string(action, "")},
                       {"group", holder.group},
                       {"id", holder.id}};
    });
  };
  return caller;
}

void post_leases(const std::shared_ptr<WitnessOffers>& offers, Call& call) {
  Groups* const groups = call.groups();
  auto given = call.read<api::LeaseCalls>(call.object("calls, witness"));
  if (given.calls.size() > api::LeaseCalls::calls_max) {
    call.refuse_value("calls", std::to_string(given.calls.size()) + " calls",
                      "at most " + std::to_string(api::LeaseCalls::calls_max));
  }
  if (auto* const to = call.context.traffic) to->count_lease_calls(*call.token, given.calls.size());
  lease::Batch batch{.timeout = call.timeout()};
  if (call.is_refused) return;
  batch.calls.reserve(given.calls.size());
  std::bitset<api::LeaseCalls::calls_max> wants_witness;
  // By place. A client sends all its leases together, so one that is denied must not fail the rest.
  std::map<std::size_t, http::Problem> denied;
  for (api::LeaseCall& one : given.calls) {
    const std::size_t place = batch.calls.size() + denied.size();
    if (auto problem =
            call.token->scope.objection(http::Access::changes, NameKind::group, one.group)) {
      if (Audit* const audit = call.context.audit) {
        audit->record_denial(*call.token, call.request, problem->message);
      }
      denied.emplace(place, *std::move(problem));
      continue;
    }
    check_lease_call(call, one, place);
    wants_witness[batch.calls.size()] = one.watch;
    add_to_batch(batch, std::move(one));
  }
  if (call.is_refused) return;
  const std::uint64_t number = next_lease_request_number();
  auto answer = [offers, number, wants_witness, denied = std::move(denied),
                 responder = call.responder,
                 socket = call.context.witness_socket](const lease::Answers& answers) {
    api::LeaseAnswers shown;
    shown.answers.reserve(answers.size());
    for (std::size_t i = 0; i < answers.size(); ++i) {
      shown.answers.push_back(shown_answer(answers[i]));
      const bool is_member = answers[i] && answers[i]->incarnation != 0;
      if (is_member && wants_witness[i] && !answers[i]->is_watched && !shown.offer) {
        shown.offer = {offers->make(number), socket};
      }
    }
    for (const auto& [place, problem] : denied) {
      shown.answers.insert(shown.answers.begin() + static_cast<std::ptrdiff_t>(place),
                           failed_lease_call(problem));
    }
    responder.respond(json_answer(shown));
  };
  runtime::serve_leases(*groups, batch, caller_of(call, {given.witness, number}),
                        std::move(answer));
}

void put_witness(const std::shared_ptr<WitnessOffers>& offers, Call& call) {
  SignIn* const sign_in = call.context.sign_in;
  if (sign_in != nullptr && call.request.listener != http::Listener::abstract_socket) {
    auto refusal = sign_in->objection(call.request, http::Right::write, TokenGate::Clock::now());
    if (refusal) return call.respond(*std::move(refusal));
  }
  Groups* const groups = call.groups();
  const std::string& id = call.path.at(0);
  const auto request = call.request.descriptors ? offers->take(id) : std::nullopt;
  if (!call.request.descriptors) {
    call.refuse(invalid_value("send them with this request, over a Unix socket", "descriptors"));
  } else if (!request) {
    call.refuse(invalid_value("allowed: the id of an unused offer from POST /v1/leases", "id"));
  }
  if (call.is_refused || !request) return;
  runtime::add_witness(*groups, *request, call.request.descriptors,
                       call.confirm(api::Registered{id}));
}

}  // namespace

void add_lease_routes(Routes& routes) {
  const auto offers = std::make_shared<WitnessOffers>();
  routes.add(api::call_leases, std::bind_front(post_leases, offers),
             {.right = http::Right::write, .parameters = {"timeout"}});
  routes.add(api::add_witness, std::bind_front(put_witness, offers),
             {.right = http::Right::open, .serves_abstract_socket = true});
}

}  // namespace rollcall::agent
