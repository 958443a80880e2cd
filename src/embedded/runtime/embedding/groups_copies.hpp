// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/schema/errors.hpp"
#include "embedded/runtime/agreement/agreement_loop.hpp"
#include "embedded/runtime/embedding/member_groups.hpp"
#include "rollcall/groups.hpp"

/// Answers that are copies of a large part of the registry, put together in slices between which
/// the agreement has its turns.
///
/// Limits:  at most copy_slice_max members, groups or changes a slice.
/// Threads: the agreement's; they call back there, once, perhaps at once.
namespace rollcall::runtime {

inline constexpr std::size_t copy_slice_max = 2048;

/// One slice of a copy. It returns true when the copy has answered.
template <class Copy>
auto slice_of(AgreementLoop& loop, const std::shared_ptr<Copy>& copy) {
  return [&loop, copy] {
    if (!loop.is_stopped()) return copy->step(loop);
    copy->done(std::unexpected(closed_error()));
    return true;
  };
}

/// A small copy is made at once.
template <class Copy>
void run_slices(AgreementLoop& loop, const std::shared_ptr<Copy>& copy) {
  const auto slice = slice_of(loop, copy);
  if (!slice()) loop.run_later(slice);
}

GroupSummary summary_of(const registry::Group& group);
/// For Group::stale_for.
std::optional<Duration> age_of_read(const AgreementLoop& loop, Consistency consistency);
/// Why a read that has found nothing must not say so; empty if it may.
std::optional<Error> doubt_about_none(const AgreementLoop& loop, Consistency consistency);
/// A group that a stored or stale copy lacks may only not have come yet.
Error missing_group(const AgreementLoop& loop, const std::string& group, Consistency consistency);

/// The group as it is at the call.
void copy_group(AgreementLoop& loop, const std::string& group, Consistency consistency,
                Groups::Callback<Group> done);
/// The same within the loop's CopyBudget, for a reader that may hold it for long. Its view names
/// only the members that are copied.
void share_copy(AgreementLoop& loop, const std::string& group, Consistency consistency,
                const Groups::Callback<SharedGroup::Ptr>& done, std::size_t members_max = SIZE_MAX);
/// Each group as it is in its slice.
void copy_summaries(AgreementLoop& loop, Groups::Callback<std::vector<GroupSummary>> done);
void copy_views(AgreementLoop& loop, Groups::Callback<std::vector<View>> done);
void copy_changes(AgreementLoop& loop, const std::string& group, std::uint64_t after,
                  Groups::Callback<std::vector<std::shared_ptr<const ViewChange>>> done);

}  // namespace rollcall::runtime
