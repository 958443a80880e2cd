// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <atomic>
#include <bitset>
#include <memory>
#include <optional>
#include <utility>

#include <boost/describe/enum_to_string.hpp>

#include "base/text.hpp"
#include "daemon/agent/api/groups/member_audit.hpp"
#include "daemon/agent/api/leases/hold_calls.hpp"
#include "daemon/agent/api/leases/lease_queues.hpp"
#include "daemon/agent/api/leases/open_lease_calls.hpp"
#include "daemon/agent/api/leases/witness_offers.hpp"
#include "daemon/agent/api/routing/routes.hpp"
#include "embedded/lease_server/ticket.hpp"
#include "embedded/runtime/embedding/lease_service.hpp"

/// How programs hold leases: many calls in one request.
namespace rollcall::agent {
namespace {

/// Never repeats, or an offer would tie one process's leases to the life of another.
std::uint64_t next_lease_request_number() {
  static std::atomic<std::uint64_t> last = 0;
  return ++last;
}

/// After a pause of this agent, the client may have taken its turn elsewhere long ago.
http::Problem abandoned_join() {
  return not_allowed("a join needs a connection that stays open until the answer");
}

/// A hold names its entry by its ticket.
void take_incarnation_from_ticket(Call& call, api::LeaseCall& given, const std::string& field) {
  const auto ticket = lease_server::parse_ticket(given.ticket, given.group, given.id);
  if (ticket && given.incarnation == 0) {
    given.incarnation = ticket->incarnation;
  } else {
    call.refuse_value(field, given.ticket,
                      "the ticket of an answer for this group and id, without an incarnation");
  }
  given.ticket.clear();
}

/// For all actions but `hold`.
void check_lease_call(Call& call, api::LeaseCall& given, std::size_t place) {
  using Action = api::LeaseAction;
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
  const bool sets_meta = given.action == Action::set_meta;
  if (sets_meta && !given.ticket.empty()) {
    take_incarnation_from_ticket(call, given, field("ticket"));
  }
  if (sets_meta != given.meta.has_value()) {
    call.refuse(invalid_value("the action set_meta needs this field, and no other action has it",
                              field("meta")));
  }
  if (given.incarnation == 0 && given.action != Action::read && given.action != Action::join) {
    call.refuse(
        invalid_value("give the incarnation from the answer to the join", field("incarnation")));
  }
  for (const auto& [name, is_given] : {std::pair("ticket", !given.ticket.empty()),
                                       {"released", !given.released.empty()},
                                       {"drain", given.drain},
                                       {"end", given.end},
                                       {"process", !given.process.empty()}}) {
    if (is_given) call.refuse(invalid_value("only the action hold has this field", field(name)));
  }
  if (given.action == Action::join && call.request.presence != http::Presence::waiting) {
    call.refuse(abandoned_join());
  }
  if (given.member) call.expect_no_command(given.member->check);
}

void add_to_batch(lease::Batch& batch, api::LeaseCall&& given) {
  lease::Call& added = batch.calls.emplace_back();
  added.request = {.action = api::plain_action(given.action),
                   .incarnation = given.incarnation,
                   .shards = std::move(given.shards),
                   .has_lapsed = given.lapsed.value_or(false)};
  added.group = std::move(given.group);
  if (given.member) added.member = *std::move(given.member);
  if (given.meta) added.member.meta = *std::move(given.meta);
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

lease_server::Caller caller_of(const Call& call, lease_server::WitnessedRequest request) {
  lease_server::Caller caller{.request = std::move(request),
                              .token_name = call.token->stored_name()};
  MemberAudit audit(call);
  if (!audit.is_active()) return caller;
  caller.on_given_up = [audit = std::move(audit)](election::Action action,
                                                  const registry::MemberName& holder,
                                                  const auto& outcome) {
    audit.on_outcome(outcome, [&] {
      return LogFields{{"action", boost::describe::enum_to_string(action, "")},
                       {"group", holder.group},
                       {"id", holder.id}};
    });
  };
  return caller;
}

/// What all requests share.
struct LeaseRoute {
  std::shared_ptr<WitnessOffers> offers;
  FindBell find_bell;
  std::shared_ptr<OpenLeaseCalls> open_calls = std::make_shared<OpenLeaseCalls>();
};

/// Gathers the answers to the calls of one request, and sends them when it has all.
///
/// Threads: any, but only one for each place.
class LeaseReplies {
 public:
  LeaseReplies(const Call& call, const api::LeaseCalls& given, const LeaseRoute& route)
      : responder_(call.responder),
        offers_(route.offers),
        claims_(route.open_calls),
        socket_(call.context.witness_socket),
        missing_(given.calls.size() + 1) {
    shown_.answers.resize(given.calls.size());
    for (std::size_t place = 0; place < given.calls.size(); ++place) {
      wants_witness_[place] = given.calls[place].watch;
    }
  }

  [[nodiscard]] std::uint64_t number() const { return number_; }
  [[nodiscard]] OpenLeaseCalls::Claims& claims() { return claims_; }
  void note_unknown_bell() { shown_.unknown_bell = true; }
  void put(std::size_t place, api::LeaseAnswer answer) {
    shown_.answers[place] = std::move(answer);
    count_down();
  }
  /// Nothing is sent before this, so the request can still be refused as a whole.
  void accept() { count_down(); }

 private:
  static bool is_unwatched_lease(const api::LeaseAnswer& answer) {
    if (answer.holding) return !answer.holding->watched;
    return answer.position && answer.position->incarnation != 0 && !answer.position->is_watched;
  }

  void count_down() {
    if (--missing_ > 0) return;
    for (std::size_t place = 0; place < shown_.answers.size() && !shown_.offer; ++place) {
      if (wants_witness_[place] && is_unwatched_lease(shown_.answers[place])) {
        shown_.offer = {offers_->make(number_), socket_};
      }
    }
    http::Response response = json_answer(shown_);
    claims_.release();
    responder_.respond(std::move(response));
  }

  http::Responder responder_;
  std::shared_ptr<WitnessOffers> offers_;
  OpenLeaseCalls::Claims claims_;
  std::string socket_;
  std::uint64_t number_ = next_lease_request_number();
  std::bitset<api::LeaseCalls::calls_max> wants_witness_;
  api::LeaseAnswers shown_;
  std::atomic<std::size_t> missing_;
};

/// The calls of one request that are to be served, with their places in it.
struct LeaseWork {
  lease::Batch batch;
  std::vector<std::size_t> batch_places = {};
  std::vector<std::pair<std::size_t, AcceptedHold>> holds = {};
};

std::optional<http::Problem> denial_of(const Call& call, const std::string& group) {
  auto problem = call.token->scope.objection(http::Access::changes, NameKind::group, group);
  if (Audit* const audit = problem ? call.context.audit : nullptr) {
    audit->record_denial(*call.token, call.request, problem->message);
  }
  return problem;
}

std::optional<http::Problem> add_hold(LeaseWork& work, OpenLeaseCalls::Claims& claims,
                                      const Call& call, api::LeaseCall&& given, std::size_t place) {
  if (given.problem) return invalid_value(given.problem->message, given.problem->field);
  if (auto denial = denial_of(call, given.group)) return denial;
  auto hold = accept_hold(std::move(given));
  if (!hold) return failure_problem(hold.error());
  if (hold->call.may_join() && call.request.presence != http::Presence::waiting) {
    return abandoned_join();
  }
  if (const auto name = hold->call.name(); !claims.add_hold(name.group, name.id)) {
    return failure_problem({ErrorCode::overloaded,
                            "this hold has another call open at this agent; allowed: one at a time",
                            "id"});
  }
  // All calls are answered together, so the shortest lease decides how long any may take.
  work.batch.timeout = std::min(work.batch.timeout, hold->call.timeout_max());
  work.holds.emplace_back(place, *std::move(hold));
  return std::nullopt;
}

std::optional<http::Problem> add_plain_call(LeaseWork& work, OpenLeaseCalls::Claims& claims,
                                            Call& call, api::LeaseCall&& given, std::size_t place) {
  if (auto denial = denial_of(call, given.group)) return denial;
  check_lease_call(call, given, place);
  if (!claims.add_plain(given.group, given.id)) {
    return failure_problem(
        {ErrorCode::overloaded, "this worker has too many calls open at this agent", "id"});
  }
  add_to_batch(work.batch, std::move(given));
  work.batch_places.push_back(place);
  return std::nullopt;
}

void serve_holds(runtime::MemberGroups& groups, LeaseWork& work, const runtime::HoldCaller& caller,
                 const std::shared_ptr<LeaseReplies>& replies) {
  if (work.holds.empty()) return;
  const auto shared = std::make_shared<const runtime::HoldCaller>(caller);
  for (auto& [its_place, hold] : work.holds) {
    runtime::serve_hold(groups, std::move(hold.call), std::move(hold.process), shared,
                        [replies, place = its_place](election::HoldAnswer answer) {
                          replies->put(place,
                                       answer ? shown_hold(*std::move(answer))
                                              : failed_lease_call(failure_problem(answer.error())));
                        });
  }
}

void serve_plain_calls(runtime::MemberGroups& groups, const std::shared_ptr<const LeaseWork>& work,
                       const lease_server::Caller& caller,
                       const std::shared_ptr<LeaseReplies>& replies) {
  runtime::serve_leases(groups, work->batch, caller, [replies, work](const auto& answers) {
    for (std::size_t i = 0; i < answers.size(); ++i) {
      const lease::Call& call = work->batch.calls[i];
      const std::size_t shards = answers[i] ? answers[i]->shards.size() : 0;
      replies->claims().note_shards(call.group, call.member.id, shards);
      replies->put(work->batch_places[i], shown_answer(answers[i]));
    }
  });
}

/// This comes before the calls are read, because each hold gets an error of its own.
void expect_few_calls(Call& call, api::JsonView body) {
  const auto calls = body.find("calls");
  if (!calls || !calls->is_list()) return;
  std::size_t count = 0;
  for (auto one = calls->begin(); one != calls->end(); ++one) ++count;
  if (count <= api::LeaseCalls::calls_max) return;
  call.refuse_value("calls", std::to_string(count) + " calls",
                    "at most " + std::to_string(api::LeaseCalls::calls_max));
}

void post_leases(const LeaseRoute& route, Call& call) {
  runtime::MemberGroups* const groups = call.groups();
  const api::JsonView body = call.object("calls, witness, bell");
  expect_few_calls(call, body);
  if (call.is_refused) return;
  auto given = call.read<api::LeaseCalls>(body);
  if (auto* const to = call.context.traffic) to->count_lease_calls(*call.token, given.calls.size());
  LeaseWork work{.batch = {.timeout = call.timeout()}};
  if (call.is_refused) return;
  work.batch.calls.reserve(given.calls.size());
  const auto replies = std::make_shared<LeaseReplies>(call, given, route);
  for (std::size_t place = 0; place < given.calls.size(); ++place) {
    api::LeaseCall& one = given.calls[place];
    // A client sends all its leases together, so one that is denied must not fail the rest.
    const auto problem = one.action == api::LeaseAction::hold
                             ? add_hold(work, replies->claims(), call, std::move(one), place)
                             : add_plain_call(work, replies->claims(), call, std::move(one), place);
    if (problem) replies->put(place, failed_lease_call(*problem));
  }
  if (call.is_refused) return;
  const auto bell = given.bell.empty() ? nullptr : route.find_bell(given.bell, *call.token);
  if (!given.bell.empty() && !bell) replies->note_unknown_bell();
  replies->accept();
  const runtime::HoldCaller caller{caller_of(call, {given.witness, replies->number()}),
                                   work.batch.timeout, bell};
  serve_holds(*groups, work, caller, replies);
  serve_plain_calls(*groups, std::make_shared<const LeaseWork>(std::move(work)), caller.caller,
                    replies);
}

}  // namespace

void add_lease_routes(Routes& routes, FindBell find_bell, std::shared_ptr<WitnessOffers> offers) {
  routes.add(api::call_leases,
             {Right::write, About::by_handler, work_of_lease_calls, Audited::by_handler},
             std::bind_front(post_leases, LeaseRoute{std::move(offers), std::move(find_bell)}),
             {.parameters = {"timeout"}});
}

}  // namespace rollcall::agent
