// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>

#include "embedded/runtime/embedding/member_groups.hpp"

namespace rollcall::discovery {

/// Where the leaders of groups are, as this agent knows it; asked for once, and again after the
/// group has changed.
///
/// Limits:  leaders_max groups are remembered. It does not wait for the agent to catch up.
/// Threads: any.
class GroupLeaders {
 public:
  static constexpr std::size_t leaders_max = 4096;
  /// A name with more spellings than this is not answered.
  static constexpr std::size_t spellings_max = 16;

  explicit GroupLeaders(runtime::MemberGroups& groups) : groups_(groups) {}

  /// The address that the leader gave; empty if the group has no leader, or it gave none.
  ///
  /// A resolver may change the case of ASCII letters, so any case finds a group. Of several groups
  /// that differ only in case, one is found by its exact name, and only while no other has an
  /// address.
  /// Errors: unknown_member, if there is no such group; otherwise the leader cannot be determined
  ///         now.
  std::expected<std::string, ErrorCode> address(const std::string& group);

 private:
  using Names = std::set<std::string>;

  void on_change(const std::shared_ptr<const ViewChange>& change);
  std::expected<std::string, ErrorCode> address_of(const std::string& group);
  /// The names in any case that groups have or had, and always the one in lower case.
  std::expected<Names, ErrorCode> spellings(const std::string& group);

  runtime::MemberGroups& groups_;
  std::once_flag subscribed_;
  std::mutex listing_mutex_;
  std::mutex mutex_;
  bool is_listing_ = false;  // and no views were skipped since that began
  std::uint64_t changes_ = 0;
  std::map<std::string, std::string, std::less<>> addresses_;
  std::set<std::pair<std::string, std::string>> names_;  // with capitals, after their lower case
  bool has_names_ = false;                               // of all groups
  std::size_t names_max_ = 0;
  // Last, so that no callback finds any of the above gone.
  Subscription news_;
};

}  // namespace rollcall::discovery
