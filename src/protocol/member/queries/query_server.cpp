// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/queries/query_server.hpp"

#include <utility>

#include "protocol/wire/stream.hpp"

namespace rollcall::member {

using gossip::StreamId;
using seal::StreamIdentity;

/// Only members are answered, as with streams of the agreement.
void QueryServer::on_request(StreamId id, Bytes frame, Bytes handshake) {
  using enum wire::RefusalCode;
  const auto head = wire::decode_frame_head(frame.first(wire::frame_head_bytes));
  const auto message = wire::decode_frame_body(frame.subspan(wire::frame_head_bytes));
  if (!head || !message) return refuse(id, wire::Refused{malformed, "this is not a question"});
  const auto* const question = std::get_if<wire::Question>(&*message);
  if (question == nullptr) {
    if (calls_.contains(id)) return fetch(id);
    return refuse(id, wire::Answer{wire::AnswerState::failed, "the question is missing"});
  }
  const auto slot = context_.members().find(head->envelope.sender);
  if (head->envelope.cluster != envelope_of(context_.node()).cluster || !slot ||
      context_.members().at(*slot).name != question->asker) {
    return refuse(id, wire::Refused{not_joined, "this member does not know you"});
  }
  if (!identity_.believes(StreamIdentity::opener, question->asker, handshake, question->proof)) {
    return refuse(id, wire::Refused{unproven, "you have not proved that you are that member"});
  }
  on_question(id, *question, identity_.prove(StreamIdentity::acceptor, handshake));
}

void QueryServer::on_question(StreamId id, const wire::Question& question, std::string proof) {
  if (calls_.contains(id) || calls_.size() >= calls_max) {
    const std::string_view why = calls_.contains(id) ? "only one question per stream"
                                                     : "too many questions are in progress there";
    return refuse(id, wire::Answer{wire::AnswerState::failed, why, proof});
  }
  open(id,
       {.name = std::string(question.name),
        .payload = std::string(question.payload),
        .from = std::string(question.asker),
        .timeout = std::chrono::milliseconds(question.patience_ms)},
       {.proof = std::move(proof)});
}

void QueryServer::call_locally(StreamId id, ReceivedQuery query, LocalReply reply) {
  open(id, std::move(query), {.local = std::move(reply)});
}

void QueryServer::open(StreamId id, ReceivedQuery query, Call call) {
  call.in_parts = query.name.ends_with(in_parts_suffix);
  if (call.in_parts) query.name.resize(query.name.size() - in_parts_suffix.size());
  context_.add(CallHandler{id, std::move(query), call.in_parts});
  calls_.emplace(id, std::move(call));
}

void QueryServer::fetch(StreamId id) {
  Call& call = calls_.at(id);
  if (call.result) return reply_with_result(id);
  call.is_fetched = true;
  keepalives_.set(id, context_.now + keepalive_interval);
  if (call.in_parts && !std::exchange(call.is_making_part, true)) context_.add(MakePart{id});
}

bool QueryServer::on_command(CommandId, const Command& command) {
  if (const auto* const lookup = std::get_if<HandlerLookup>(&command)) {
    if (calls_.contains(lookup->call)) {
      reply(lookup->call, lookup->is_found ? wire::AnswerState::heard : wire::AnswerState::unknown);
    }
    return true;
  }
  const auto* const result = std::get_if<HandlerResult>(&command);
  if (result == nullptr) return false;
  const auto call = calls_.find(result->call);
  if (call == calls_.end()) return true;
  call->second.result = result->part;
  call->second.is_making_part = false;
  if (call->second.is_fetched) reply_with_result(result->call);
  return true;
}

/// The asker learns that its query is still being answered, and fetches again.
void QueryServer::on_deadline() {
  while (const auto id = keepalives_.take_due(context_.now)) reply(*id, wire::AnswerState::heard);
}

void QueryServer::reply_with_result(StreamId id) {
  auto result = *std::exchange(calls_.at(id).result, std::nullopt);
  if (!result) return reply(id, wire::AnswerState::failed, std::move(result).error());
  reply(id, result->is_last ? wire::AnswerState::answered : wire::AnswerState::part,
        std::move(result->text));
}

void QueryServer::reply(StreamId id, wire::AnswerState state, std::string text) {
  Call& call = calls_.at(id);
  call.is_fetched = false;
  keepalives_.remove(id);
  const bool is_last = state != wire::AnswerState::heard && state != wire::AnswerState::part;
  const LocalReply local = call.local;
  if (!local) {
    context_.effects->add(
        gossip::Reply{.id = id,
                      .frame = context_.frame(wire::Answer{state, text, call.proof}),
                      .then = is_last ? gossip::AfterReply::close : gossip::AfterReply::keep_open});
  }
  if (is_last) close(id);
  if (local) local(state, std::move(text));
}

void QueryServer::refuse(StreamId id, const wire::StreamMessage& why) {
  close(id);
  context_.effects->add(gossip::Reply{id, context_.frame(why), gossip::AfterReply::close});
}

bool QueryServer::close(StreamId id) {
  const auto call = calls_.extract(id);
  if (call.empty()) return false;
  keepalives_.remove(id);
  if (call.mapped().in_parts) context_.add(EndCall{id});
  return true;
}

}  // namespace rollcall::member
