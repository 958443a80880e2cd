// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <charconv>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "agent/api/api.hpp"
#include "agent/api/api_json.hpp"
#include "api/types/events.hpp"
#include "http/event_stream.hpp"

namespace rollcall::agent {
namespace {

using http::PathValues;
using http::Request;
using http::Responder;
using http::StreamState;

/// Events taken from the log at once; few enough to be copied between two datagrams.
constexpr std::size_t batch_events_max = 256;
/// Events in one answer that does not follow.
constexpr std::size_t answer_events_max = 1024;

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
  EventSource(AgentPort& agent, std::uint64_t since, std::shared_ptr<EventTexts> texts)
      : agent_(agent),
        at_(since),
        texts_(std::move(texts)) {}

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
    // An index from the future is one from before a restart.
    append_gap(out, {at_, 0, "the agent was restarted, and its event numbers start at 1 again"});
    at_ = 0;
  }

  void tell_gap(std::string& out, const EventBatch& batch) const {
    const std::uint64_t next = batch.events.empty() ? at_ + 1 : batch.events.front()->index;
    append_gap(out, {at_, next - 1, "some events are no longer kept"});
  }

  static void append_gap(std::string& out, const api::Gap& gap) {
    http::append_frame(out, {.event = "gap", .id = {}, .data = api::to_json(gap)});
  }

  StreamState append(std::string& out, std::size_t bytes, const EventBatch& batch) {
    for (const auto& event : batch.events) {
      if (out.size() >= bytes) return StreamState::more;
      const std::string id = std::to_string(event->index);
      http::append_frame(out, {.event = to_text(event->type), .id = id, .data = texts_->of(event)});
      at_ = event->index;
    }
    return batch.events.size() == batch_events_max ? StreamState::more : StreamState::waiting;
  }

  AgentPort& agent_;
  std::uint64_t at_;
  bool is_first_ = true;
  /// A reader that comes late is told of a gap; one that falls into one is too slow.
  bool may_skip_ = true;
  std::shared_ptr<EventTexts> texts_;
};

using Since = std::expected<std::optional<std::uint64_t>, http::Problem>;

Since parse_index(std::string_view text, std::string field) {
  std::uint64_t index = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), index);
  if (error == std::errc{} && end == text.data() + text.size()) return index;
  return std::unexpected(http::Problem{
      .code = "invalid-value",
      .message = "'" + std::string(text) + "' is not an index; allowed: a whole number, 0 or more",
      .field = std::move(field)});
}

/// The header wins: a browser that reconnects repeats the URL, with what it said at first.
Since parse_since(const Request& request) {
  const std::string_view last_seen = request.header("Last-Event-ID").value_or("");
  if (!last_seen.empty()) return parse_index(last_seen, "Last-Event-ID");
  if (const auto since = request.parameter("since")) return parse_index(*since, "since");
  return std::nullopt;
}

http::Response kept_events(const AgentPort& agent, std::uint64_t since) {
  // An index from the future is one from before a restart: all that is kept comes after it.
  const bool is_from_before = since > agent.status().event_index;
  const EventBatch batch = agent.events_since(is_from_before ? 0 : since, answer_events_max);
  api::EventList list{.gap = batch.gap || is_from_before};
  for (const auto& event : batch.events) list.events.push_back(to_api(*event));
  return json_answer(list);
}

/// Answers with the events after an index, and follows them unless told not to.
class EventRoute {
 public:
  explicit EventRoute(AgentPort& agent) : agent_(agent) {}

  void answer(const Request& request, const Responder& responder) {
    const Since since = parse_since(request);
    if (!since) return responder.respond(http::error_response(since.error()));
    const auto follows = switch_parameter(request, "follow", true);
    if (!follows) return responder.respond(http::error_response(follows.error()));
    if (!*follows) return responder.respond(kept_events(agent_, since->value_or(0)));
    const std::uint64_t from = since->value_or(agent_.status().event_index);
    responder.stream(std::make_unique<EventSource>(agent_, from, texts()));
  }

 private:
  /// Kept as long as anybody follows.
  std::shared_ptr<EventTexts> texts() {
    auto texts = texts_.lock();
    if (!texts) texts_ = texts = std::make_shared<EventTexts>();
    return texts;
  }

  AgentPort& agent_;
  std::weak_ptr<EventTexts> texts_;
};

}  // namespace

void add_event_routes(http::Router& router, const ApiContext& context) {
  router.add({.method = "GET",
              .pattern = "/v1/events",
              .handler = [route = std::make_shared<EventRoute>(context.agent)](
                             const Request& request, const PathValues&,
                             const Responder& responder) { route->answer(request, responder); },
              .heeded = {"since", "follow"}});
  router.add({.method = "POST",
              .pattern = "/v1/user-events/{name}",
              .handler =
                  [&agent = context.agent](const Request& request, const PathValues& values,
                                           const Responder& responder) {
                    agent.send_event(values.front(), request.body,
                                     answer_with(responder, api::Sent()));
                  },
              .right = http::Right::write});
}

}  // namespace rollcall::agent
