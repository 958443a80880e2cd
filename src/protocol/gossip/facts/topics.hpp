// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

/// The topics of facts. To add one, give it a number that no other topic has had, and its rules
/// below. Members that do not know a topic keep its facts and pass them on.
namespace rollcall::gossip {

enum class Topic : std::uint8_t {
  tags = 1,        // those of a member's tags that its record has no room for (facts/tags.hpp)
  keys = 2,        // which keys a member has, and changes of them (member/keys)
  services = 3,    // what a member offers to others (member/services)
  events = 4,      // what its programs have told all others lately (member/events)
  coordinates = 5  // where in the network a member is (member/coordinates)
};

struct TopicRules {
  /// Urgent changes are pushed to a few members immediately, like updates of members. Others are
  /// attached to outgoing datagrams, and reach all members within a few gossip intervals.
  bool is_urgent = false;
  /// The world is told of every change at another member (FactsTold).
  bool is_for_world = false;
  /// Readers see it with the member: a change is a member-update.
  bool is_of_member = false;
};

constexpr TopicRules rules_of(Topic topic) {
  switch (topic) {
    case Topic::tags:
    case Topic::services:
      return {.is_urgent = true, .is_of_member = true};
    case Topic::keys:
    case Topic::events:
      return {.is_urgent = true, .is_for_world = true};
    case Topic::coordinates:
      return {.is_of_member = true};
  }
  return {};
}

/// In the record of a member that leaves for a planned restart: when it will be back at the latest.
inline constexpr std::string_view restart_tag = "rollcall.restart";
/// In a record that has no room for all of its member's tags: the others are under Topic::tags.
inline constexpr std::string_view more_tags_tag = "rollcall.m";

}  // namespace rollcall::gossip
