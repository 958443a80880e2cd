// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
// Requests that come in on streams, and the answers to this node's own.
#include <algorithm>

#include "protocol/gossip/mutants.hpp"
#include "protocol/gossip/node_state.hpp"
#include "protocol/wire/stream.hpp"
#include "protocol/wire/tags.hpp"

namespace rollcall::gossip {

// --- Requests --------------------------------------------------------------------------------

void Node::State::refuse(StreamId id, wire::RefusalCode code, const std::string& detail) const {
  context.reply(id, wire::Refused{.code = code, .detail = detail}, AfterReply::close);
}

/// Why a member on another host and this one could not be of one cluster, as one of them tells
/// everybody an address that means something else on each host; empty: they can.
std::string Node::State::unreachable_at(const Address& from, const Address& told) const {
  if (from.is_loopback()) return {};
  const Address& own = context.config.advertise;
  if (told.is_loopback()) {
    return "you advertise the loopback address " + to_text(told) +
           ", which other hosts cannot reach; set --advertise to your host's address";
  }
  if (own.is_loopback()) {
    return "this member advertises the loopback address " + to_text(own) +
           ", which other hosts cannot reach; set its --advertise to its host's address";
  }
  return {};
}

void Node::State::on_request(StreamId id, const Address& from, Bytes frame) {
  const auto head =
      wire::decode_frame_head(frame.first(std::min(frame.size(), wire::frame_head_bytes)));
  if (!head) {
    if (head.error() == wire::DecodeError::wrong_version) ++context.counters.wrong_version;
    return refuse(id, wire::RefusalCode::malformed, std::string(wire::to_text(head.error())));
  }
  const auto request = wire::decode_frame_body(frame.subspan(wire::frame_head_bytes));
  if (!request) {
    return refuse(id, wire::RefusalCode::malformed, std::string(wire::to_text(request.error())));
  }
  const auto* const join = std::get_if<wire::JoinRequest>(&*request);
  if (head->envelope.cluster != context.cluster && join == nullptr) {
    ++context.counters.wrong_cluster;
    return refuse(id, wire::RefusalCode::wrong_cluster,
                  "this is cluster '" + context.config.cluster + "'");
  }
  // A refusal is evidence of a crash, and could overtake the news of the leave.
  const bool is_pinged_while_leaving = context.phase == Phase::leaving &&
                                       std::holds_alternative<wire::StreamPing>(*request) &&
                                       context.table.find(head->envelope.sender);
  if (!context.is_taking_part() && !is_pinged_while_leaving) {
    return refuse(id, wire::RefusalCode::not_joined, "this member is not part of a cluster now");
  }
  if (join != nullptr) {
    const std::string why = unreachable_at(from, join->self.address);
    if (!why.empty()) return refuse(id, wire::RefusalCode::not_joined, why);
  }
  std::visit([&](const auto& one) { answer(id, one, head->envelope.sender); }, *request);
}

wire::JoinReply Node::State::welcome_reply(std::uint16_t batch_ms) const {
  wire::JoinReply welcome{.status = wire::JoinStatus::welcome,
                          .cluster_name = context.config.cluster,
                          .records = {},
                          .settings = context.settings,
                          .batch_ms = batch_ms};
  welcome.records.push_back(to_update(context.self_record()));
  for (const Slot slot : context.table.slots()) {
    if (batch_ms != 0 && batch_server_.is_pending(slot)) continue;
    if (!context.is_self(slot)) welcome.records.push_back(to_update(context.table.at(slot)));
  }
  return welcome;
}

void Node::State::reply_in_the_way(StreamId id, wire::JoinStatus status,
                                   const Record& record) const {
  context.reply(
      id,
      wire::JoinReply{
          .status = status, .cluster_name = context.config.cluster, .records = {to_update(record)}},
      AfterReply::close);
}

void Node::State::answer(StreamId id, const wire::JoinRequest& request, const LifeId& sender) {
  if (request.cluster_name != context.config.cluster) {
    ++context.counters.wrong_cluster;
    return context.reply(id,
                         wire::JoinReply{.status = wire::JoinStatus::wrong_cluster,
                                         .cluster_name = context.config.cluster,
                                         .records = {}},
                         AfterReply::close);
  }
  if (sender == context.self_record().life.id) {
    return context.reply(id, welcome_reply(), AfterReply::close);
  }
  if (membership_.is_foreign(request.self)) {
    membership_.keep_out(request.self, Contact::asks);
    return reply_in_the_way(id, wire::JoinStatus::wrong_cluster, context.self_record());
  }
  if (membership_.must_not_choose(request.self)) {
    return refuse(id, wire::RefusalCode::not_joined, std::string(seeds_disagree_text));
  }
  // It only wants to know which cluster this is.
  if (request.looked_for == sender) {
    return reply_in_the_way(id, wire::JoinStatus::welcome, context.self_record());
  }
  const auto known = context.table.find(request.self.name);
  if (known && context.table.at(*known).life != request.self.life) {
    const Record& record = context.table.at(*known);
    const bool is_over = is_final(record.state) ||
                         (record.address == request.self.address && !context.is_self(*known)) ||
                         record.life.id == request.looked_for ||
                         is_mutant(Mutant::name_rule_ignored);
    if (!is_over) {
      membership_.warn_now_and_then("a process at " + to_text(request.self.address) +
                                    " asks to join as " + record.name + ", which is listed at " +
                                    to_text(record.address) +
                                    ": the member has moved, or its machine was cloned");
      return reply_in_the_way(id, wire::JoinStatus::name_in_use, record);
    }
    if (request.self.life.boot <= record.life.boot) {
      return reply_in_the_way(id, wire::JoinStatus::raise_boot, record);
    }
  } else if (known && is_final(context.table.at(*known).state)) {
    return reply_in_the_way(id, wire::JoinStatus::raise_boot, context.table.at(*known));
  }
  if (const std::string why = membership_.objection_to(request.self); !why.empty()) {
    ++context.counters.unproven;
    return refuse(id, wire::RefusalCode::unproven,
                  "your claim to be '" + std::string(request.self.name) + "' was rejected: " + why);
  }
  if (const std::string why = membership_.refuse_if_outdated(request.self); !why.empty()) {
    return refuse(id, wire::RefusalCode::wrong_version, why + "; upgrade it to that version");
  }
  let_in(id, request.self);
}

void Node::State::let_in(StreamId id, wire::Update newcomer) {
  const auto earlier = context.table.find(newcomer.name);
  // The end of a life that still counts as live is urgent.
  const bool introduces_itself = gossip_.uses_introductions() &&
                                 newcomer.state == wire::State::alive &&
                                 !wire::find_tag(newcomer.tags, transport_tag) &&
                                 (!earlier || is_final(context.table.at(*earlier).state));
  newcomer.age = wire::Age::news;
  const bool is_unknown = !context.table.find(newcomer.life.id);
  learn(newcomer, introduces_itself ? Provenance::join : Provenance::datagram);
  const auto slot = context.table.find(newcomer.life.id);
  if (introduces_itself && slot) gossip_.await_introduction(*slot);
  if (is_unknown && slot && !batch_client_.is_active()) batch_server_.on_newcomer(*slot);
  const std::uint16_t batch_ms = batch_server_.on_welcome(id, newcomer.life.id);
  context.reply(id, welcome_reply(batch_ms),
                batch_ms != 0 ? AfterReply::keep_open : AfterReply::close);
}

void Node::State::answer(StreamId id, const wire::Batch& request, const LifeId& sender) {
  for (const wire::Update& record : request.records) learn(record, Provenance::datagram);
  for (const wire::Facts& facts : request.facts) facts_.on_told(facts, sender);
  batch_server_.on_request(id, sender);
}

void Node::State::answer(StreamId id, const wire::SyncOpen& request, const LifeId& sender) {
  wire::SyncEntries entries = anti_entropy_.answer(request);
  if (!membership_.may_be_foreign(sender)) {
    settings_.on_compared(request.settings);
    entries.settings = context.settings;
  }
  if (context.table.find(sender)) entries.facts = context.table.facts().digest();
  context.reply(id, entries, AfterReply::keep_open);
}

void Node::State::answer(StreamId id, const wire::SyncRecords& request, const LifeId&) {
  context.reply(id, anti_entropy_.answer(request), AfterReply::close);
}

void Node::State::answer(StreamId id, const wire::FactsOpen& request, const LifeId&) {
  context.reply(id, facts_.answer(request), AfterReply::keep_open);
}

/// More may be asked for, where there was more than one answer holds.
void Node::State::answer(StreamId id, const wire::FactsExchange& request, const LifeId&) {
  context.reply(id, facts_.answer(request), AfterReply::keep_open);
}

// NOLINTNEXTLINE(readability-make-member-function-const): the template would be chosen instead
void Node::State::answer(StreamId id, const wire::StreamPing&, const LifeId&) {
  context.reply(id, wire::StreamAck{.digest = context.digest()}, AfterReply::close);
}

void Node::State::answer(StreamId id, const wire::Watch&, const LifeId& sender) {
  streams_.on_watched_by(id, sender);
  context.reply(id, wire::WatchAck{}, AfterReply::keep_open);
}

template <class Other>
void Node::State::answer(StreamId id, const Other&, const LifeId&) {
  refuse(id, wire::RefusalCode::malformed, "an answer without a question");
}

void Node::State::on_stream_closed(StreamId id) {
  batch_server_.on_stream_closed(id);
  const auto slot = streams_.on_watcher_closed(id);
  if (slot && context.is_taking_part()) detector_->on_stream_ended(*slot);
}

// --- Answers ---------------------------------------------------------------------------------

void Node::State::on_exchange_reply(ExchangeId id, Bytes frame) {
  const Exchange* open = exchanges_.find(id);
  if (open == nullptr) return;
  const Exchange exchange = *open;
  const auto head =
      wire::decode_frame_head(frame.first(std::min(frame.size(), wire::frame_head_bytes)));
  if (!head) return on_exchange_failed(id, ExchangeError::malformed);
  const auto message = wire::decode_frame_body(frame.subspan(wire::frame_head_bytes));
  if (!message) return on_exchange_failed(id, ExchangeError::malformed);
  switch (exchange.purpose) {
    case ExchangePurpose::join:
      return on_join_reply(id, head->envelope, *message);
    case ExchangePurpose::batch:
      return on_batch_reply(*message);
    case ExchangePurpose::stream_ping:
      exchanges_.end(id);
      // Whoever refuses to answer for a life is not that life.
      return on_stream_ping_answer(exchange, std::holds_alternative<wire::StreamAck>(*message)
                                                 ? head->envelope.sender
                                                 : LifeId{});
    case ExchangePurpose::sync:
    case ExchangePurpose::facts:
      break;
  }
  if (!context.is_taking_part() || head->envelope.cluster != context.cluster) {
    facts_.on_exchange_ended(id);
    return exchanges_.end(id);
  }
  on_sync_reply(id, *message);
}

void Node::State::on_join_reply(ExchangeId id, const wire::Envelope& envelope,
                                const wire::StreamMessage& message) {
  const auto* const welcome = std::get_if<wire::JoinReply>(&message);
  if (welcome != nullptr && welcome->batch_ms != 0 && !batch_server_.is_serving() &&
      !batch_client_.is_active()) {
    offered_stream_ = id;
  } else {
    exchanges_.end(id);
  }
  joiner_.on_reply(id, envelope, message);
  if (std::exchange(offered_stream_, std::nullopt)) exchanges_.end(id);
}

void Node::State::on_welcomed(const wire::JoinReply& reply) {
  settings_.on_welcomed(reply.settings);
  if (!offered_stream_ || reply.records.empty()) return;
  batch_client_.on_welcome(*offered_stream_, reply);
  offered_stream_.reset();
}

void Node::State::on_batch_reply(const wire::StreamMessage& message) {
  const auto* const batch = std::get_if<wire::Batch>(&message);
  if (batch == nullptr) return batch_client_.on_failure();
  for (const wire::Update& record : batch->records) learn(record, Provenance::join);
  for (const wire::Facts& facts : batch->facts) facts_.on_served(facts);
  batch_client_.on_batch(*batch);
}

void Node::State::on_sync_reply(ExchangeId id, const wire::StreamMessage& message) {
  if (const auto* entries = std::get_if<wire::SyncEntries>(&message)) {
    settings_.on_compared(entries->settings);
    anti_entropy_.on_entries(id, membership_.outdated().without_refused(*entries));
  } else if (const auto* records = std::get_if<wire::SyncRecords>(&message)) {
    anti_entropy_.on_records(id, *records);
  } else if (const auto* marks = std::get_if<wire::FactsMarks>(&message)) {
    facts_.on_marks(id, *marks);
  } else if (const auto* facts = std::get_if<wire::FactsExchange>(&message)) {
    facts_.on_facts(id, *facts);
  } else {
    facts_.on_exchange_ended(id);
    exchanges_.end(id);
  }
}

void Node::State::on_stream_ping_answer(const Exchange& exchange, const LifeId& sender) {
  if (!exchange.slot) {
    name_claim_.on_answer(sender);
    return settle_claim();
  }
  sender == exchange.life ? fallback_.on_stream_answer(exchange.to)
                          : fallback_.on_stream_failed(exchange.to);
  if (!context.is_taking_part()) return;
  detector_->on_stream_ping(
      *exchange.slot, exchange.life,
      sender == exchange.life ? StreamPingResult::answered : StreamPingResult::other_life);
}

void Node::State::on_exchange_failed(ExchangeId id, ExchangeError error) {
  const auto exchange = exchanges_.take(id);
  if (!exchange) return;
  if (exchange->purpose == ExchangePurpose::join) return joiner_.on_failed(id, error);
  if (exchange->purpose == ExchangePurpose::batch) return batch_client_.on_failure();
  if (exchange->purpose == ExchangePurpose::sync || exchange->purpose == ExchangePurpose::facts) {
    return facts_.on_exchange_ended(id);
  }
  if (!exchange->slot) {
    if (error == ExchangeError::refused) name_claim_.on_refused(exchange->to);
    return settle_claim();
  }
  fallback_.on_stream_failed(exchange->to);
  if (!context.is_taking_part()) return;
  detector_->on_stream_ping(
      *exchange->slot, exchange->life,
      error == ExchangeError::refused ? StreamPingResult::refused : StreamPingResult::silent);
}

void Node::State::on_watch_opened(WatchId id, Bytes frame) {
  streams_.on_opened(id, frame);
}

void Node::State::on_watch_closed(WatchId id, CloseReason) {
  const auto slot = streams_.on_closed(id);
  if (slot && context.is_taking_part()) detector_->on_stream_ended(*slot);
}

void Node::State::on_resolved(ResolveId id, std::span<const Address> addresses,
                              ResolveError error) {
  joiner_.on_resolved(id, addresses, error);
}

}  // namespace rollcall::gossip
