// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/monitor/picture.hpp"

#include <algorithm>
#include <format>
#include <utility>
#include <variant>

#include "cli/output/leftovers.hpp"

namespace rollcall::cli::monitor {
namespace {

SeenMember member_of(const Member& told) {
  SeenMember member{
      .name = told.name,
      .id = told.id,
      .address = told.address,
      .state = std::string(is_short_lived_and_gone(told) ? "gone" : to_text(told.state)),
      .incarnation = std::to_string(told.incarnation),
      .version = told.version};
  if (told.since != WallTime{}) member.since = told.since;
  if (told.rtt) member.rtt_ms = std::chrono::duration<double, std::milli>(*told.rtt).count();
  for (const auto& [key, value] : told.tags) {
    member.tags.push_back(std::format("{}={}", key, value));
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

void add_event(Picture& picture, SeenEvent event) {
  picture.events.push_back(std::move(event));
  if (picture.events.size() > Picture::events_max) picture.events.pop_front();
}

/// Adds it to what has happened. The members are as they are after it already, if it is old.
void tell_event(Picture& picture, const api::Event& event) {
  add_event(picture, {.time = event.time,
                      .member = event.type.starts_with("member-") ? event.member->name : "",
                      .sentence = sentence_of(event)});
}

/// Puts each kind of news into the picture.
struct NewsTaker {
  Picture& picture;
  WallTime now;

  void operator()(const api::Status& status) const {
    picture.has_begun = true;
    picture.why_lost.reset();
    picture.answered_at = now;
    picture.cluster = status.cluster;
    picture.self = status.name;
    picture.phase = to_text(status.phase);
    picture.shut_out = status.shut_out;
    picture.health = status.health;
    picture.has_agreement = status.agreement.engine != "off";
    picture.trouble = status.agreement.state ? status.agreement.state->trouble : "";
  }

  void operator()(const api::Protocol& protocol) const {
    picture.detector = to_text(protocol.detector);
    picture.suspicion = api::Codec<api::Suspicion>::word(protocol.suspicion);
  }

  void operator()(const ClusterLeader& leader) const {
    picture.leader = leader.name;
    picture.view = leader.view == 0 ? "" : std::to_string(leader.view);
  }

  void operator()(const Members& members) const {
    picture.members.clear();
    for (const auto& member : members.list.members) {
      picture.members.insert_or_assign(member->name, member_of(*member));
    }
    std::erase_if(picture.changes,
                  [&members](const auto& change) { return change.index <= members.index; });
    for (const Picture::Change& change : picture.changes) apply(picture, change);
  }

  void operator()(const api::Suspects& suspects) const {
    picture.time_allowed.clear();
    for (const auto& one : suspects.members) {
      picture.time_allowed[one.member.name] =
          std::chrono::floor<std::chrono::milliseconds>(one.time_allowed);
    }
  }

  void operator()(const std::vector<api::Instances>& services) const {
    picture.services.clear();
    for (const api::Instances& service : services) {
      for (const api::Instance& one : service.instances) {
        picture.services.push_back(
            {.member = one.member,
             .name = service.service,
             .health = std::string(to_text(one.health)),
             .address = one.port == 0 ? one.address : std::format("{}:{}", one.address, one.port),
             .note = one.note});
      }
    }
  }

  void operator()(const api::EventList& past) const {
    for (const api::Event& event : past.events) tell_event(picture, event);
  }

  void operator()(const api::Event& event) const {
    tell_event(picture, event);
    if (event.type.starts_with("member-")) {
      picture.changes.push_back({.index = event.index,
                                 .is_removal = event.type == "member-reap",
                                 .member = member_of(*event.member)});
      apply(picture, picture.changes.back());
    }
    if (const auto& change = event.leadership) {
      (*this)(ClusterLeader{.name = change->leader,
                            .view = change->view ? (*change->view)->number : 0});
    }
  }

  void operator()(const Restarted& restart) const {
    picture.changes.clear();  // their numbers are of the life before
    add_event(picture,
              {.time = now - std::chrono::duration_cast<WallTime::duration>(restart.uptime),
               .member = "",
               .sentence = {"the agent was restarted", terminal::Paint::yellow}});
  }

  void operator()(const Lost& lost) const { picture.why_lost = lost.failure.why; }
};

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
  std::visit(NewsTaker{picture, now}, news);
}

}  // namespace rollcall::cli::monitor
