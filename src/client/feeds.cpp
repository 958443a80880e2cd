// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/feeds.hpp"

#include <charconv>
#include <map>
#include <set>

#include "api/conversions.hpp"
#include "base/watch_order.hpp"
#include "io/system/shielded.hpp"

namespace rollcall::client {
namespace {

/// Where a reader of events is.
struct EventCursor {
  std::function<void(const std::string& json)> callback;
  std::uint64_t since = 0;
  std::string agent;
  /// The agent's life, and when it was last seen with that.
  std::string life;
  LeaseClock::time_point seen = LeaseClock::now();

  void warn(std::uint64_t index, std::string message) {
    since = index;
    const Event warning{.index = index,
                        .type = EventType::protocol_warning,
                        .time = std::chrono::system_clock::now(),
                        .message = std::move(message)};
    runtime::call_shielded(callback, api::to_json(api::to_api(warning)));
  }

  /// A new process may already have more events than the old one. A member that has only joined
  /// again has a new life too, but counts on.
  void on_status(const api::Status& status) {
    const auto now = LeaseClock::now();
    const bool is_younger =
        std::chrono::duration<double>(status.uptime_s) < now - std::exchange(seen, now);
    const bool is_new_life = std::exchange(life, status.id) != status.id;
    const bool is_other = std::exchange(agent, status.name) != status.name;
    if (is_other) {
      warn(status.event_index, "events now come from " + agent +
                                   ", which has its own event numbers; some may be missing");
    } else if (is_new_life && is_younger) {
      warn(0, "the agent was restarted, and its event numbers start at 1 again");
    }
  }

  void on_frame(const http::StreamEvent& frame) {
    if (frame.type == "gap") {
      auto gap = api::answer_or_default<api::Gap>(frame.data);
      return warn(gap.until, std::move(gap.message));
    }
    const auto read = std::from_chars(frame.id.data(), frame.id.data() + frame.id.size(), since);
    if (read.ec == std::errc()) callback(frame.data);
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

}  // namespace

AgentLink::Result<AgentLink::Feed> event_feed(
    AgentLink& link, std::optional<std::uint64_t> since,
    std::function<void(const std::string& json)> callback) {
  const auto first = link.call(api::get_status);
  if (!first) return std::unexpected(first.error());
  const auto cursor = std::make_shared<EventCursor>(
      EventCursor{std::move(callback), since.value_or(first->event_index), first->name, first->id});
  const auto resume = [&link,
                       cursor](const std::stop_token& stop) -> AgentLink::Result<api::Watch> {
    const auto status = link.call_once(api::get_status, {.stop = stop});
    if (!status) return std::unexpected(status.error());
    cursor->on_status(*status);
    return api::Watch{.type = api::WatchType::events, .since = cursor->since};
  };
  return AgentLink::Feed{resume, std::bind_front(&EventCursor::on_frame, cursor)};
}

AgentLink::Feed service_feed(const std::string& service, OnInstances callback) {
  const auto resume = [service](const std::stop_token&) {
    return api::Watch{.type = api::WatchType::service, .name = service};
  };
  const auto told = std::make_shared<std::optional<ServiceInstances>>();
  auto on_event = [callback = std::move(callback), told](const http::StreamEvent& frame) {
    auto found = api::from_answer<api::InstanceList>(frame.data);
    if (frame.type != "service" || !found || found->instances == *told) return;
    callback(told->emplace(std::move(found->instances)));
  };
  return {resume, std::move(on_event), [told] { told->reset(); }};
}

AgentLink::Feed group_feed(const std::string& name, OnGroup callback) {
  const auto group = std::make_shared<Group>();
  const auto cursor = std::make_shared<WatchCursor>();
  const auto resume = [name, group, cursor](const std::stop_token&) {
    *group = {};  // the agent may follow another log by now
    return api::Watch{.type = api::WatchType::group, .name = name, .since = cursor->since()};
  };
  auto on_event = [group, cursor, callback = std::move(callback)](const http::StreamEvent& frame) {
    if (frame.type == "reset") {
      *group = api::from_api(api::answer_or_default<api::Group>(frame.data));
    } else if (frame.type == "view") {
      const auto change = api::answer_or_default<api::ViewChange>(frame.data);
      apply_change(api::from_api(change), *group);
      group->stale_for = api::staleness_in(change.freshness);
    } else {
      return;
    }
    if (cursor->advance({group->view.number, group->view.index})) callback(*group);
  };
  return {resume, std::move(on_event), [cursor] { cursor->repeat(); }};
}

AgentLink::Feed shard_feed(const std::string& group, OnShardMap callback) {
  const auto resume = [group](const std::stop_token&) {
    return api::Watch{.type = api::WatchType::shards, .name = group};
  };
  auto on_event = [callback = std::move(callback)](const http::StreamEvent& frame) {
    const auto map = api::from_answer<ShardMap>(frame.data);
    if (frame.type == "shards" && map) callback(*map);
  };
  return {resume, std::move(on_event)};
}

}  // namespace rollcall::client
