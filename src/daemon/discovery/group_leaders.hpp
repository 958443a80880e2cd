// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <map>
#include <mutex>
#include <string>

#include "rollcall/groups.hpp"

namespace rollcall::discovery {

/// Where the leaders of groups are, as this agent knows it; asked for once, and again after the
/// group has changed.
///
/// Limits:  leaders_max groups are remembered. It does not wait for the agent to catch up.
/// Threads: any.
class GroupLeaders {
 public:
  static constexpr std::size_t leaders_max = 4096;

  explicit GroupLeaders(Groups& groups) : groups_(groups) {}

  /// The address that the leader gave; empty if the group has no leader, or it gave none. Where no
  /// group has exactly this name, one that differs only in upper and lower case is meant.
  /// Errors: unknown_member, if there is no such group; otherwise the leader cannot be determined
  ///         now.
  std::expected<std::string, ErrorCode> address(const std::string& group);

 private:
  void on_change(const std::shared_ptr<const ViewChange>& change);
  std::expected<std::string, ErrorCode> address_of(const std::string& group);
  /// What it is really called; empty if there is none.
  std::expected<std::string, ErrorCode> real_name(const std::string& group);

  Groups& groups_;
  std::once_flag subscribed_;
  std::mutex listing_mutex_;
  std::mutex mutex_;
  bool is_listing_ = false;  // and no views were skipped since that began
  std::uint64_t changes_ = 0;
  std::map<std::string, std::string, std::less<>> addresses_;
  std::map<std::string, std::string> names_;  // by their lower case
  bool has_names_ = false;                    // of all groups
  std::size_t names_max_ = 0;
  // Last, so that no callback finds any of the above gone.
  Subscription news_;
};

}  // namespace rollcall::discovery
