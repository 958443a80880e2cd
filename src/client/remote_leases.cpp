// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/remote_leases.hpp"

#include <utility>

#include "client/lease_requests.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::client {
namespace {

using election::Action;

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
          .lapsed = call.request.has_lapsed ? std::optional(true) : std::nullopt,
          .meta = call.request.action == Action::set_meta ? std::optional(call.member.meta)
                                                          : std::nullopt};
}

/// An agent that answers that it is stopping, or broken, may still have done the call.
std::unexpected<Error> failed_call(Refusal refusal) {
  if (refusal.error.field == "calls[0].action" || refusal.error.field == "calls[0].meta") {
    return std::unexpected(Error{ErrorCode::not_allowed,
                                 "needs-upgrade: this agent cannot change the meta of a lease; "
                                 "upgrade all agents to 0.5.0 or later"});
  }
  ErrorCode& code = refusal.error.code;
  if (refusal.status != 0 && (code == ErrorCode::unreachable || code == ErrorCode::storage)) {
    code = ErrorCode::timeout;
  }
  return std::unexpected(std::move(refusal.error));
}

bool shows_old_agent(const Refusal& refusal) {
  return refusal.is_unknown_path || refusal.error.field.ends_with("lapsed");
}

}  // namespace

RemoteLeases::RemoteLeases(Agents& agents, Watches& watches, std::function<void()> on_witness)
    : agents_(agents),
      watches_(watches),
      on_witness_(std::move(on_witness)) {}

WitnessLink& RemoteLeases::witness_at(std::size_t agent) {
  return witnesses_.try_emplace(agent, agents_, agent).first->second;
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
    attempt(exchange);
  }
}

Duration RemoteLeases::wait_for(const Exchange& exchange) const {
  return election::answer_timeout(exchange.batch.timeout, agents_.count());
}

void RemoteLeases::attempt(const ExchangePtr& exchange) {
  exchange->agent = agents_.current();
  exchange->answers.clear();
  auto request = agreed_request<api::LeaseCalls>({}, exchange->batch.timeout);
  request.body.witness = exchange->witness = witness_at(exchange->agent).id();
  for (const lease::Call& call : exchange->batch.calls) {
    request.body.calls.push_back(shown_call(call));
  }
  // An agent that is too old refuses the whole request if it has this field.
  request.body.calls.front().lapsed = exchange->batch.calls.front().request.has_lapsed;
  exchange->awaits_reply = true;
  const auto on_reply = [this, exchange](const Reply& reply) {
    exchange->awaits_reply = false;
    if (reply) return on_answers(exchange, api::answer_or_default<api::LeaseAnswers>(*reply));
    if (!shows_old_agent(reply.error())) return on_refusal(exchange, reply.error());
    agents_.versions().refuse(exchange->agent, [this, exchange](Error error) {
      on_refusal(exchange, {.error = std::move(error), .is_unsent = true});
    });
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
  if (refusal.error.code == ErrorCode::overloaded &&
      !channels_of(exchange->lane).is_first(exchange->channel)) {
    return retry_on_first_channel(exchange, refusal);
  }
  // Once all have refused this client as one of another cluster, the first gets another chance.
  const std::size_t allowed = agents_.count() + (agents_.cluster().is_gone() ? 1 : 0);
  if (refusal.is_unsent && ++exchange->attempts < allowed) return attempt(exchange);
  exchange->answers.resize(exchange->batch.calls.size(), failed_call(refusal));
  finish(exchange);
}

void RemoteLeases::on_answers(const ExchangePtr& exchange, const api::LeaseAnswers& told) {
  if (told.answers.size() != exchange->batch.calls.size()) {
    agents_.on_failure(exchange->agent, ErrorCode::unreachable);
    return on_refusal(exchange, {{ErrorCode::unreachable, "the server is not a rollcall agent"}});
  }
  agents_.versions().on_supported(exchange->agent);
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

Subscription RemoteLeases::follow(const std::string& group, const std::string& id, OnNews on_news) {
  const auto reader = std::make_shared<Watches::Reader>();
  const auto is_first = std::make_shared<bool>();
  const auto starts = std::make_shared<std::uint64_t>();
  reader->on_due = [this, group, id, starts, weak = std::weak_ptr(reader)] {
    ++*starts;
    watches_.start(weak.lock(), {.type = api::WatchType::group, .name = group, .member = id});
  };
  reader->on_open = [is_first] { *is_first = true; };
  reader->on_event = [on_news, is_first, starts](const http::StreamEvent& event) {
    const bool was_first = std::exchange(*is_first, false);
    if (event.type != "position") {
      if (was_first) on_news(election::Position());
      return;
    }
    on_news(api::answer_or_default<election::Position>(event.data));
    // The agent may have restarted unseen while the watch was down. An empty position causes a
    // renewal, which makes it watch this process again.
    if (was_first && *starts > 1) on_news(election::Position());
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
