// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/wall_time.hpp"

/// The list of groups that operators see: who holds what, and what is wrong.
namespace rollcall::runtime {

struct GroupQuery {
  enum class Order : std::uint8_t {
    name,
    /// Groups with a problem, those with waiters, those in use and empty ones, each by name.
    problems
  };

  std::string prefix = {};
  /// Keeps the groups with a member that took its lease through this agent.
  std::string agent = {};
  /// A part of the group's name, or of its leader's id.
  std::string search = {};
  Order order = Order::name;
  std::size_t limit = SIZE_MAX;
  /// Called on the agreement's thread. If it is not set, all groups may be read.
  std::function<bool(std::string_view group)> may_read = {};
};

struct GroupRow {
  static constexpr std::size_t ids_max = 8;

  std::string name = {};
  std::uint64_t view = 0;
  std::string leader = {};
  std::uint32_t size = 0;
  std::uint32_t limit = 1;
  std::uint32_t shards = 0;
  std::uint32_t waiters = 0;
  // Of the first member.
  std::string agent = {};
  std::string token_name = {};
  std::optional<WallTime> held_since = {};
  /// Of the first waiter.
  std::optional<WallTime> waiting_since = {};
  /// "condemned", "stuck", "unowned", "draining" or empty.
  std::string_view problem = {};
  // With GroupQuery::agent: the first of its members, and how many of them all are at work.
  std::vector<std::string> ids = {};
  std::uint32_t holds = 0;
};

struct GroupListing {
  std::vector<GroupRow> rows = {};
  /// How many groups match, also beyond the limit.
  std::size_t total = 0;
  /// With GroupQuery::agent: the leases that may be that agent's, because theirs is not known.
  std::size_t unknown_leases = 0;
};

}  // namespace rollcall::runtime
