// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/remote_leases.hpp"

#include <utility>

#include "base/leading.hpp"
#include "client/api/conversions.hpp"
#include "client/lease/positions.hpp"
#include "client/lease_requests.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::client {
namespace {

using election::Action;

/// An older agent is asked again after this time, because it may have been upgraded.
constexpr Duration version_recheck = std::chrono::seconds(10);
constexpr std::size_t single_calls_max = 8;

api::LeaseCall shown_call(const lease::Call& call) {
  const bool is_join = call.request.action == Action::join;
  return {.action = api::lease_action(call.request.action),
          .group = call.group,
          .id = call.member.id,
          .incarnation = call.request.incarnation,
          .member = is_join ? std::optional(call.member) : std::nullopt,
          .claim = call.claim,
          .watch = call.wants_witness,
          .shards = call.request.shards,
          .lapsed = call.request.has_lapsed};
}

/// An agent that answers that it is stopping, or broken, may still have done the call.
std::unexpected<Error> failed_call(Refusal refusal) {
  ErrorCode& code = refusal.error.code;
  if (refusal.status != 0 && (code == ErrorCode::unreachable || code == ErrorCode::storage)) {
    code = ErrorCode::timeout;
  }
  return std::unexpected(std::move(refusal.error));
}

/// It names no process, because an older agent would end the lease while children still work.
http::ClientRequest single_request(const lease::Call& call, Duration timeout) {
  const LeaseHolder holder{call.group, call.member.id, call.request.incarnation};
  switch (call.request.action) {
    case Action::join:
      return encode(api::join_group, join_request(call.group, call.member, timeout));
    case Action::renew:
      return encode(api::renew_lease, renewal_request(holder, timeout));
    case Action::release:
      return encode(api::leave_group, release_request(holder, ReleaseCause::left, timeout));
    case Action::read:
    case Action::hand_over:
    case Action::drain:
      break;
  }
  return encode(api::get_group, read_request(call.group, Consistency::linearizable, timeout));
}

/// An older agent would refuse it with a complaint about a name or a field.
bool is_beyond_older_agents(const lease::Call& call) {
  const Action action = call.request.action;
  return action == Action::hand_over || action == Action::drain || !is_valid_name(call.group) ||
         call.member.limit != 1 || call.member.shards != 0;
}

/// For an agent of 0.3, which refuses that field. Returns whether any call had it.
bool drop_lapses(lease::Batch& batch) {
  bool had_any = false;
  for (lease::Call& call : batch.calls) {
    had_any = std::exchange(call.request.has_lapsed, false) || had_any;
  }
  return had_any;
}

template <class T>
auto read_reply(const Reply& reply) -> std::expected<decltype(api::from_api(T())), Error> {
  if (!reply) return failed_call(reply.error());
  if (const auto value = api::from_answer<T>(*reply)) return api::from_api(*value);
  return std::unexpected(Error{ErrorCode::timeout, "the agent's answer is not JSON"});
}

election::Answer single_answer(const lease::Call& call, const Reply& reply) {
  const Action action = call.request.action;
  if (action == Action::read) {
    return lease::after_read(read_reply<api::Group>(reply), call.member.id);
  }
  return lease::after_write(action == Action::renew ? read_reply<api::Renewed>(reply)
                                                    : read_reply<api::GroupChange>(reply),
                            action);
}

}  // namespace

RemoteLeases::RemoteLeases(Agents& agents, Watches& watches, std::function<void()> on_witness)
    : agents_(agents),
      watches_(watches),
      on_witness_(std::move(on_witness)) {}

WitnessLink& RemoteLeases::witness_at(std::size_t agent) {
  return witnesses_.try_emplace(agent, agents_, agent).first->second;
}

bool RemoteLeases::is_older(std::size_t agent) const {
  return older_until_.contains(agent) && io::current_instant() < older_until_.at(agent);
}

std::size_t RemoteLeases::calls_max() const {
  const bool was_older = older_until_.contains(agents_.current());
  return was_older ? single_calls_max : api::LeaseCalls::calls_max;
}

void RemoteLeases::send(lease::Lane lane, lease::Batch batch, lease::OnAnswers done) {
  // Before the first join, so that its renewals and its release are sure of their descriptors.
  while (channels_.size() < lease::lane_count) channels_.emplace_back(agents_);
  auto channel =
      lane == lease::Lane::renewals ? channels_of(lane).take_first() : channels_of(lane).take();
  const auto exchange = std::make_shared<Exchange>(
      Exchange{lane, std::move(batch), std::move(done), std::move(channel), io::current_instant()});
  std::erase_if(movable_, [](const auto& one) { return one.expired(); });
  if (lane != lease::Lane::claims) movable_.push_back(exchange);
  attempt(exchange);
}

void RemoteLeases::move_to_current_agent() {
  for (const auto& weak : movable_) {
    const ExchangePtr exchange = weak.lock();
    if (!exchange || !exchange->awaits_reply || exchange->agent == agents_.current()) continue;
    // If a release has taken effect, its id may name a successor's lease by now.
    for (lease::Call& call : exchange->batch.calls) call.request.is_unexpired = false;
    attempt(exchange);
  }
}

Duration RemoteLeases::wait_for(const Exchange& exchange) const {
  return election::answer_timeout(exchange.batch.timeout, agents_.count());
}

void RemoteLeases::attempt(const ExchangePtr& exchange) {
  exchange->agent = agents_.current();
  exchange->answers.clear();
  exchange->awaits_reply = false;
  // No answer may come within this call, so a call that needs a newer agent asks it again.
  if (is_older(exchange->agent) && !is_beyond_older_agents(exchange->batch.calls.front())) {
    return send_next_singly(exchange);
  }
  auto request = agreed_request<api::LeaseCalls>({}, exchange->batch.timeout);
  request.body.witness = exchange->witness = witness_at(exchange->agent).id();
  for (const lease::Call& call : exchange->batch.calls) {
    request.body.calls.push_back(shown_call(call));
  }
  exchange->awaits_reply = true;
  const auto on_reply = [this, exchange](const Reply& reply) {
    exchange->awaits_reply = false;
    if (reply) return on_answers(exchange, api::answer_or_default<api::LeaseAnswers>(*reply));
    if (reply.error().error.field.ends_with("lapsed") && drop_lapses(exchange->batch)) {
      return attempt(exchange);
    }
    if (reply.error().status != 404) return on_refusal(exchange, reply.error());
    older_until_[exchange->agent] = io::current_instant() + version_recheck;
    send_next_singly(exchange);
  };
  exchange->channel->fetch(exchange->agent, encode(api::call_leases, request), wait_for(*exchange),
                           on_reply);
}

void RemoteLeases::finish(const ExchangePtr& exchange) {
  channels_of(exchange->lane).give_back(std::move(exchange->channel));
  exchange->done(std::move(exchange->answers));
}

/// This process or the agent may have no room for a further connection. A join must not be sent
/// after the dispatcher may have given it up.
void RemoteLeases::retry_on_first_channel(const ExchangePtr& exchange, const Refusal& refusal) {
  exchange->channel.reset();
  channels_of(exchange->lane).await_first([this, exchange, refusal](LaneChannels::Use first) {
    exchange->channel = std::move(first);
    if (io::current_instant() - exchange->begun_at < std::chrono::seconds(1)) {
      return attempt(exchange);
    }
    exchange->answers.resize(exchange->batch.calls.size(), failed_call(refusal));
    finish(exchange);
  });
}

void RemoteLeases::on_refusal(const ExchangePtr& exchange, const Refusal& refusal) {
  if (refusal.error.code == ErrorCode::overloaded && exchange->answers.empty() &&
      !channels_of(exchange->lane).is_first(exchange->channel)) {
    return retry_on_first_channel(exchange, refusal);
  }
  const bool is_untouched = refusal.is_unsent && exchange->answers.empty();
  // Once all have refused this client as one of another cluster, the first gets another chance.
  const std::size_t allowed = agents_.count() + (agents_.cluster().is_gone() ? 1 : 0);
  if (is_untouched && ++exchange->attempts < allowed) return attempt(exchange);
  exchange->answers.resize(exchange->batch.calls.size(), failed_call(refusal));
  finish(exchange);
}

void RemoteLeases::on_answers(const ExchangePtr& exchange, const api::LeaseAnswers& told) {
  if (told.answers.size() != exchange->batch.calls.size()) {
    agents_.on_failure(exchange->agent, ErrorCode::unreachable);
    return on_refusal(exchange, {{ErrorCode::unreachable, "the server is not a rollcall agent"}});
  }
  older_until_.erase(exchange->agent);
  for (const api::LeaseAnswer& one : told.answers) {
    if (one.position) {
      exchange->answers.emplace_back(*one.position);
      continue;
    }
    const Error error = error_of(one.status, one.error.value_or(api::ErrorDetail()));
    // As for a whole request, a 403 is about the token and not about the agent.
    if (one.status != 403) agents_.on_failure(exchange->agent, error.code);
    exchange->answers.emplace_back(failed_call({error, one.status}));
  }
  if (!told.offer) return finish(exchange);
  if (std::exchange(exchange->has_seen_offer, true)) {
    why_unwatched_ = "its requests reach different agents";
    return finish(exchange);
  }
  WitnessLink& witness = witness_at(exchange->agent);
  if (witness.id() != exchange->witness) return on_offer_taken(exchange);  // by another lane
  witness.accept(*told.offer, exchange->channel->is_local(), exchange->batch.timeout / 4,
                 [this, exchange] { on_offer_taken(exchange); });
}

/// No candidate begins to lead before the new witness knows of its lease.
void RemoteLeases::on_offer_taken(const ExchangePtr& exchange) {
  const WitnessLink& witness = witness_at(exchange->agent);
  why_unwatched_ = witness.failure();
  if (witness.id() == exchange->witness) return finish(exchange);
  if (exchange->lane == lease::Lane::renewals) return attempt(exchange);
  for (std::size_t i = 0; i < exchange->answers.size(); ++i) {
    election::Answer& answer = exchange->answers[i];
    if (answer && exchange->batch.calls[i].wants_witness) answer->view = 0;  // it renews at once
  }
  on_witness_();
  finish(exchange);
}

void RemoteLeases::send_next_singly(const ExchangePtr& exchange) {
  why_unwatched_ = "its agent is older than version 0.3";
  const std::vector<lease::Call>& calls = exchange->batch.calls;
  lease::Answers& answers = exchange->answers;
  while (answers.size() < calls.size() && is_beyond_older_agents(calls[answers.size()])) {
    // The refusal ends the program's attempt for good, so it waits until every agent has proved
    // old.
    const bool is_final = older_until_.size() >= agents_.distinct_count();
    const ErrorCode code = is_final ? ErrorCode::not_allowed : ErrorCode::not_ready;
    agents_.on_failure(exchange->agent, code);
    answers.emplace_back(
        std::unexpected(Error{code, version_5_text("this client's agent"), "group"}));
  }
  if (answers.size() == calls.size()) {
    return finish(exchange);
  }
  lease::Call& call = exchange->batch.calls[exchange->answers.size()];
  const auto on_reply = [this, exchange, &call](const Reply& reply) {
    if (!reply && election::AgentChoice::is_fault_of_agent(reply.error().error.code)) {
      return on_refusal(exchange, reply.error());
    }
    if (reply || reply.error().error.field != "incarnation" || call.request.incarnation == 0) {
      exchange->answers.push_back(single_answer(call, reply));
    } else if (call.request.action == Action::renew || call.request.is_unexpired) {
      call.request.incarnation = 0;  // the oldest agents know none
    } else {
      exchange->answers.emplace_back();  // the id may be another's by now, so the lease runs out
    }
    send_next_singly(exchange);
  };
  const Duration timeout = exchange->batch.timeout;
  exchange->channel->fetch(exchange->agent, single_request(call, timeout), wait_for(*exchange),
                           on_reply);
}

Subscription RemoteLeases::follow(const std::string& group, const std::string& id, OnNews on_news) {
  const auto reader = std::make_shared<Watches::Reader>();
  const auto is_first = std::make_shared<bool>();
  const auto starts = std::make_shared<std::uint64_t>();
  reader->on_due = [this, group, id, starts, weak = std::weak_ptr(reader)] {
    ++*starts;
    watches_.start(weak.lock(), {.type = api::WatchType::group, .name = group, .member = id});
  };
  reader->on_open = [is_first] { *is_first = true; };
  reader->on_event = [id, on_news, is_first, starts](const http::StreamEvent& event) {
    const bool was_first = std::exchange(*is_first, false);
    if (event.type == "position") {
      on_news(api::answer_or_default<election::Position>(event.data));
      // The agent may have restarted unseen while the watch was down. An empty position causes a
      // renewal, which makes it watch this process again.
      if (was_first && *starts > 1) on_news(election::Position());
      return;
    }
    if (was_first || event.type == "reset") return on_news(election::Position());
    if (event.type != "view") return;
    on_news(
        lease::change_for(id, api::from_api(api::answer_or_default<api::ViewChange>(event.data))));
  };
  // The renewals tell who leads. One at once also shows whether the agent and its witness are gone.
  reader->on_error = [on_news, is_first](const Error&) {
    if (!std::exchange(*is_first, true)) on_news(election::Position());
  };
  watches_.add(reader);
  return Subscription(
      std::shared_ptr<void>(nullptr, [this, reader](void*) { watches_.remove(reader); }));
}

}  // namespace rollcall::client
