// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/schema/cluster.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <type_traits>

#include "base/check.hpp"
#include "base/schema/values.hpp"

namespace rollcall::schema {
namespace {

constexpr double millionths = 1e6;
constexpr std::uint64_t no_number = std::numeric_limits<std::uint64_t>::max();

std::uint64_t to_number(bool value) {
  return value ? 1 : 0;
}
std::uint64_t to_number(std::size_t value) {
  return value;
}
std::uint64_t to_number(Duration value) {
  return static_cast<std::uint64_t>(value.count());
}
std::uint64_t to_number(double value) {
  constexpr double most = 1e9;                        // anything else is no value of any key
  const bool is_value = value >= 0 && value <= most;  // which what is no number is not
  if (!is_value) return no_number;
  return static_cast<std::uint64_t>(std::llround(value * millionths));
}

std::uint64_t most_of(const SwitchField&) {
  return 1;
}
std::uint64_t most_of(const CountField&) {
  return std::numeric_limits<std::uint32_t>::max();
}
std::uint64_t most_of(const DurationField&) {
  return static_cast<std::uint64_t>(Duration::max().count());
}
std::uint64_t most_of(const NumberField&) {
  return std::uint64_t{1} << 50U;  // exact as a double
}
std::uint64_t most_of(const ChoiceField& field) {
  return field.words.size() - 1;
}

template <class Value>
Value from_number(std::uint64_t number) {
  if constexpr (std::is_same_v<Value, double>) {
    return static_cast<double>(number) / millionths;
  } else if constexpr (std::is_same_v<Value, Duration>) {
    return Duration(static_cast<Duration::rep>(number));
  } else {
    return static_cast<Value>(number);
  }
}

/// The kinds that a setting of the cluster can have.
template <class Field>
constexpr bool has_number = requires(const Field& field) { most_of(field); };

std::uint64_t number_in(const Settings& settings, const Key& key) {
  return std::visit(
      [&settings](const auto& field) -> std::uint64_t {
        if constexpr (has_number<std::remove_cvref_t<decltype(field)>>) {
          return to_number(field.at.get(settings));
        } else {
          return no_number;
        }
      },
      key.field);
}

bool take_number(Settings& settings, const Key& key, std::uint64_t number) {
  return std::visit(
      [&settings, number](const auto& field) {
        using Field = std::remove_cvref_t<decltype(field)>;
        if constexpr (has_number<Field>) {
          if (number > most_of(field)) return false;
          field.at.set(settings, from_number<typename Field::Value>(number));
          return true;
        } else {
          return false;
        }
      },
      key.field);
}

}  // namespace

std::vector<const Key*> cluster_keys() {
  std::vector<const Key*> keys;
  for (const Key& key : all_keys()) {
    if (key.cluster != nullptr) keys.push_back(&key);
  }
  return keys;
}

ClusterSettings cluster_settings(const Options& options) {
  ClusterSettings settings;
  for (const Key* const key : cluster_keys()) key->cluster->read(options, settings);
  return settings;
}

void set_cluster_settings(Options& options, const ClusterSettings& settings) {
  for (const Key* const key : cluster_keys()) key->cluster->write(settings, options);
}

Settings settings_with(const ClusterSettings& settings) {
  Settings all;
  set_cluster_settings(all, settings);
  return all;
}

SettingsChange change_of(const ClusterSettings& settings,
                         const std::set<std::string_view, std::less<>>& keys) {
  SettingsChange change;
  std::size_t count = 0;
  for (const Key* const key : cluster_keys()) {
    if (!keys.contains(key->name)) continue;
    key->cluster->name(settings, change);
    ++count;
  }
  ROLLCALL_CHECK(count == keys.size());
  return change;
}

ClusterSettings apply(const SettingsChange& change, ClusterSettings to) {
  for (const Key* const key : cluster_keys()) key->cluster->apply(change, to);
  return to;
}

std::vector<SettingDifference> differences(const ClusterSettings& from, const ClusterSettings& to) {
  const Settings before = settings_with(from);
  const Settings after = settings_with(to);
  std::vector<SettingDifference> list;
  for (const Key* const key : cluster_keys()) {
    SettingDifference one{.name = std::string(key->name),
                          .from = value_text(before, *key),
                          .to = value_text(after, *key)};
    if (one.from != one.to) list.push_back(std::move(one));
  }
  return list;
}

std::vector<std::uint64_t> numbers_of(const ClusterSettings& settings) {
  const Settings all = settings_with(settings);
  std::vector<std::uint64_t> numbers;
  for (const Key* const key : cluster_keys()) numbers.push_back(number_in(all, *key));
  return numbers;
}

std::optional<ClusterSettings> from_numbers(std::span<const std::uint64_t> numbers) {
  Settings all;
  const std::vector<const Key*> keys = cluster_keys();
  for (std::size_t i = 0; i < std::min(keys.size(), numbers.size()); ++i) {
    if (!take_number(all, *keys[i], numbers[i])) return std::nullopt;
  }
  return cluster_settings(all);
}

std::vector<std::uint64_t> unknown_numbers(std::span<const std::uint64_t> numbers) {
  const auto unknown = numbers.subspan(std::min(cluster_keys().size(), numbers.size()));
  return {unknown.begin(), unknown.end()};
}

std::vector<FieldProblem> problems_of(const ClusterSettings& settings) {
  return problems_of(settings_with(settings));
}

}  // namespace rollcall::schema
