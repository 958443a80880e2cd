// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "runtime/node/inquiries.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include <boost/asio/post.hpp>

#include "base/text.hpp"
#include "runtime/node/question_desk.hpp"
#include "runtime/node/user_events.hpp"
#include "runtime/system/clock.hpp"
#include "runtime/system/errors.hpp"
#include "wire/stream.hpp"

namespace rollcall::runtime {
namespace {

/// To connect and to be heard; and between two words while the answer is awaited, of which the
/// other side says one each QuestionDesk::silence_max.
constexpr Duration hearing_max = std::chrono::seconds(5);
constexpr Duration word_max = 2 * QuestionDesk::silence_max;

AnswerState state_of(wire::AnswerState state) {
  switch (state) {
    case wire::AnswerState::heard:
      return AnswerState::heard;
    case wire::AnswerState::answered:
      return AnswerState::answered;
    case wire::AnswerState::failed:
      return AnswerState::failed;
    case wire::AnswerState::unknown:
      return AnswerState::unknown;
    case wire::AnswerState::part:  // never the last word
      break;
  }
  return AnswerState::failed;
}

std::string text_of(core::ExchangeError error) {
  if (error == core::ExchangeError::timeout) return "it does not answer";
  if (error == core::ExchangeError::reset) return "it ended the connection before it answered";
  return "it cannot be reached: " + std::string(core::to_text(error));
}

std::string text_of(const wire::Refused& refused) {
  // A member that does not know what a question is.
  if (refused.code == wire::RefusalCode::malformed) {
    return "it runs a version of rollcall that cannot answer queries";
  }
  return "it refused: " + std::string(refused.detail);
}

constexpr std::string_view unwanted = "nobody is waiting for the answer any more";

constexpr Duration query_time_min = std::chrono::milliseconds(100);
constexpr Duration query_time_max = std::chrono::hours(1);

}  // namespace

std::expected<void, Error> check_query(const Query& query) {
  if (auto checked = UserEvents::check({.name = query.name, .payload = query.payload}); !checked) {
    return checked;
  }
  if (query.timeout < query_time_min || query.timeout > query_time_max) {
    return std::unexpected(invalid_option(
        "timeout", "found " + duration_text(query.timeout) + "; allowed: 100ms to 1h"));
  }
  return {};
}

Inquiries::Inquiries(boost::asio::io_context& io, const LocalEnd& from, std::string self,
                     StreamHost& host, const StreamIdentity& identity, QueryHandlers& handlers)
    : io_(io),
      self_(std::move(self)),
      host_(host),
      identity_(identity),
      handlers_(handlers),
      exchanges_(io, from, *this),
      gate_(std::make_shared<PostGate>(io)) {}

void Inquiries::start(const Query& query, std::deque<Asked> members, QueryHooks hooks) {
  const std::uint64_t number = next_number_++;
  const auto& running = queries_.emplace(number, std::make_unique<Running>(io_)).first->second;
  running->query = query;
  running->hooks = std::move(hooks);
  running->asked = running->open = members.size();
  running->waiting = std::move(members);
  running->end = current_instant() + query.timeout;
  running->timer.expires_after(query.timeout);
  running->timer.async_wait([this, number, gate = gate_](const boost::system::error_code& error) {
    if (!error && !gate->is_closed()) on_time_over(number);
  });
  if (running->open == 0) return finish(number);
  ask_next();
}

// --- Asking ----------------------------------------------------------------------------------

/// The queries have their turns, one member each.
void Inquiries::ask_next() {
  for (bool has_asked = true; has_asked;) {
    has_asked = false;
    for (const auto& [number, running] : queries_) {
      const bool has_place = talks_.size() < streams_max && running->streams < streams_of_query_max;
      if (running->waiting.empty() || !has_place) continue;
      Asked member = std::move(running->waiting.front());
      running->waiting.pop_front();
      ask(number, *running, std::move(member));
      has_asked = true;
    }
  }
}

void Inquiries::ask(std::uint64_t number, Running& running, Asked member) {
  if (member.name == self_) {
    // Later: a program may do anything when it is asked, even close this member.
    return PostGate::post(gate_, [this, number] { ask_self(number); });
  }
  ++running.streams;
  const auto id = core::ExchangeId{next_exchange_++};
  const Address address = member.address;
  talks_.emplace(id, Talk{.query = number, .member = std::move(member)});
  exchanges_.start(
      id, address, [this, &running](Bytes greetings) { return question_for(running, greetings); },
      hearing_max);
}

/// Its own address may be one that it cannot reach itself.
void Inquiries::ask_self(std::uint64_t number) {
  const auto at = queries_.find(number);
  if (at == queries_.end()) return;
  const Running& running = *at->second;
  const ReceivedQuery query{.name = running.query.name,
                            .payload = running.query.payload,
                            .from = self_,
                            .timeout = running.end - current_instant()};
  tell(number, {.member = self_, .state = AnswerState::heard, .text = {}});
  if (running.hooks.on_part) {
    if (open_own_parts(number, query)) return make_own_part(number);
    return tell(number, {.member = self_, .state = AnswerState::unknown, .text = {}});
  }
  if (running.hooks.is_wanted) watch_own_reader(number);
  const bool is_known = handlers_.ask(query, [this, number, gate = gate_](const auto& answer) {
    PostGate::post(gate, [this, number, answer] {
      tell(number, {.member = self_,
                    .state = answer ? AnswerState::answered : AnswerState::failed,
                    .text = answer ? *answer : answer.error()});
    });
  });
  if (!is_known) tell(number, {.member = self_, .state = AnswerState::unknown, .text = {}});
}

ByteVector Inquiries::question_for(const Running& running, Bytes greetings) const {
  const Duration left = std::max(running.end - current_instant(), Duration::zero());
  const std::string name =
      running.query.name + std::string(running.hooks.on_part ? in_parts_suffix : "");
  const std::string proof = identity_.prove(StreamIdentity::opener, greetings);
  ByteVector frame;
  wire::encode_frame(
      host_.envelope(),
      wire::Question{.asker = self_,
                     .name = name,
                     .payload = running.query.payload,
                     .patience_ms = static_cast<std::uint32_t>(left / std::chrono::milliseconds(1)),
                     .proof = proof},
      frame);
  return frame;
}

bool Inquiries::is_wanted(std::uint64_t number) const {
  const auto& is_wanted = queries_.at(number)->hooks.is_wanted;
  return !is_wanted || is_wanted();
}

void Inquiries::go_on(core::ExchangeId id, Talk& talk) {
  if (!is_wanted(talk.query)) return end_all_of(talk.query, std::string(unwanted));
  if (!std::exchange(talk.is_heard, true)) {
    tell(talk.query, {.member = talk.member.name, .state = AnswerState::heard, .text = {}});
  }
  want(id);
}

void Inquiries::want(core::ExchangeId id) {
  ByteVector frame;
  wire::encode_frame(host_.envelope(), wire::AnswerWanted{}, frame);
  exchanges_.proceed(id, frame, word_max);
}

// --- Hearing ---------------------------------------------------------------------------------

void Inquiries::on_exchange_reply(core::ExchangeId id, Bytes frame) {
  Talk& talk = talks_.at(id);
  const auto head = wire::decode_frame_head(frame.first(wire::frame_head_bytes));
  const auto message = wire::decode_frame_body(frame.subspan(wire::frame_head_bytes));
  if (!head || !message) return end(id, AnswerState::silent, "its answer is not a rollcall frame");
  if (const auto* const refused = std::get_if<wire::Refused>(&*message)) {
    return end(id, AnswerState::silent, text_of(*refused));
  }
  const auto* const answer = std::get_if<wire::Answer>(&*message);
  const bool is_it = answer != nullptr && head->envelope.sender == talk.member.life &&
                     identity_.believes(StreamIdentity::acceptor, talk.member.name,
                                        exchanges_.greetings(id), answer->proof);
  if (!is_it) return end(id, AnswerState::silent, "another process answers at its address");
  if (answer->state == wire::AnswerState::heard) return go_on(id, talk);
  if (answer->state == wire::AnswerState::part) return on_part(id, talk, std::string(answer->text));
  end(id, state_of(answer->state), std::string(answer->text));
}

void Inquiries::on_exchange_failed(core::ExchangeId id, core::ExchangeError error) {
  end(id, AnswerState::silent, text_of(error));
}

void Inquiries::on_gone(const LifeId& life) {
  std::vector<core::ExchangeId> gone;
  for (const auto& [id, talk] : talks_) {
    if (talk.member.life == life) gone.push_back(id);
  }
  for (const core::ExchangeId id : gone) end(id, AnswerState::silent, "it has failed or left");
}

// --- Answers in parts --------------------------------------------------------------------------

void Inquiries::on_part(core::ExchangeId id, const Talk& talk, std::string text) {
  if (!queries_.at(talk.query)->hooks.on_part) {
    return end(id, AnswerState::silent, "it answers in parts, which were not asked for");
  }
  tell_part(talk.query, talk.member.name, std::move(text), [this, id, gate = gate_] {
    PostGate::post(gate, [this, id] {
      const auto at = talks_.find(id);
      if (at == talks_.end()) return;
      if (!is_wanted(at->second.query)) {
        return end_all_of(at->second.query, std::string(unwanted));
      }
      want(id);
    });
  });
}

void Inquiries::tell_part(std::uint64_t number, const std::string& member, std::string text,
                          std::function<void()> next) {
  const Running& running = *queries_.at(number);
  boost::asio::post(io_, [call = running.hooks.on_part, is_closed = running.is_closed, member,
                          text = std::move(text), next = std::move(next)] {
    if (!*is_closed) call(member, text, next);
  });
}

bool Inquiries::open_own_parts(std::uint64_t number, const ReceivedQuery& query) {
  const std::shared_ptr<AnswerSource> source = handlers_.open(query);
  // The handler may have closed this member.
  const auto at = queries_.find(number);
  if (at != queries_.end()) at->second->own_parts = source;
  return source != nullptr;
}

void Inquiries::make_own_part(std::uint64_t number) {
  const auto at = queries_.find(number);
  if (at == queries_.end() || !at->second->own_parts) return;
  if (!is_wanted(number)) return end_all_of(number, std::string(unwanted));
  watch_own_reader(number);
  at->second->own_parts->next([this, number, gate = gate_](const auto& part) {
    PostGate::post(gate, [this, number, part] { on_own_part(number, part); });
  });
}

/// As with other members, who say a word as often.
void Inquiries::watch_own_reader(std::uint64_t number) {
  boost::asio::steady_timer& timer = queries_.at(number)->own_timer;
  timer.expires_after(QuestionDesk::silence_max);
  timer.async_wait([this, number, gate = gate_](const boost::system::error_code& error) {
    if (error || gate->is_closed() || !queries_.contains(number)) return;
    if (!is_wanted(number)) return end_all_of(number, std::string(unwanted));
    watch_own_reader(number);
  });
}

void Inquiries::on_own_part(std::uint64_t number,
                            const std::expected<AnswerPart, std::string>& part) {
  const auto at = queries_.find(number);
  if (at == queries_.end() || !at->second->own_parts) return;
  at->second->own_timer.cancel();
  if (part && !part->is_last) {
    return tell_part(number, self_, part->text, [this, number, gate = gate_] {
      PostGate::post(gate, [this, number] { make_own_part(number); });
    });
  }
  at->second->own_parts.reset();
  tell(number, {.member = self_,
                .state = part ? AnswerState::answered : AnswerState::failed,
                .text = part ? part->text : part.error()});
}

// --- Ending ----------------------------------------------------------------------------------

void Inquiries::end(core::ExchangeId id, AnswerState state, std::string text) {
  const auto at = talks_.find(id);
  if (at == talks_.end()) return;
  const Talk talk = std::move(at->second);
  talks_.erase(at);
  exchanges_.end(id);
  if (const auto query = queries_.find(talk.query); query != queries_.end()) {
    --query->second->streams;
  }
  tell(talk.query, {.member = talk.member.name, .state = state, .text = std::move(text)});
  ask_next();
}

/// Later, for the user's function may do anything, even close this member.
void Inquiries::tell(std::uint64_t number, QueryAnswer answer) {
  const auto at = queries_.find(number);
  if (at == queries_.end()) return;
  Running& running = *at->second;
  answer.time = std::chrono::system_clock::now();
  const bool is_last_word = answer.state != AnswerState::heard;
  if (running.hooks.on_answer) {
    boost::asio::post(io_, [call = running.hooks.on_answer, is_closed = running.is_closed,
                            answer = std::move(answer)] {
      if (!*is_closed) call(answer);
    });
  }
  if (is_last_word && --running.open == 0) finish(number);
}

void Inquiries::on_time_over(std::uint64_t number) {
  end_all_of(number, "it did not answer in time");
}

void Inquiries::end_all_of(std::uint64_t number, const std::string& why) {
  const auto at = queries_.find(number);
  if (at == queries_.end()) return;
  const std::deque<Asked> waiting = std::exchange(at->second->waiting, {});
  std::vector<core::ExchangeId> open;
  for (const auto& [id, talk] : talks_) {
    if (talk.query == number) open.push_back(id);
  }
  for (const core::ExchangeId id : open) end(id, AnswerState::silent, why);
  for (const Asked& member : waiting) {
    tell(number, {.member = member.name,
                  .state = AnswerState::silent,
                  .text = "it was not asked: too many others are slow to answer"});
  }
  // This member itself, if it was asked.
  tell(number, {.member = self_, .state = AnswerState::silent, .text = why});
}

void Inquiries::finish(std::uint64_t number) {
  finished_.insert(queries_.extract(number));
  PostGate::post(gate_, [this, number] {
    const auto finished = finished_.extract(number);
    const Running& running = *finished.mapped();
    if (running.hooks.done) running.hooks.done(running.asked);
  });
}

void Inquiries::close_all(const Error& error) {
  gate_->close();
  exchanges_.close_all();
  talks_.clear();
  Queries open = std::exchange(queries_, {});
  open.merge(finished_);
  for (const auto& [number, running] : open) {
    *running->is_closed = true;
    if (running->hooks.done) running->hooks.done(std::unexpected(error));
  }
}

}  // namespace rollcall::runtime
