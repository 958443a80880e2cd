// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/picture.hpp"

#include <algorithm>
#include <utility>

#include "cli/client/agent_client.hpp"

namespace rollcall::cli::monitor {
namespace {

std::optional<double> number_of(const Json& object, const char* key) {
  const Json& value = field_in(object, key);
  return value.is_number() ? std::optional(value.get<double>()) : std::nullopt;
}

SeenMember member_of(const Json& json) {
  SeenMember member{.name = field_text(json, "name"),
                    .id = field_text(json, "id"),
                    .address = field_text(json, "address"),
                    .state = field_text(json, "state"),
                    .incarnation = field_text(json, "incarnation"),
                    .version = field_text(json, "version"),
                    .since = parse_time(field_text(json, "since")),
                    .rtt_ms = number_of(json, "rtt_ms")};
  const Json& tags = field_in(json, "tags");
  if (!tags.is_object()) return member;
  for (const auto& [key, value] : tags.items()) {
    member.tags.push_back(key + "=" + field_text(tags, key));
  }
  return member;
}

void apply(Picture& picture, const Picture::Change& change) {
  const auto known = picture.members.find(change.member.name);
  if (change.is_removal) {
    // Its name may be another life's by now.
    const bool is_same = known != picture.members.end() && known->second.id == change.member.id;
    if (is_same) picture.members.erase(known);
    return;
  }
  SeenMember member = change.member;
  if (!member.rtt_ms && known != picture.members.end()) member.rtt_ms = known->second.rtt_ms;
  picture.members.insert_or_assign(member.name, std::move(member));
}

void take_status(Picture& picture, const Json& status, WallTime now) {
  const Json& agreement = field_in(status, "agreement");
  const std::string engine = field_text(agreement, "engine");
  picture.has_begun = true;
  picture.why_lost.reset();
  picture.answered_at = now;
  picture.cluster = field_text(status, "cluster");
  picture.self = field_text(status, "name");
  picture.phase = field_text(status, "phase");
  picture.shut_out = field_in(status, "shut_out") == Json(true);
  picture.health = static_cast<unsigned>(std::max(number_of(status, "health").value_or(0), 0.0));
  picture.has_agreement = !engine.empty() && engine != "off";
  picture.trouble = field_text(agreement, "trouble");
}

void take_protocol(Picture& picture, const Json& protocol) {
  picture.detector = field_text(protocol, "detector");
  picture.suspicion = field_text(protocol, "suspicion");
}

void take_leader(Picture& picture, const Json& leader) {
  picture.leader = field_text(leader, "name");
  picture.view = field_text(leader, "view");
}

void take_members(Picture& picture, const Json& list, std::uint64_t index) {
  picture.members.clear();
  for (const Json& json : field_in(list, "members")) {
    SeenMember member = member_of(json);
    picture.members.insert_or_assign(member.name, std::move(member));
  }
  std::erase_if(picture.changes, [index](const auto& change) { return change.index <= index; });
  for (const Picture::Change& change : picture.changes) apply(picture, change);
}

void take_suspects(Picture& picture, const Json& suspects) {
  picture.time_allowed.clear();
  for (const Json& member : field_in(suspects, "members")) {
    const auto allowed = static_cast<long>(number_of(member, "time_allowed_ms").value_or(0));
    picture.time_allowed[field_text(member, "name")] = std::chrono::milliseconds(allowed);
  }
}

void take_services(Picture& picture, const Json& answers) {
  picture.services.clear();
  for (const Json& answer : answers) {
    for (const Json& one : field_in(answer, "instances")) {
      const std::string port = field_text(one, "port");
      picture.services.push_back(
          {.member = field_text(one, "member"),
           .name = field_text(answer, "service"),
           .health = field_text(one, "health"),
           .address = field_text(one, "address") + (port == "0" ? "" : ":" + port),
           .note = field_text(one, "note")});
    }
  }
}

void add_event(Picture& picture, SeenEvent event) {
  picture.events.push_back(std::move(event));
  if (picture.events.size() > Picture::events_max) picture.events.pop_front();
}

/// Adds it to what has happened. The members are as they are after it already, if it is old.
void tell_event(Picture& picture, const Json& event) {
  const std::string name = field_text(field_in(event, "member"), "name");
  const bool is_of_member = field_text(event, "type").starts_with("member-");
  add_event(picture, {.time = parse_time(field_text(event, "time")),
                      .member = is_of_member ? name : "",
                      .sentence = sentence_of(event)});
}

void take_event(Picture& picture, const Json& event) {
  tell_event(picture, event);
  const std::string type = field_text(event, "type");
  if (type.starts_with("member-")) {
    picture.changes.push_back(
        {.index = static_cast<std::uint64_t>(number_of(event, "index").value_or(0)),
         .is_removal = type == "member-reap",
         .member = member_of(field_in(event, "member"))});
    apply(picture, picture.changes.back());
  }
  if (type == "view" || type == "leader-changed") {
    picture.leader = field_text(event, "leader");
    picture.view = field_text(field_in(event, "view"), "view");
  }
}

void take_restart(Picture& picture, const Json& status, WallTime now) {
  const std::chrono::duration<double> uptime(number_of(status, "uptime_s").value_or(0));
  picture.changes.clear();  // their numbers are of the life before
  add_event(picture, {.time = now - std::chrono::duration_cast<WallTime::duration>(uptime),
                      .member = "",
                      .sentence = {"the agent was restarted", Paint::yellow}});
}

}  // namespace

bool NameOrder::operator()(std::string_view left, std::string_view right) const {
  const auto is_digit = [](char letter) { return letter >= '0' && letter <= '9'; };
  const auto digits = [&](std::string_view text) {
    return static_cast<std::size_t>(std::ranges::find_if_not(text, is_digit) - text.begin());
  };
  const std::string_view whole_left = left;
  const std::string_view whole_right = right;
  while (!left.empty() && !right.empty()) {
    if (!is_digit(left.front()) || !is_digit(right.front())) {
      if (left.front() != right.front()) return left.front() < right.front();
      left.remove_prefix(1);
      right.remove_prefix(1);
      continue;
    }
    left.remove_prefix(std::min(left.find_first_not_of('0'), left.size()));
    right.remove_prefix(std::min(right.find_first_not_of('0'), right.size()));
    const std::size_t size = digits(left);
    if (size != digits(right)) return size < digits(right);
    const int order = left.substr(0, size).compare(right.substr(0, size));
    if (order != 0) return order < 0;
    left.remove_prefix(size);
    right.remove_prefix(size);
  }
  if (left.empty() != right.empty()) return left.empty();
  return whole_left < whole_right;  // n1 and n01
}

std::size_t Picture::count(std::string_view state) const {
  return static_cast<std::size_t>(std::ranges::count_if(
      members, [state](const auto& one) { return one.second.state == state; }));
}

const SeenMember* Picture::find(std::string_view name) const {
  const auto found = members.find(name);
  return found == members.end() ? nullptr : &found->second;
}

void take(Picture& picture, const News& news, WallTime now) {
  switch (news.about) {
    case About::status:
      return take_status(picture, news.answer, now);
    case About::protocol:
      return take_protocol(picture, news.answer);
    case About::leader:
      return take_leader(picture, news.answer);
    case About::members:
      return take_members(picture, news.answer, news.index);
    case About::suspects:
      return take_suspects(picture, news.answer);
    case About::services:
      return take_services(picture, news.answer);
    case About::past_events:
      for (const Json& event : news.answer) tell_event(picture, event);
      return;
    case About::event:
      return take_event(picture, news.answer);
    case About::restarted:
      return take_restart(picture, news.answer, now);
    case About::lost:
    case About::refused:
      picture.why_lost = news.failure.why;
      return;
  }
}

}  // namespace rollcall::cli::monitor
