// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/feeds.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "base/numbers.hpp"
#include "client/api/conversions.hpp"
#include "client/event_origin.hpp"
#include "system/io/process/shielded.hpp"
#include "system/io/process/state_reader.hpp"

namespace rollcall::client {
namespace {

/// Where a reader of events is.
struct EventCursor {
  std::function<void(const std::string& json)> callback;
  std::uint64_t since = 0;
  EventOrigin origin;

  void warn(std::uint64_t index, std::string message) {
    since = index;
    const Event warning{.index = index,
                        .type = EventType::protocol_warning,
                        .time = std::chrono::system_clock::now(),
                        .message = std::move(message)};
    io::call_shielded(callback, api::to_json(api::to_api(warning)));
  }

  void on_status(const api::Status& status, LeaseClock::time_point asked_at) {
    const EventOrigin before = std::exchange(origin, {status, asked_at});
    if (auto why = before.why_renumbered(status)) {
      warn(before.is_other_agent(status) ? status.event_index : 0, *std::move(why));
    }
  }

  void on_frame(const http::StreamEvent& frame) {
    if (frame.type == "gap") {
      auto gap = api::answer_or_default<api::Gap>(frame.data);
      return warn(gap.until, std::move(gap.message));
    }
    const auto index = leading_number<std::uint64_t>(frame.id);
    if (!index) return;
    since = *index;
    callback(frame.data);
  }
};

void apply_change(const ViewChange& change, Group& group) {
  std::set<std::string_view> left;
  for (const auto& one : change.left) left.insert(one.id);
  std::vector<std::string> order = change.view.members;
  if (order.empty()) {
    order = std::move(group.view.members);
    std::erase_if(order, [&](const std::string& id) { return left.contains(id); });
    for (const GroupMember& one : change.joined) order.push_back(one.spec.id);
    const auto leader = std::ranges::find(order, change.view.leader);
    if (leader != order.end()) std::iter_swap(order.begin(), leader);
  }
  const std::vector<GroupMember> before = std::exchange(group.members, {});
  std::map<std::string_view, const GroupMember*> by_id;
  for (const auto* const list : {&before, &change.joined, &change.updated}) {
    for (const GroupMember& one : *list) by_id[one.spec.id] = &one;
  }
  for (const std::string& id : order) group.members.push_back(*by_id.at(id));
  group.view = change.view;
  group.view.members = std::move(order);
}

// Each of these returns whether the frame has changed the copy, which is empty at a stream's start.

bool apply_frame(const http::StreamEvent& frame, std::optional<ServiceInstances>& copy) {
  auto found = api::from_answer<api::InstanceList>(frame.data);
  if (frame.type != "service" || !found) return false;
  copy = std::move(found->instances);
  return true;
}

bool apply_frame(const http::StreamEvent& frame, std::optional<Group>& copy) {
  if (frame.type == "reset") {
    copy = api::from_api(api::answer_or_default<api::Group>(frame.data));
    return true;
  }
  if (frame.type != "view") return false;
  // An exception must not leave half a group for the program.
  Group group = std::exchange(copy, std::nullopt).value_or(Group());
  const auto change = api::answer_or_default<api::ViewChange>(frame.data);
  apply_change(api::from_api(change), group);
  group.stale_for = api::staleness_in(change.freshness);
  copy = std::move(group);
  return true;
}

bool apply_frame(const http::StreamEvent& frame, std::optional<ShardMap>& copy) {
  auto map = api::from_answer<ShardMap>(frame.data);
  if (frame.type != "shards" || !map) return false;
  copy = std::move(map);
  return true;
}

/// Applies every frame to a copy of the state, from which the program gets the latest.
template <class State>
AgentLink::Feed state_feed(api::Watch watch, const char* whole_type,
                           std::function<void(const State&)> callback) {
  const auto copy = std::make_shared<std::optional<State>>();
  const auto reader =
      std::make_shared<io::StateReader<State>>([copy] { return *copy; }, std::move(callback));
  auto resume = [watch = std::move(watch), copy, reader](const std::stop_token&) mutable {
    (*copy).reset();  // the agent may follow another log by now
    if constexpr (std::same_as<State, Group>) watch.since = reader->seen().since();
    return watch;
  };
  auto on_event = [copy, reader](const http::StreamEvent& frame) {
    if (apply_frame(frame, *copy)) reader->on_change();
  };
  return {.resume = std::move(resume),
          .on_event = std::move(on_event),
          .on_caught_up = [reader] { reader->deliver(); },
          .whole_type = whole_type,
          .on_recovery = [reader] { reader->repeat(); }};
}

}  // namespace

AgentLink::Result<AgentLink::Feed> event_feed(
    AgentLink& link, std::optional<std::uint64_t> since,
    std::function<void(const std::string& json)> callback) {
  const auto began = LeaseClock::now();
  const auto first = link.call(api::get_status);
  if (!first) return std::unexpected(first.error());
  const auto cursor = std::make_shared<EventCursor>(
      EventCursor{std::move(callback), since.value_or(first->event_index), {*first, began}});
  const auto resume = [&link,
                       cursor](const std::stop_token& stop) -> AgentLink::Result<api::Watch> {
    const auto asked_at = LeaseClock::now();
    const auto status = link.call_once(api::get_status, {.stop = stop});
    if (!status) return std::unexpected(status.error());
    cursor->on_status(*status, asked_at);
    return api::Watch{.type = api::WatchType::events, .since = cursor->since};
  };
  return AgentLink::Feed{resume, std::bind_front(&EventCursor::on_frame, cursor)};
}

AgentLink::Feed service_feed(const std::string& service, OnInstances callback) {
  return state_feed({.type = api::WatchType::service, .name = service}, "service",
                    std::move(callback));
}

AgentLink::Feed group_feed(const std::string& name, OnGroup callback) {
  return state_feed({.type = api::WatchType::group, .name = name}, "reset", std::move(callback));
}

AgentLink::Feed shard_feed(const std::string& group, OnShardMap callback) {
  return state_feed({.type = api::WatchType::shards, .name = group}, "shards", std::move(callback));
}

}  // namespace rollcall::client
