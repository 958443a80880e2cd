// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <vector>

#include "base/schema/key.hpp"
#include "rollcall/error.hpp"
#include "rollcall/options.hpp"
#include "rollcall/settings.hpp"

/// The settings that a cluster has in common and that change while it runs, in their forms.
namespace rollcall::schema {

/// Their keys, in the order in which members tell one another the values.
std::vector<const Key*> cluster_keys();

ClusterSettings cluster_settings(const Options& options);
void set_cluster_settings(Options& options, const ClusterSettings& settings);
/// All settings, those of the cluster as they are and the rest by default: the form that keys
/// read and write.
Settings settings_with(const ClusterSettings& settings);

/// The keys named, and no others, as a change.
SettingsChange change_of(const ClusterSettings& settings,
                         const std::set<std::string_view, std::less<>>& keys);
ClusterSettings apply(const SettingsChange& change, ClusterSettings to);

/// In the order of the keys; names and values are those of a configuration file.
std::vector<SettingDifference> differences(const ClusterSettings& from, const ClusterSettings& to);

/// As members tell them to one another: durations in nanoseconds, numbers with a fraction in
/// millionths, words by their place.
std::vector<std::uint64_t> numbers_of(const ClusterSettings& settings);
/// An earlier version tells fewer numbers: the other keys have their defaults then. Empty if a
/// number is not a value of its key. problems_of() checks the range.
std::optional<ClusterSettings> from_numbers(std::span<const std::uint64_t> numbers);
/// Those of a later version, which has keys that this one does not know.
std::vector<std::uint64_t> unknown_numbers(std::span<const std::uint64_t> numbers);

std::vector<FieldProblem> problems_of(const ClusterSettings& settings);

}  // namespace rollcall::schema
