// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/monitor/event_sentence.hpp"
#include "cli/monitor/news.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli::monitor {

/// node2 comes before node10.
struct NameOrder {
  using is_transparent = void;
  bool operator()(std::string_view left, std::string_view right) const;
};

/// A member, as the agent last told of it.
struct SeenMember {
  std::string name;
  /// Of its life.
  std::string id = {};
  std::string address = {};
  /// A short-lived member that has failed or left is "gone".
  std::string state = {};
  std::string incarnation = {};
  std::string version = {};
  std::optional<WallTime> since = {};
  std::optional<double> rtt_ms = {};
  /// "role=db", by key.
  std::vector<std::string> tags = {};
};

struct SeenEvent {
  std::optional<WallTime> time;
  /// The member that it is about; empty if it is about all or none.
  std::string member;
  Sentence sentence;
};

/// A service of a member.
struct SeenService {
  std::string member;
  std::string name;
  std::string health;
  std::string address;
  std::string note;
};

/// What is known of the cluster, as one agent sees it. Text in it is as it came from the network.
///
/// Limits: keeps the newest events_max events.
struct Picture {
  static constexpr std::size_t events_max = 1000;

  /// The address that the agent is asked at.
  std::string agent = {};
  /// Whether there is anything to show yet.
  bool has_begun = false;
  /// Why the agent does not answer; absent: it does, and what is shown is so now.
  std::optional<std::string> why_lost = {};
  /// When it last answered.
  WallTime answered_at = {};

  std::string cluster = {};
  /// The agent's own member.
  std::string self = {};
  std::string phase = {};
  /// The members to join have another key, or require another identity.
  bool shut_out = false;
  unsigned health = 0;
  /// Why nothing can be agreed on now; empty while all is well.
  std::string trouble = {};
  /// Whether this cluster agrees on anything.
  bool has_agreement = false;
  /// Empty while nobody leads.
  std::string leader = {};
  std::string view = {};
  std::string detector = {};
  std::string suspicion = {};

  std::map<std::string, SeenMember, NameOrder> members = {};
  /// Of suspects: how long each may stay silent before it fails.
  std::map<std::string, std::chrono::milliseconds, std::less<>> time_allowed = {};
  std::vector<SeenService> services = {};
  /// Oldest first.
  std::deque<SeenEvent> events = {};

  /// Changes of members since the last list of them: it may have been made before they happened.
  struct Change {
    std::uint64_t index = 0;
    bool is_removal = false;
    SeenMember member;
  };
  std::vector<Change> changes = {};

  [[nodiscard]] std::size_t count(std::string_view state) const;
  [[nodiscard]] const SeenMember* find(std::string_view name) const;
};

/// Puts what was learned into the picture. `now` is when it came.
void take(Picture& picture, const News& news, WallTime now);

}  // namespace rollcall::cli::monitor
