// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/discovery/group_leaders.hpp"

#include <algorithm>
#include <future>
#include <memory>
#include <utility>

#include "base/letters.hpp"
#include "base/text.hpp"
#include "embedded/runtime/embedding/cut_off.hpp"
#include "embedded/runtime/embedding/member_groups.hpp"

namespace rollcall::discovery {
namespace {

/// Makes a local read, and waits for it.
template <class Value, class Read>
std::expected<Value, Error> read_now(Read read) {
  const auto answer = std::make_shared<std::promise<std::expected<Value, Error>>>();
  auto result = answer->get_future();
  read(runtime::MemberGroups::Reading{.timeout = Groups::Timeout::zero()},
       [answer](std::expected<Value, Error> value) { answer->set_value(std::move(value)); });
  return result.get();
}

void add_if_capitalised(std::set<std::pair<std::string, std::string>>& names,
                        const std::string& name) {
  if (std::string lower = lower_case(name); lower != name) names.emplace(std::move(lower), name);
}

}  // namespace

void GroupLeaders::on_change(const std::shared_ptr<const ViewChange>& change) {
  const std::scoped_lock lock(mutex_);
  ++changes_;
  if (change) {
    const std::string& group = change->view.group;
    addresses_.erase(group);
    if (has_names_ || is_listing_) add_if_capitalised(names_, group);
    // Also groups that ended long ago: the next query reads the list again.
    if (names_.size() > names_max_) has_names_ = false;
  } else {
    addresses_.clear();
    has_names_ = is_listing_ = false;
  }
}

std::expected<std::string, ErrorCode> GroupLeaders::address(const std::string& group) {
  if (!is_valid_group_name(group)) return std::unexpected(ErrorCode::unknown_member);
  // A subscriber makes the agent take each write at once, so only an agent that is asked has one.
  std::call_once(subscribed_, [this] {
    news_ = groups_.on_change([this](const auto& change) { on_change(change); });
  });
  const auto names = spellings(group);
  if (!names) return std::unexpected(names.error());
  if (names->size() > spellings_max) return std::unexpected(ErrorCode::not_allowed);
  std::map<std::string, std::string> addresses;
  ErrorCode absence = ErrorCode::unknown_member;
  for (const std::string& name : *names) {
    if (auto found = address_of(name)) {
      addresses.emplace(name, *std::move(found));
    } else if (found.error() != ErrorCode::unknown_member) {
      // A stale copy calls no group unknown, but may have this one in another case.
      if (!runtime::is_stale(groups_)) return found;
      absence = found.error();
    }
  }
  if (addresses.empty()) return std::unexpected(absence);
  const auto meant = addresses.size() == 1 ? addresses.begin() : addresses.find(group);
  const auto is_rival = [&](const auto& one) { return one.first != group && !one.second.empty(); };
  if (meant == addresses.end() ||
      (addresses.size() > 1 && std::ranges::any_of(addresses, is_rival))) {
    return std::unexpected(ErrorCode::not_allowed);
  }
  if (meant->second.empty() && runtime::is_stale(groups_)) {
    return std::unexpected(ErrorCode::no_quorum);
  }
  return meant->second;
}

std::expected<GroupLeaders::Names, ErrorCode> GroupLeaders::spellings(const std::string& group) {
  const std::string lower = lower_case(group);
  const auto known = [&] {
    Names found{lower};
    for (auto at = names_.lower_bound({lower, ""});
         at != names_.end() && at->first == lower && found.size() <= spellings_max; ++at) {
      found.insert(at->second);
    }
    return found;
  };
  // The agreement waits for mutex_, so the long work is done without it.
  const std::scoped_lock one_at_a_time(listing_mutex_);
  decltype(names_) names;
  {
    const std::scoped_lock lock(mutex_);
    if (has_names_) return known();
    names.swap(names_);
    is_listing_ = true;
  }
  const auto groups = read_now<std::vector<runtime::GroupSummary>>(
      [this](auto reading, const auto& done) { groups_.summaries(reading, done); });
  names.clear();
  if (groups) {
    for (const auto& one : *groups) add_if_capitalised(names, one.name);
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
      [&](auto reading, const auto& done) { groups_.summary(group, reading, done); });
  if (!found) return std::unexpected(found.error().code);
  std::string address = found->leader_address;
  const std::scoped_lock lock(mutex_);
  // What has changed meanwhile may be what was just read.
  if (changes == changes_ && addresses_.size() < leaders_max) addresses_.emplace(group, address);
  return address;
}

}  // namespace rollcall::discovery
