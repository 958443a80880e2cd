// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/queries/query_client.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/letters.hpp"
#include "base/schema/errors.hpp"
#include "base/text.hpp"
#include "protocol/gossip/facts/tags.hpp"
#include "protocol/member/events/user_events.hpp"
#include "protocol/member/services/service_facts.hpp"
#include "protocol/wire/stream.hpp"

namespace rollcall::member {
namespace {

using gossip::ExchangeId;

/// To connect and to be heard; and between two replies while the answer is awaited.
constexpr Duration connect_timeout = std::chrono::seconds(5);
constexpr Duration reply_timeout = 2 * QueryServer::keepalive_interval;

gossip::StreamId call_of(ExchangeId id) {
  return gossip::StreamId{static_cast<std::uint64_t>(id)};
}

bool matches(const gossip::MemberTable& members, gossip::Slot slot, const Query& query) {
  const auto has_tag = [&](const auto& tag) {
    return !is_system_tag(tag.first) && gossip::tag_of(members, slot, tag.first) == tag.second;
  };
  const auto is_wanted = [&](const Service& service) {
    return equals_ignoring_case(service.name, query.service);
  };
  return std::ranges::all_of(query.tags, has_tag) &&
         (query.service.empty() || std::ranges::any_of(services_of(members, slot), is_wanted));
}

}  // namespace

std::expected<void, Error> check_query(const Query& query) {
  if (auto checked = UserEvents::check({.name = query.name, .payload = query.payload}); !checked) {
    return checked;
  }
  if (query.timeout < std::chrono::milliseconds(100) || query.timeout > std::chrono::hours(1)) {
    return std::unexpected(invalid_option(
        "timeout", "found " + duration_text(query.timeout) + "; allowed: 100ms to 1h"));
  }
  return {};
}

bool QueryClient::on_command(CommandId id, const Command& command) {
  if (const auto* const start = std::get_if<StartQuery>(&command)) {
    start_query(id, *start);
  } else if (const auto* const want = std::get_if<WantPart>(&command)) {
    if (streams_.contains(want->stream)) fetch(want->stream);
  } else if (const auto* const cancel = std::get_if<CancelQuery>(&command)) {
    end_query(cancel->query, "nobody is waiting for the answer any more");
  } else {
    return false;
  }
  return true;
}

// --- Asking ----------------------------------------------------------------------------------

void QueryClient::start_query(CommandId id, const StartQuery& start) {
  if (queries_.size() >= queries_max) {
    return context_.refuse(id, {ErrorCode::overloaded,
                                "this member has " + std::to_string(queries_max) +
                                    " queries in progress, which is the limit; try again a little "
                                    "later",
                                {}});
  }
  auto targets = targets_of(start.query);
  if (!targets) return context_.refuse(id, targets.error());
  const std::size_t count = targets->size();
  if (count == 0) return context_.answer(id, count);
  Running running{.query = start.query,
                  .in_parts = start.in_parts,
                  .end = context_.now + start.query.timeout,
                  .waiting = std::move(*targets),
                  .targets = count,
                  .unanswered = count};
  if (start.in_parts) running.query.name += in_parts_suffix;
  timeouts_.set(id, running.end);
  queries_.emplace(id, std::move(running));
  ask_waiting();
}

/// A member that was named is asked even if it has failed: its answer says so.
std::expected<std::deque<QueryClient::Target>, Error> QueryClient::targets_of(
    const Query& query) const {
  const gossip::MemberTable& members = context_.members();
  for (const std::string& name : query.members) {
    if (members.find(name)) continue;
    return std::unexpected(
        Error{ErrorCode::unknown_member, "no member named '" + shown(name) + "' is known", {}});
  }
  std::deque<Target> targets;
  for (const gossip::Slot slot : members.slots()) {
    const gossip::Record& record = members.at(slot);
    const bool is_meant = query.members.empty() ? gossip::is_live(record.state)
                                                : std::ranges::find(query.members, record.name) !=
                                                      query.members.end();
    if (is_meant && matches(members, slot, query)) {
      targets.push_back({.name = record.name, .address = record.address, .life = record.life.id});
    }
  }
  std::ranges::sort(targets, {}, &Target::name);
  return targets;
}

/// The queries take turns, one member each.
void QueryClient::ask_waiting() {
  for (bool has_asked = true; has_asked;) {
    has_asked = false;
    for (auto& [id, running] : queries_) {
      const bool has_place =
          streams_.size() < streams_max && running.streams < streams_of_query_max;
      if (running.waiting.empty() || !has_place) continue;
      ask(id, running);
      has_asked = true;
    }
  }
}

void QueryClient::ask(CommandId query, Running& running) {
  const ExchangeId id{next_stream_++};
  const Target target = std::move(running.waiting.front());
  running.waiting.pop_front();
  ++running.streams;
  const bool is_local = target.name == context_.node().config().name;
  streams_.emplace(id, Stream{.query = query, .target = target, .is_local = is_local});
  if (!is_local) {
    return context_.effects->add(gossip::StartExchange{id, target.address, {}, connect_timeout});
  }
  server_.call_locally(call_of(id),
                       {.name = running.query.name,
                        .payload = running.query.payload,
                        .from = target.name,
                        .timeout = running.end - context_.now},
                       [this, id](wire::AnswerState state, std::string text) {
                         on_answer(id, state, std::move(text));
                       });
}

ByteVector QueryClient::question(ExchangeId id, Bytes handshake, Instant now) const {
  const auto stream = streams_.find(id);
  if (stream == streams_.end()) return {};
  const Running& running = queries_.at(stream->second.query);
  const Duration left = std::max(running.end - now, Duration::zero());
  const std::string proof = identity_.prove(seal::StreamIdentity::opener, handshake);
  ByteVector frame;
  wire::encode_frame(
      envelope_of(context_.node()),
      wire::Question{.asker = context_.node().config().name,
                     .name = running.query.name,
                     .payload = running.query.payload,
                     .patience_ms = static_cast<std::uint32_t>(left / std::chrono::milliseconds(1)),
                     .proof = proof},
      frame);
  return frame;
}

void QueryClient::fetch(ExchangeId id) {
  if (streams_.at(id).is_local) return server_.fetch(call_of(id));
  context_.effects->add(
      gossip::ContinueExchange{id, context_.frame(wire::AnswerWanted{}), reply_timeout});
}

// --- Replies ---------------------------------------------------------------------------------

void QueryClient::on_reply(ExchangeId id, Bytes frame, Bytes handshake) {
  const auto stream = streams_.find(id);
  if (stream == streams_.end()) return;
  const auto fail = [this, id](std::string why) {
    end_stream(id, AnswerState::silent, std::move(why));
  };
  const auto head = wire::decode_frame_head(frame.first(wire::frame_head_bytes));
  const auto message = wire::decode_frame_body(frame.subspan(wire::frame_head_bytes));
  if (!head || !message) return fail("its answer is not a rollcall frame");
  if (const auto* const refused = std::get_if<wire::Refused>(&*message)) {
    return fail(refused->code == wire::RefusalCode::malformed
                    ? "it runs a version of rollcall that cannot answer queries"
                    : "it refused: " + std::string(refused->detail));
  }
  const Target& target = stream->second.target;
  const auto* const answer = std::get_if<wire::Answer>(&*message);
  const bool is_genuine =
      answer != nullptr && head->envelope.sender == target.life &&
      identity_.believes(seal::StreamIdentity::acceptor, target.name, handshake, answer->proof);
  if (!is_genuine) return fail("another process answers at its address");
  on_answer(id, answer->state, std::string(answer->text));
}

void QueryClient::on_answer(ExchangeId id, wire::AnswerState state, std::string text) {
  Stream& stream = streams_.at(id);
  switch (state) {
    case wire::AnswerState::heard:
      if (!std::exchange(stream.is_heard, true)) {
        report(stream.query, {.member = stream.target.name, .state = AnswerState::heard});
      }
      context_.add(QueryWaits{stream.query});
      return fetch(id);
    case wire::AnswerState::part:
      if (!queries_.at(stream.query).in_parts) break;
      return context_.add(QueryPart{stream.query, id, stream.target.name, std::move(text)});
    case wire::AnswerState::answered:
      return end_stream(id, AnswerState::answered, std::move(text));
    case wire::AnswerState::failed:
      return end_stream(id, AnswerState::failed, std::move(text));
    case wire::AnswerState::unknown:
      return end_stream(id, AnswerState::unknown, std::move(text));
  }
  end_stream(id, AnswerState::silent, "it answers in parts, which were not asked for");
}

void QueryClient::on_failed(ExchangeId id, gossip::ExchangeError error) {
  std::string why = "it cannot be reached: " + std::string(gossip::to_text(error));
  if (error == gossip::ExchangeError::timeout) why = "it does not answer";
  if (error == gossip::ExchangeError::reset) why = "it ended the connection before it answered";
  end_stream(id, AnswerState::silent, std::move(why));
}

// --- Ending ----------------------------------------------------------------------------------

void QueryClient::end_stream(ExchangeId id, AnswerState state, std::string text) {
  const auto ended = streams_.extract(id);
  if (ended.empty()) return;
  const Stream& stream = ended.mapped();
  if (stream.is_local) {
    server_.close(call_of(id));
  } else {
    context_.effects->add(gossip::EndExchange{id});
  }
  --queries_.at(stream.query).streams;
  report(stream.query, {.member = stream.target.name, .state = state, .text = std::move(text)});
  ask_waiting();
}

template <class Which>
void QueryClient::end_streams(Which which, const std::string& why) {
  std::vector<ExchangeId> ids;
  for (const auto& [id, stream] : streams_) {
    if (which(stream)) ids.push_back(id);
  }
  for (const ExchangeId id : ids) end_stream(id, AnswerState::silent, why);
}

void QueryClient::on_gone(const LifeId& life) {
  end_streams([&](const Stream& stream) { return !stream.is_local && stream.target.life == life; },
              "it has failed or left");
}

void QueryClient::on_deadline() {
  while (const auto id = timeouts_.take_due(context_.now)) {
    end_query(*id, "it did not answer in time");
  }
}

void QueryClient::end_query(CommandId query, const std::string& why) {
  const auto running = queries_.find(query);
  if (running == queries_.end()) return;
  const std::deque<Target> waiting = std::exchange(running->second.waiting, {});
  end_streams([query](const Stream& stream) { return stream.query == query; }, why);
  for (const Target& target : waiting) {
    report(query, {.member = target.name,
                   .state = AnswerState::silent,
                   .text = "it was not asked: too many others are slow to answer"});
  }
}

/// The last answer ends the query.
void QueryClient::report(CommandId query, QueryAnswer answer) {
  Running& running = queries_.at(query);
  const bool is_final = answer.state != AnswerState::heard;
  answer.time = context_.wall_time();
  context_.add(QueryAnswered{query, std::move(answer)});
  if (!is_final || --running.unanswered > 0) return;
  context_.answer(query, running.targets);
  timeouts_.remove(query);
  queries_.erase(query);
}

}  // namespace rollcall::member
