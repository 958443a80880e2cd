// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/group_reader.hpp"

#include "embedded/runtime/embedding/groups_copies.hpp"
#include "embedded/runtime/embedding/groups_impl.hpp"
#include "embedded/runtime/embedding/groups_requests.hpp"
#include "protocol/registry/frozen/marks.hpp"

namespace rollcall::runtime {
namespace {

/// Null for another implementation of Groups.
std::shared_ptr<AgreementLoop> loop_behind(const Groups& groups) {
  const auto* const own = dynamic_cast<const GroupsImpl*>(&groups);
  return own == nullptr ? nullptr : own->shared_loop();
}

template <class From, class To>
Groups::Callback<From> converted(const Groups::Callback<To>& done, To (*convert)(From&&)) {
  return [done, convert](std::expected<From, Error> found) {
    found ? done(convert(std::move(*found))) : done(std::unexpected(std::move(found).error()));
  };
}

GroupSummary summarise_view(View&& view) {
  return {std::move(view.group), view.number, view.members.size(), std::move(view.leader)};
}

GroupSummary summarise_group(Group&& group) {
  GroupSummary summary = summarise_view(std::move(group.view));
  if (!group.members.empty()) summary.leader_address = group.members.front().spec.address;
  return summary;
}

std::vector<GroupSummary> summarise_views(std::vector<View>&& views) {
  std::vector<GroupSummary> list;
  list.reserve(views.size());
  for (View& view : views) list.push_back(summarise_view(std::move(view)));
  return list;
}

GroupTotals count_views(std::vector<View>&& views) {
  GroupTotals totals;
  for (const View& view : views) {
    if (view.group == registry::cluster_group) continue;
    ++totals.groups;
    totals.members += view.members.size();
  }
  return totals;
}

SharedGroup::Ptr share_group(Group&& group) {
  return std::make_shared<const SharedGroup>(std::move(group));
}

void read_shared(AgreementLoop& loop, const std::string& group, Consistency consistency,
                 const Groups::Callback<SharedGroup::Ptr>& done) {
  constexpr std::size_t shared_members_min = 5;
  const registry::Group* const found = loop.registry().find(group);
  if (found == nullptr || found->size() < shared_members_min) {
    return share_copy(loop, group, consistency, done);
  }
  const auto copy = [&loop, group, consistency](const Groups::Callback<SharedGroup::Ptr>& copied) {
    if (consistency != Consistency::stored && !loop.read_gate().is_open()) {
      return copied(std::unexpected(closed_gate_error(loop)));
    }
    share_copy(loop, group, consistency, copied);
  };
  // The age of a stale copy differs for each reader, who would then share nothing.
  using Tenths = std::chrono::duration<std::int64_t, std::deci>;
  std::optional<Duration> age = age_of_read(loop, consistency);
  if (age) age = std::chrono::ceil<Tenths>(*age);
  const SharedCopies::Version version{found->number(), loop.registry().cluster().number(), age,
                                      found->drained_count()};
  loop.copies().read({group, consistency}, version, io::current_instant(), copy, done);
}

}  // namespace

void GroupReader::summary(const std::string& group,
                          const Groups::Callback<GroupSummary>& done) const {
  const auto loop = loop_behind(groups_);
  if (!loop) return groups_.get(group, consistency_, timeout_, converted(done, summarise_group));
  const auto look = [group, consistency = consistency_](AgreementLoop& here, const auto& answer) {
    const registry::Group* const found = here.registry().find(group);
    if (found == nullptr) return answer(std::unexpected(missing_group(here, group, consistency)));
    answer(summary_of(*found));
  };
  run_read(loop, {consistency_, timeout_, subject_of(group)}, done, look);
}

void GroupReader::summaries(const Groups::Callback<std::vector<GroupSummary>>& done) const {
  const auto loop = loop_behind(groups_);
  if (!loop) return groups_.list(consistency_, timeout_, converted(done, summarise_views));
  run_read(loop, {consistency_, timeout_}, done, copy_summaries);
}

void GroupReader::totals(const Groups::Callback<GroupTotals>& done) const {
  const auto loop = loop_behind(groups_);
  if (!loop) return groups_.list(consistency_, timeout_, converted(done, count_views));
  const auto count = [](AgreementLoop& here, const auto& answer) {
    const registry::Usage used = here.registry().usage();
    GroupTotals totals{used.groups - 1, used.members - used.cluster_members};
    for (const std::string_view name : registry::frozen::groups_of_marks) {
      const registry::Group* const marks = here.registry().find(name);
      if (marks == nullptr || !is_hidden_group(here.registry(), name)) continue;
      totals = {totals.groups - 1, totals.members - marks->size()};
    }
    answer(totals);
  };
  run_read(loop, {consistency_, timeout_, cluster_subject}, done, count);
}

void GroupReader::whole(const std::string& group,
                        const Groups::Callback<SharedGroup::Ptr>& done) const {
  const auto loop = loop_behind(groups_);
  if (!loop) return groups_.get(group, consistency_, timeout_, converted(done, share_group));
  const auto look = [group, consistency = consistency_](AgreementLoop& here, const auto& answer) {
    read_shared(here, group, consistency, answer);
  };
  run_read(loop, {consistency_, timeout_, subject_of(group)}, done, look);
}

void GroupReader::first(const std::string& group, std::size_t members_max,
                        const Groups::Callback<SharedGroup::Ptr>& done) const {
  const auto loop = loop_behind(groups_);
  if (!loop || members_max == SIZE_MAX) return whole(group, done);
  const auto look = [group, members_max, consistency = consistency_](AgreementLoop& here,
                                                                     const auto& answer) {
    share_copy(here, group, consistency, answer, members_max);
  };
  run_read(loop, {consistency_, timeout_, subject_of(group)}, done, look);
}

member::LostLeases lost_leases(const Groups& groups) {
  const auto loop = loop_behind(groups);
  return loop ? loop->board().lost_leases() : member::LostLeases();
}

Subscription on_group_notes(Groups& groups,
                            std::function<void(const member::GroupNote&)> callback) {
  const auto loop = loop_behind(groups);
  return loop ? loop->board().notes.subscribe(std::move(callback)) : Subscription();
}

}  // namespace rollcall::runtime
