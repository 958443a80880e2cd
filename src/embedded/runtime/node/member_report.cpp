// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/member_report.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>

#include <sys/resource.h>

#include "base/numbers.hpp"
#include "base/phrases.hpp"

namespace rollcall::runtime {
namespace {

using WallClock = std::chrono::system_clock;
using Microseconds = std::chrono::microseconds;

constexpr unsigned seconds_max = 3600;
/// A question that is never answered takes up a place all the time.
constexpr std::chrono::minutes life_time_max{2};
/// Leaves room for the rest within an answer.
constexpr std::size_t report_event_bytes_max = QueryHandlers::answer_bytes_max - 1024;
constexpr std::array told_types = {EventType::member_join, EventType::member_alive,
                                   EventType::member_suspect, EventType::member_failed,
                                   EventType::member_leave};

std::optional<std::chrono::seconds> seconds_in(std::string_view text) {
  const auto value = parse_number<unsigned>(text);
  if (!value || *value > seconds_max) return std::nullopt;
  return std::chrono::seconds(*value);
}

std::int64_t unix_microseconds(WallClock::time_point time) {
  return std::chrono::floor<Microseconds>(time).time_since_epoch().count();
}

/// Of the whole process: an embedding program counts as its member.
Microseconds processor_time() {
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  const auto time = [](const timeval& value) {
    return std::chrono::seconds(value.tv_sec) + Microseconds(value.tv_usec);
  };
  return time(usage.ru_utime) + time(usage.ru_stime);
}

void add_field(std::string& json, std::string_view name, auto value) {
  if (json.back() != '{') json += ',';
  json.append("\"").append(name).append("\":").append(std::to_string(value));
}

/// Names and ids need no escaping.
std::string event_json(const Event& event) {
  std::string json = "{";
  add_field(json, "index", event.index);
  add_field(json, "time_us", unix_microseconds(event.time));
  json.append(",\"type\":\"").append(to_text(event.type));
  json.append("\",\"member\":\"").append(event.member.name);
  return json.append("\",\"id\":\"").append(event.member.id).append("\"}");
}

/// The newest of them, as many as have room; the oldest first.
std::string events_json(const EventLog& log, WallClock::time_point since) {
  std::vector<std::string> texts;
  std::size_t bytes = 0;
  bool is_whole = true;
  const EventBatch kept = log.since(0, std::numeric_limits<std::size_t>::max());
  const bool is_forgetful = kept.gap && kept.events.front()->time >= since;
  for (const auto& event : std::views::reverse(kept.events)) {
    if (std::ranges::find(told_types, event->type) == told_types.end()) continue;
    if (event->time < since) continue;
    std::string text = event_json(*event);
    bytes += text.size() + 1;
    is_whole = bytes <= report_event_bytes_max;
    if (!is_whole) break;
    texts.push_back(std::move(text));
  }
  const std::string has_all = is_whole && !is_forgetful ? "true" : "false";
  return has_all + ",\"events\":[" + joined(std::views::reverse(texts), ",") + "]";
}

/// {"id","time_us","uptime_us","cpu_us","datagrams_sent",…,"has_all_events","events":[{"index",
/// "time_us","type","member","id"}]}
std::string report_json(const NoticeBoard& board, std::chrono::seconds back) {
  const StatusNumbers numbers = board.numbers();
  const gossip::Counters& counters = numbers.counters;
  const auto now = WallClock::now();
  std::string json = "{";
  add_field(json, "time_us", unix_microseconds(now));
  add_field(json, "uptime_us", board.uptime() / Microseconds(1));
  add_field(json, "cpu_us", processor_time().count());
  add_field(json, "datagrams_sent", counters.datagrams_sent);
  add_field(json, "datagrams_received", counters.datagrams_received);
  add_field(json, "bytes_sent", counters.bytes_sent);
  add_field(json, "bytes_received", counters.bytes_received);
  add_field(json, "pauses", counters.pauses);
  json.append(",\"id\":\"").append(board.members().self().id).append("\"");
  return json.append(",\"has_all_events\":").append(events_json(board.events(), now - back)) + "}";
}

}  // namespace

std::vector<Subscription> answer_reports(QueryHandlers& handlers,
                                         const std::shared_ptr<const NoticeBoard>& board) {
  std::vector<Subscription> answerers;
  answerers.push_back(handlers.add(
      "rollcall-report", [board](const ReceivedQuery& query, const AnswerQuery& answer) {
        const auto back = seconds_in(query.payload);
        if (back) return answer(report_json(*board, *back));
        answer(std::unexpected("the payload must be a number of seconds from 0 to 3600"));
      }));
  answerers.push_back(
      handlers.add("rollcall-life", [](const ReceivedQuery& query, const AnswerQuery& answer) {
        if (query.timeout > life_time_max) {
          answer(std::unexpected("the timeout must be at most 2m"));
        }
      }));
  return answerers;
}

}  // namespace rollcall::runtime
