// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/phrases.hpp"
#include "client/api/types/events.hpp"
#include "daemon/agent/api/routing/routes.hpp"
#include "embedded/runtime/node/member_services.hpp"
#include "system/http/event_stream.hpp"

namespace rollcall::agent {
namespace {

using http::StreamState;

/// Events taken from the log at once; few enough to be copied between two datagrams.
constexpr std::size_t batch_events_max = 256;
/// Events in one answer that does not follow.
constexpr std::size_t answer_events_max = 1024;

/// What a token may see of an event; null if that is nothing. A warning is free text, which can
/// name any service or group.
std::shared_ptr<const Event> visible_part(const std::shared_ptr<const Event>& event,
                                          const NameScope& scope) {
  if (!scope.is_limited()) return event;
  if (event->type == EventType::protocol_warning) return nullptr;
  if (event->user && !scope.may_read(NameKind::event, event->user->name)) return nullptr;
  if (event->services.empty()) return event;
  Event part = *event;
  std::erase_if(part.services, [&scope](const ServiceEvent& one) {
    return !scope.may_read(NameKind::service, one.service);
  });
  part.message = runtime::summary_of(part.services);
  return std::make_shared<const Event>(std::move(part));
}

/// The JSON of the latest events, written once for all who follow them.
///
/// Limits:  of events whose index is the same modulo texts_max, the last one asked for is kept.
/// Threads: the server's.
class EventTexts {
 public:
  static constexpr std::size_t texts_max = 64;

  /// Valid until the next call.
  const std::string& of(const std::shared_ptr<const Event>& event) {
    Written& place = written_.at(event->index % texts_max);
    if (place.event != event) place = {.event = event, .text = api::to_json(to_api(*event))};
    return place.text;
  }

 private:
  struct Written {
    std::shared_ptr<const Event> event;
    std::string text;
  };
  std::array<Written, texts_max> written_;
};

/// Follows the agent's events for one reader.
class EventSource final : public http::StreamSource {
 public:
  EventSource(AgentPort& agent, std::uint64_t since, std::shared_ptr<EventTexts> texts,
              SharedToken token)
      : agent_(agent),
        at_(since),
        texts_(std::move(texts)),
        token_(std::move(token)) {}

  StreamState fill(std::string& out, std::size_t bytes) override {
    if (std::exchange(is_first_, false)) greet(out);
    const EventBatch batch = agent_.events_since(at_, batch_events_max);
    if (batch.gap && !may_skip_) {
      http::append_closed(out, "too-slow",
                          "the reader fell behind: the events after index " + std::to_string(at_) +
                              " are no longer kept");
      return StreamState::ended;
    }
    if (batch.gap) tell_gap(out, batch);
    may_skip_ = false;
    return append(out, bytes, batch);
  }

 private:
  void greet(std::string& out) {
    const std::uint64_t newest = agent_.status().event_index;
    http::append_comment(
        out, "events after " + std::to_string(at_) + "; the newest is " + std::to_string(newest));
    if (at_ <= newest) return;
    // An index from the future is one from before a restart with a slower clock.
    append_gap(out, {at_, 0, std::string(restart_gap_text)});
    at_ = 0;
  }

  void tell_gap(std::string& out, const EventBatch& batch) const {
    const std::uint64_t next = batch.events.empty() ? at_ + 1 : batch.events.front()->index;
    append_gap(out, {at_, next - 1, "some events are no longer kept"});
  }

  static void append_gap(std::string& out, const api::Gap& gap) {
    http::append_frame(out, {.event = api::gap_event.name, .id = {}, .data = api::to_json(gap)});
  }

  StreamState append(std::string& out, std::size_t bytes, const EventBatch& batch) {
    for (const auto& event : batch.events) {
      if (out.size() >= bytes) return StreamState::more;
      at_ = event->index;
      const auto part = visible_part(event, token_->scope);
      if (!part) continue;
      const std::string id = std::to_string(event->index);
      http::append_frame(out, {.event = to_text(event->type), .id = id, .data = texts_->of(part)});
    }
    if (batch.events.size() < batch_events_max) return StreamState::waiting;
    // The server asks for more only after it has sent something.
    if (out.empty()) http::append_comment(out, "events after " + std::to_string(at_));
    return StreamState::more;
  }

  AgentPort& agent_;
  std::uint64_t at_;
  bool is_first_ = true;
  /// A reader that comes late is told of a gap; one that falls into one is too slow.
  bool may_skip_ = true;
  std::shared_ptr<EventTexts> texts_;
  SharedToken token_;
};

http::Response kept_events(const AgentPort& agent, std::uint64_t since, const NameScope& scope) {
  // An index from the future is one from before a restart with a slower clock.
  const bool is_from_before = since > agent.status().event_index;
  EventBatch batch = agent.events_since(is_from_before ? 0 : since, answer_events_max);
  api::EventList list{.gap = batch.gap || is_from_before};
  std::vector<std::shared_ptr<const Event>> parts;  // the list borrows from them
  // A short answer means that there is no more, so hidden events must not count.
  while (!batch.events.empty()) {
    for (const auto& event : batch.events) {
      if (auto part = visible_part(event, scope)) parts.push_back(std::move(part));
    }
    if (parts.size() >= answer_events_max) break;
    batch = agent.events_since(batch.events.back()->index, answer_events_max - parts.size());
    list.gap = list.gap || batch.gap;
  }
  for (const auto& part : parts) list.events.push_back(to_api(*part));
  return json_answer(list);
}

/// Answers with the events after an index, and follows them unless told not to. The texts are kept
/// as long as anybody follows.
void get_events(std::weak_ptr<EventTexts>& kept, Call& call) {
  AgentPort& agent = call.context.agent;
  const auto since = call.since("a whole number, 0 or more");
  const bool follows = call.flag("follow", true);
  if (call.is_refused) return;
  if (!follows) return call.respond(kept_events(agent, since.value_or(0), call.token->scope));
  const std::uint64_t from = since.value_or(agent.status().event_index);
  auto texts = kept.lock();
  if (!texts) kept = texts = std::make_shared<EventTexts>();
  call.responder.stream(std::make_unique<EventSource>(agent, from, std::move(texts), call.token));
}

void post_event(Call& call) {
  call.context.agent.send_event(call.path.front(), call.request.body, call.confirm(api::Sent()));
}

}  // namespace

void add_event_routes(Routes& routes) {
  routes.add(api::follow_events, {Right::read, About::by_handler, Work::other, Audited::no},
             std::bind_front(get_events, std::weak_ptr<EventTexts>()),
             {.heeded = {"since", "follow"}});
  routes.add(api::send_event, {Right::write, About::event, Work::other, Audited::routine},
             post_event);
}

}  // namespace rollcall::agent
