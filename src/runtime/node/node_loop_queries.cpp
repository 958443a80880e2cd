// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <string>
#include <utility>

#include <boost/asio/post.hpp>

#include "base/letters.hpp"
#include "base/text.hpp"
#include "runtime/node/node_loop.hpp"
#include "runtime/system/errors.hpp"
#include "wire/stream.hpp"

/// What programs ask the programs on other members.
namespace rollcall::runtime {
namespace {

bool is_meant(const Member& member, const Query& query) {
  const auto has = [](const Tags& tags, const auto& wanted) {
    const auto found = tags.find(wanted.first);
    return found != tags.end() && found->second == wanted.second;
  };
  const auto& names = query.members;
  return (names.empty() || std::ranges::find(names, member.name) != names.end()) &&
         std::ranges::all_of(query.tags, [&](const auto& tag) { return has(member.tags, tag); }) &&
         (query.service.empty() || std::ranges::any_of(member.services, [&](const Service& one) {
            return equals_ignoring_case(one.name, query.service);
          }));
}

Error overloaded_error() {
  return {ErrorCode::overloaded,
          "this member has " + std::to_string(Inquiries::queries_max) +
              " queries in progress, which is the limit; try again a little later",
          {}};
}

}  // namespace

void NodeLoop::query(Query query, QueryHooks hooks) {
  boost::asio::post(loop_.io(), [self = shared_from_this(), query = std::move(query),
                                 hooks = std::move(hooks)]() mutable {
    const auto refuse = [&hooks](Error error) {
      if (hooks.done) hooks.done(std::unexpected(std::move(error)));
    };
    if (self->is_stopped_) return refuse(closed_error());
    if (self->is_frozen()) return refuse(frozen_error());
    if (!self->inquiries_.has_room()) return refuse(overloaded_error());
    auto members = self->members_for(query);
    if (!members) return refuse(std::move(members).error());
    self->inquiries_.start(query, std::move(*members), std::move(hooks));
  });
}

/// Those that are there. One that was named and is not known is a mistake; one that has failed
/// cannot be asked, and is asked all the same: the answer says so.
std::expected<std::deque<Inquiries::Asked>, Error> NodeLoop::members_for(const Query& query) {
  const core::MemberTable& table = node_.members();
  for (const std::string& name : query.members) {
    if (!table.find(name)) {
      return std::unexpected(
          Error{ErrorCode::unknown_member, "no member named '" + shown(name) + "' is known", {}});
    }
  }
  std::deque<Inquiries::Asked> asked;
  for (const Member& member : snapshots_.list()) {
    const auto slot = table.find(member.name);
    if (!slot || !is_meant(member, query)) continue;
    const core::Record& record = table.at(*slot);
    if (query.members.empty() && !core::is_live(record.state)) continue;
    asked.push_back({.name = member.name, .address = record.address, .life = record.life.id});
  }
  return asked;
}

// --- Answering -------------------------------------------------------------------------------

/// Only members are answered, as with streams of the agreement.
void NodeLoop::on_question(core::StreamId id, Bytes frame) {
  const auto refuse = [this, id](wire::RefusalCode code, std::string_view detail) {
    reply_to_question(id, wire::Refused{code, detail}, core::AfterReply::close);
  };
  const auto head = wire::decode_frame_head(frame.first(wire::frame_head_bytes));
  const auto message = wire::decode_frame_body(frame.subspan(wire::frame_head_bytes));
  if (!head || !message) return refuse(wire::RefusalCode::malformed, "this is not a question");
  const auto* const question = std::get_if<wire::Question>(&*message);
  if (question == nullptr) return question_desk_.on_wanted(id);
  const core::MemberTable& table = node_.members();
  const auto slot = table.find(head->envelope.sender);
  if (head->envelope.cluster != envelope().cluster || !slot ||
      table.at(*slot).name != question->asker) {
    return refuse(wire::RefusalCode::not_joined, "this member does not know you");
  }
  if (!identity_.believes(StreamIdentity::opener, question->asker, inbound_.greetings(id),
                          question->proof)) {
    return refuse(wire::RefusalCode::unproven, "you have not proved that you are that member");
  }
  question_desk_.on_question(id, {.name = std::string(question->name),
                                  .payload = std::string(question->payload),
                                  .from = std::string(question->asker),
                                  .timeout = std::chrono::milliseconds(question->patience_ms)});
}

void NodeLoop::reply_to_question(core::StreamId id, const wire::StreamMessage& reply,
                                 core::AfterReply then) {
  if (then == core::AfterReply::close) question_desk_.on_closed(id);
  ByteVector frame;
  if (const auto* const answer = std::get_if<wire::Answer>(&reply)) {
    const std::string proof = identity_.prove(StreamIdentity::acceptor, inbound_.greetings(id));
    wire::Answer proven = *answer;
    proven.proof = proof;
    wire::encode_frame(envelope(), proven, frame);
  } else {
    wire::encode_frame(envelope(), reply, frame);
  }
  inbound_.reply(id, frame, then);
}

}  // namespace rollcall::runtime
