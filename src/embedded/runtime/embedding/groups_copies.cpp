// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/groups_copies.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/errors.hpp"
#include "embedded/lease_server/refusal_texts.hpp"
#include "embedded/runtime/agreement/groups_conversion.hpp"
#include "embedded/runtime/embedding/groups_impl.hpp"
#include "embedded/runtime/embedding/groups_requests.hpp"
#include "protocol/member/log/stale_guard.hpp"

namespace rollcall::runtime {
namespace {

Error gone_error(const std::string& group) {
  return {ErrorCode::gone,
          "so old changes of the group '" + group +
              "' are no longer kept; read the group's current state, and continue from its view",
          {}};
}

std::unexpected<Error> refuse_copy(AgreementLoop& loop) {
  return overload_error(loop, "readers hold " + std::to_string(CopyBudget::bytes_max >> 20U) +
                                  " MiB of groups and changes that they have not taken yet");
}

std::size_t copied_bytes(const registry::ViewDelta& delta) {
  std::size_t bytes = CopyBudget::bytes_of_item(delta.left.size() * sizeof(registry::Departure));
  for (const auto* const members : {&delta.joined, &delta.updated}) {
    for (const registry::Member& one : *members) {
      bytes += sizeof(GroupMember) + one.spec.content_bytes();
    }
  }
  return bytes;
}

// --- One group -------------------------------------------------------------------------------

/// Holds the members' records, so that the group may change while they are decoded.
struct GroupCopy {
  Groups::Callback<Group> done;
  Group result;
  std::vector<registry::Member> members;

  /// The thread reads a frame or less from each stream between two slices. With slices that take
  /// several milliseconds, a follower would fall behind its leader.
  static constexpr std::size_t slice_max = 128;

  /// True: it has answered.
  bool step(AgreementLoop& loop) {
    const std::size_t end = std::min(members.size(), result.members.size() + slice_max);
    const registry::Group* const group = loop.registry().find(result.view.group);
    for (std::size_t i = result.members.size(); i < end; ++i) {
      const registry::Member kept = std::move(members[i]);
      GroupMember& shown =
          result.members.emplace_back(to_public(kept, result.view.group, loop.registry()));
      result.view.members.push_back(shown.spec.id);
      const registry::Member* const member =
          group == nullptr ? nullptr : group->find(shown.spec.id);
      if (member == nullptr || member->since != shown.since) continue;
      shown.held_since = group->held_since(*member);
      shown.is_draining = group->is_draining(*member);
    }
    if (end < members.size()) return false;
    done(std::move(result));
    return true;
  }
};

/// The only part of a copy that cannot be done in slices, so it decodes nothing.
std::vector<registry::Member> first_members(const registry::Group& group, std::size_t count_max) {
  std::vector<registry::Member> members;
  members.reserve(std::min(group.size(), count_max));
  for (const auto& [standing, member] : group.members()) {
    if (members.size() == count_max) break;
    members.push_back(member);
  }
  return members;
}

/// An empty group would say that nobody holds the lock. A stored read only shows the copy.
std::optional<Error> doubt_about_members(const AgreementLoop& loop, const registry::Group& group,
                                         Consistency consistency) {
  if (!group.is_empty() || consistency == Consistency::stored) return std::nullopt;
  return doubt_about_none(loop, consistency);
}

void start_copy(AgreementLoop& loop, const registry::Group& group, Consistency consistency,
                std::vector<registry::Member> members, Groups::Callback<Group> done) {
  Group result{.view = to_public(group.view(std::min<std::size_t>(members.size(), 1))),
               .stale_for = age_of_read(loop, consistency),
               .limit = group.terms().limit,
               .shards = group.terms().shards};
  result.view.members.clear();
  result.view.members.reserve(members.size());
  result.members.reserve(members.size());
  run_slices(loop, std::make_shared<GroupCopy>(
                       GroupCopy{std::move(done), std::move(result), std::move(members)}));
}

// --- All groups ------------------------------------------------------------------------------

struct ViewsCopy {
  Groups::Callback<std::vector<View>> done;
  std::vector<View> views = {};

  bool step(AgreementLoop& loop) {
    const auto& groups = loop.registry().groups();
    auto at = views.empty() ? groups.begin() : groups.upper_bound(views.back().group);
    for (std::size_t copied = 0; copied < copy_slice_max && at != groups.end(); ++at) {
      if (is_hidden_group(loop.registry(), at->first)) continue;
      views.push_back(to_public(at->second.view()));
      copied += 1 + at->second.size();
    }
    if (at != groups.end()) return false;
    done(std::move(views));
    return true;
  }
};

struct SummariesCopy {
  Groups::Callback<std::vector<GroupSummary>> done;
  std::vector<GroupSummary> list = {};

  bool step(AgreementLoop& loop) {
    const auto& groups = loop.registry().groups();
    auto at = list.empty() ? groups.begin() : groups.upper_bound(list.back().name);
    for (std::size_t copied = 0; copied < copy_slice_max && at != groups.end(); ++at, ++copied) {
      if (!is_hidden_group(loop.registry(), at->first)) list.push_back(summary_of(at->second));
    }
    if (at != groups.end()) return false;
    done(std::move(list));
    return true;
  }
};

// --- Changes ---------------------------------------------------------------------------------

struct ChangesCopy {
  using Changes = std::vector<std::shared_ptr<const ViewChange>>;

  std::string name;
  std::uint64_t after = 0;
  Groups::Callback<Changes> done;
  Changes changes = {};
  std::vector<CopyBudget::Share> shares = {};
  std::size_t all_bytes = 0;
  Instant asked_at = io::current_instant();

  /// A change is checked as it is decoded, which costs more than to copy a member.
  static constexpr std::size_t slice_max = 256;
  static constexpr Duration wait_max = std::chrono::seconds(3);
  /// To tell the members, the changes are decoded again in one slice.
  static constexpr std::size_t told_bytes_max = std::size_t{8} << 20U;

  bool step(AgreementLoop& loop) {
    if (loop.read_gate().is_open() &&
        (!changes.empty() || io::current_instant() - asked_at < wait_max)) {
      return copy_slice(loop);
    }
    done(loop.read_gate().is_open() ? too_many_replays(loop)
                                    : std::unexpected(closed_gate_error(loop)));
    return true;
  }

  bool copy_slice(AgreementLoop& loop) {
    const registry::Registry& registry = loop.registry();
    const auto deltas = registry.deltas_since(name, after, slice_max + 1, loop.recalled());
    if (!deltas) {
      done(std::unexpected(error_of(deltas.error())));
      return true;
    }
    const std::size_t count = std::min(deltas->size(), slice_max);
    const std::size_t size = registry.find(name)->size();
    const std::size_t told = size > ViewChange::members_told_max ? 0 : count * size;
    std::size_t bytes = 0;
    for (const registry::ViewDelta& delta : *deltas) bytes += copied_bytes(delta);
    all_bytes += bytes;
    if (changes.size() * size < GroupsImpl::view_members_max) {
      bytes += 2 * told * sizeof(std::string);
    }
    if (!shares.emplace_back(loop.copy_budget().take(bytes))) {
      done(refuse_copy(loop));
      return true;
    }
    for (std::size_t i = 0; i < count; ++i) changes.push_back(change_of((*deltas)[i], registry));
    if (count < deltas->size()) {
      after = changes.back()->view.number;
      return false;
    }
    tell_members(registry, loop.recalled());
    if (!changes.empty()) tie_shares_to(changes.front());
    done(std::move(changes));
    return true;
  }

 private:
  void tie_shares_to(Changes::value_type& change) {
    const auto both = std::make_shared<std::pair<Changes::value_type, decltype(shares)>>(
        change, std::move(shares));
    change = {both, change.get()};
  }

  /// The latest changes say who the members are, as those of on_change() do.
  void tell_members(const registry::Registry& registry, std::span<const registry::History> older) {
    const std::size_t size = std::max<std::size_t>(registry.find(name)->size(), 1);
    const bool is_large = name != registry::cluster_group && size > ViewChange::members_told_max;
    if (is_large) return;
    const std::size_t told = std::min({changes.size(), GroupsImpl::view_members_max / size,
                                       1 + (changes.size() * told_bytes_max / (all_bytes + 1))});
    auto change = changes.end() - static_cast<std::ptrdiff_t>(told);
    if (told == 0) return;
    for (registry::View& view :
         registry.views_since(name, (*change)->view.number - 1, told, older)) {
      if (change == changes.end() || (*change)->view.number != view.number) return;
      auto whole = std::make_shared<ViewChange>(**change);
      whole->view.members = std::move(view.members);
      *change++ = std::move(whole);
    }
  }
  /// Like those that on_change() tells, but the members are left out.
  static std::shared_ptr<const ViewChange> change_of(const registry::ViewDelta& delta,
                                                     const registry::Registry& registry) {
    return to_public(delta, registry, MembersTold::no);
  }
  [[nodiscard]] Error error_of(registry::WatchError error) const {
    switch (error) {
      case registry::WatchError::no_such_group:
        return lease_server::unknown_group(name);
      case registry::WatchError::too_old:
        break;
      case registry::WatchError::in_future:
        return {ErrorCode::gone,
                "this agent has not reached view " + std::to_string(after) + " of the group '" +
                    name + "'; ask again, or begin with the current view",
                {}};
    }
    return gone_error(name);
  }
};

}  // namespace

GroupSummary summary_of(const registry::Group& group) {
  GroupSummary summary{.name = group.name(), .view = group.number(), .size = group.size()};
  if (const registry::Member* const leader = group.leader()) {
    summary.leader = leader->spec.id();
    summary.leader_address = leader->spec.address();
  }
  return summary;
}

std::optional<Duration> age_of_read(const AgreementLoop& loop, Consistency consistency) {
  return consistency == Consistency::linearizable ? Duration::zero() : loop.stale_for();
}

std::optional<Error> doubt_about_none(const AgreementLoop& loop, Consistency consistency) {
  const auto age = age_of_read(loop, consistency);
  if (!age || !member::is_too_stale_to_stream(age)) return std::nullopt;
  return member::stale_error(to_text(loop.trouble()));
}

Error missing_group(const AgreementLoop& loop, const std::string& group, Consistency consistency) {
  if (loop.read_gate().is_open()) {
    return doubt_about_none(loop, consistency).value_or(lease_server::unknown_group(group));
  }
  Error error = closed_gate_error(loop);
  error.message.insert(0, "the stored copy lacks this group, which may exist: ");
  return error;
}

void copy_group(AgreementLoop& loop, const std::string& group, Consistency consistency,
                Groups::Callback<Group> done) {
  const registry::Group* const found = loop.registry().find(group);
  if (found == nullptr) return done(std::unexpected(missing_group(loop, group, consistency)));
  if (auto doubt = doubt_about_members(loop, *found, consistency)) {
    return done(std::unexpected(*std::move(doubt)));
  }
  start_copy(loop, *found, consistency, first_members(*found, SIZE_MAX), std::move(done));
}

void share_copy(AgreementLoop& loop, const std::string& group, Consistency consistency,
                const Groups::Callback<SharedGroup::Ptr>& done, std::size_t members_max) {
  const registry::Group* const found = loop.registry().find(group);
  if (found == nullptr) return done(std::unexpected(missing_group(loop, group, consistency)));
  if (auto doubt = doubt_about_members(loop, *found, consistency)) {
    return done(std::unexpected(*std::move(doubt)));
  }
  const std::size_t size = found->size();
  if (!loop.copy_budget().allows(std::min(size, members_max) * CopyBudget::bytes_of_item(0))) {
    return done(refuse_copy(loop));
  }
  std::vector<registry::Member> members = first_members(*found, members_max);
  std::size_t bytes = 0;
  for (const registry::Member& member : members) {
    bytes += CopyBudget::bytes_of_item(member.spec.content_bytes());
  }
  const CopyBudget::Share share = loop.copy_budget().take(bytes);
  if (!share) return done(refuse_copy(loop));
  const auto answer = [share, size, done](std::expected<Group, Error> copy) {
    if (!copy) return done(std::unexpected(std::move(copy).error()));
    done(std::make_shared<const SharedGroup>(*std::move(copy), share, size));
  };
  start_copy(loop, *found, consistency, std::move(members), answer);
}

void copy_summaries(AgreementLoop& loop, Groups::Callback<std::vector<GroupSummary>> done) {
  run_slices(loop, std::make_shared<SummariesCopy>(SummariesCopy{.done = std::move(done)}));
}

void copy_views(AgreementLoop& loop, Groups::Callback<std::vector<View>> done) {
  run_slices(loop, std::make_shared<ViewsCopy>(ViewsCopy{.done = std::move(done)}));
}

void copy_changes(AgreementLoop& loop, const std::string& group, std::uint64_t after,
                  Groups::Callback<std::vector<std::shared_ptr<const ViewChange>>> done) {
  loop.run_later(slice_of(loop, std::make_shared<ChangesCopy>(ChangesCopy{
                                    .name = group, .after = after, .done = std::move(done)})));
}

}  // namespace rollcall::runtime
