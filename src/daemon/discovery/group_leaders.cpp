// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/discovery/group_leaders.hpp"

#include <algorithm>
#include <future>
#include <memory>
#include <utility>

#include "base/letters.hpp"
#include "embedded/runtime/embedding/cut_off.hpp"
#include "embedded/runtime/embedding/group_reader.hpp"

namespace rollcall::discovery {
namespace {

/// Makes a local read, and waits for it.
template <class Value, class Read>
std::expected<Value, Error> read_now(Groups& groups, Read read) {
  const auto answer = std::make_shared<std::promise<std::expected<Value, Error>>>();
  auto result = answer->get_future();
  read(runtime::GroupReader(groups, Consistency::local, Groups::Timeout::zero()),
       [answer](std::expected<Value, Error> value) { answer->set_value(std::move(value)); });
  return result.get();
}

}  // namespace

void GroupLeaders::on_change(const std::shared_ptr<const ViewChange>& change) {
  const std::scoped_lock lock(mutex_);
  ++changes_;
  if (change) {
    const std::string& group = change->view.group;
    addresses_.erase(group);
    if (has_names_ || is_listing_) names_.emplace(lower_case(group), group);
    // Also groups that ended long ago: the next query reads the list again.
    if (names_.size() > names_max_) has_names_ = false;
  } else {
    addresses_.clear();
    has_names_ = is_listing_ = false;
  }
}

std::expected<std::string, ErrorCode> GroupLeaders::address(const std::string& group) {
  // A subscriber makes the agent take each write at once, so only an agent that is asked has one.
  std::call_once(subscribed_, [this] {
    news_ = groups_.on_change([this](const auto& change) { on_change(change); });
  });
  auto found = address_of(group);
  // A stale copy calls no group unknown, but may have this one in another case.
  if (!found && (found.error() == ErrorCode::unknown_member || runtime::is_stale(groups_))) {
    const auto name = real_name(group);
    if (!name) return std::unexpected(name.error());
    if (!name->empty() && *name != group) found = address_of(*name);
  }
  if (found && found->empty() && runtime::is_stale(groups_)) {
    return std::unexpected(ErrorCode::no_quorum);
  }
  return found;
}

std::expected<std::string, ErrorCode> GroupLeaders::real_name(const std::string& group) {
  const std::string lower = lower_case(group);
  const auto known = [&] {
    const auto found = names_.find(lower);
    return found == names_.end() ? std::string() : found->second;
  };
  // The agreement waits for mutex_, so the long work is done without it.
  const std::scoped_lock one_at_a_time(listing_mutex_);
  std::map<std::string, std::string> names;
  {
    const std::scoped_lock lock(mutex_);
    if (has_names_) return known();
    names.swap(names_);
    is_listing_ = true;
  }
  const auto groups = read_now<std::vector<runtime::GroupSummary>>(
      groups_, [](const auto& reader, const auto& done) { reader.summaries(done); });
  names.clear();
  if (groups) {
    for (const auto& one : *groups) names.emplace(lower_case(one.name), one.name);
  }
  const std::scoped_lock lock(mutex_);
  has_names_ = std::exchange(is_listing_, false) && groups;
  if (!groups) return std::unexpected(groups.error().code);
  names.merge(names_);  // those that have changed meanwhile
  names_.swap(names);
  names_max_ = (2 * names_.size()) + leaders_max;
  return known();
}

std::expected<std::string, ErrorCode> GroupLeaders::address_of(const std::string& group) {
  std::uint64_t changes = 0;
  {
    const std::scoped_lock lock(mutex_);
    if (const auto known = addresses_.find(group); known != addresses_.end()) return known->second;
    changes = changes_;
  }
  const auto found = read_now<runtime::GroupSummary>(
      groups_, [&group](const auto& reader, const auto& done) { reader.summary(group, done); });
  if (!found) return std::unexpected(found.error().code);
  std::string address = found->leader_address;
  const std::scoped_lock lock(mutex_);
  // What has changed meanwhile may be what was just read.
  if (changes == changes_ && addresses_.size() < leaders_max) addresses_.emplace(group, address);
  return address;
}

}  // namespace rollcall::discovery
