// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <expected>
#include <map>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "base/wall_time.hpp"
#include "protocol/gossip/facts/fact_list.hpp"
#include "rollcall/error.hpp"
#include "rollcall/user_event.hpp"

namespace rollcall::member {

/// The events that this member's programs send to all members, as facts under
/// gossip::Topic::events, and a record of which events of other members were already delivered.
///
/// Order:   those of one sender come in the order in which it sent them, each once.
/// Errors:  overloaded, when so many were sent recently that the first ones may not have reached
///          all members yet; none is dropped before that.
/// Limits:  events_max and bytes_max of a sender are kept, for at most keep_max.
/// Threads: none.
class UserEvents {
 public:
  static constexpr std::size_t payload_bytes_max = std::size_t{4} << 10U;
  static constexpr std::size_t events_max = 64;
  static constexpr std::size_t bytes_max = std::size_t{32} << 10U;
  /// How long an event has to reach all members.
  static constexpr Duration spread_time = std::chrono::seconds(10);
  static constexpr std::chrono::minutes keep_max{10};
  /// A member that left immediately would take along events that others have not fetched yet.
  static constexpr Duration leave_rest = std::chrono::seconds(1);

  /// The boot counter of this process, and when it started.
  UserEvents(std::uint64_t boot, WallTime start);

  /// Errors: invalid_option, with the field.
  static std::expected<void, Error> check(const UserEvent& event);
  /// Adds one to those that all are told; it has passed check().
  std::expected<void, Error> send(const UserEvent& event, Instant now);
  [[nodiscard]] gossip::FactMap facts() const;
  /// For how long this member should stay for the sake of the last one.
  [[nodiscard]] Duration rest(Instant now) const;

  /// The events of that member that were not delivered yet. Because clocks differ, times only
  /// matter to a member that has just joined, and for senders that it has not heard before.
  std::vector<UserEvent> hear(const std::string& sender, const gossip::FactMap& told, WallTime now,
                              bool has_just_joined);
  /// Forgets senders that the cluster has forgotten.
  template <class IsKnown>
  void forget_unless(IsKnown is_known) {
    std::erase_if(heard_, [&](const auto& one) { return !is_known(one.first); });
  }
  [[nodiscard]] std::size_t senders() const { return heard_.size(); }

 private:
  struct Sent {
    std::string key;
    std::string encoded;
    Instant at{};
  };

  std::string prefix_;  // of this process's keys: greater than those of the one before
  WallTime start_;
  std::uint32_t number_ = 0;
  std::deque<Sent> sent_;
  std::size_t bytes_ = 0;
  std::map<std::string, std::string, std::less<>> heard_;  // the last key of each sender
};

}  // namespace rollcall::member
