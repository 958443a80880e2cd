// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "rollcall/groups.hpp"
#include "runtime/agreement/agreement_loop.hpp"
#include "runtime/embedding/group_reader.hpp"

/// Answers that are copies of a large part of the registry, put together in slices between which
/// the agreement has its turns.
///
/// Limits:  copy_slice_max members, groups or changes a slice.
/// Threads: the agreement's; they call back there, once, perhaps at once.
namespace rollcall::runtime {

inline constexpr std::size_t copy_slice_max = 2048;

GroupSummary summary_of(const registry::Group& group);
/// For Group::stale_for.
std::optional<Duration> age_of_read(const AgreementLoop& loop, Consistency consistency);
/// A group that a stored copy lacks may only not have come yet.
Error missing_group(const AgreementLoop& loop, const std::string& group);

/// The group as it is at the call.
void copy_group(AgreementLoop& loop, const std::string& group, Consistency consistency,
                Groups::Callback<Group> done);
/// The same within the loop's CopyBudget, for a reader that may hold it for long.
void share_copy(AgreementLoop& loop, const std::string& group, Consistency consistency,
                const Groups::Callback<SharedGroup::Ptr>& done);
/// Each group as it is in its slice.
void copy_summaries(AgreementLoop& loop, Groups::Callback<std::vector<GroupSummary>> done);
void copy_views(AgreementLoop& loop, Groups::Callback<std::vector<View>> done);
void copy_changes(AgreementLoop& loop, const std::string& group, std::uint64_t after,
                  Groups::Callback<std::vector<std::shared_ptr<const ViewChange>>> done);

}  // namespace rollcall::runtime
