// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "discovery/group_leaders.hpp"

#include <algorithm>
#include <memory>

#include "base/letters.hpp"

namespace rollcall::discovery {
namespace {

std::string leader_address(const Group& group) {
  for (const GroupMember& member : group.members) {
    if (member.spec.id == group.view.leader) return member.spec.address;
  }
  return {};
}

}  // namespace

void GroupLeaders::on_change(const std::shared_ptr<const ViewChange>& change) {
  const std::lock_guard lock(mutex_);
  ++changes_;
  if (change) {
    const std::string& group = change->view.group;
    addresses_.erase(group);
    if (has_names_) names_.emplace(lower_case(group), group);
    // Also groups that ended long ago: the next query reads the list again.
    if (names_.size() > names_max_) has_names_ = false;
  } else {
    addresses_.clear();
    has_names_ = false;
  }
}

std::expected<std::string, ErrorCode> GroupLeaders::address(const std::string& group) {
  // A subscriber makes the agent take each write at once, so only an agent that is asked has one.
  std::call_once(subscribed_, [this] {
    news_ = groups_.on_change([this](const auto& change) { on_change(change); });
  });
  auto exact = address_of(group);
  if (exact || exact.error() != ErrorCode::unknown_member) return exact;
  const auto name = real_name(group);
  if (!name) return std::unexpected(name.error());
  return name->empty() || *name == group ? exact : address_of(*name);
}

std::expected<std::string, ErrorCode> GroupLeaders::real_name(const std::string& group) {
  const std::string lower = lower_case(group);
  const auto known = [&] {
    const auto found = names_.find(lower);
    return found == names_.end() ? std::string() : found->second;
  };
  std::uint64_t changes = 0;
  {
    const std::lock_guard lock(mutex_);
    if (has_names_) return known();
    changes = changes_;
  }
  const auto groups = groups_.list(Consistency::local, Groups::Timeout::zero());
  const std::lock_guard lock(mutex_);
  if (!groups) return std::unexpected(groups.error().code);
  names_.clear();
  for (const View& view : *groups) names_.emplace(lower_case(view.group), view.group);
  names_max_ = names_.size() + leaders_max;
  // A group that has come meanwhile may be missing.
  has_names_ = changes == changes_;
  return known();
}

std::expected<std::string, ErrorCode> GroupLeaders::address_of(const std::string& group) {
  std::uint64_t changes = 0;
  {
    const std::lock_guard lock(mutex_);
    if (const auto known = addresses_.find(group); known != addresses_.end()) return known->second;
    changes = changes_;
  }
  const auto found = groups_.get(group, Consistency::local, Groups::Timeout::zero());
  if (!found) return std::unexpected(found.error().code);
  std::string address = leader_address(*found);
  const std::lock_guard lock(mutex_);
  // What has changed meanwhile may be what was just read.
  if (changes == changes_ && addresses_.size() < leaders_max) addresses_.emplace(group, address);
  return address;
}

}  // namespace rollcall::discovery
