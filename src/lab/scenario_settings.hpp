// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/documents/map_reader.hpp"
#include "base/schema/key.hpp"
#include "lab/scenario.hpp"

/// The tables that both the reader and the writer of scenarios go by.
namespace rollcall::lab {

/// A key of `cluster.detector` that an agent does not know.
struct OwnSetting {
  std::string_view key;
  Duration gossip::Config::* at;
};
std::span<const OwnSetting> own_settings();
/// All of its keys. Those of an agent's configuration have their names there, but `kind`.
std::vector<std::string_view> detector_keys();
/// The key of the table of settings that one of them stands for; null for the simulator's own.
const schema::Key* detector_key(std::string_view key);

/// Reads the value under `name`, if it is there, as an agent's configuration would have it.
void read_setting(const documents::MapReader& map, std::string_view name, const schema::Key& key,
                  schema::Settings& into);

/// What a configuration has of the settings that an agent knows too, and back.
schema::Settings to_settings(const gossip::Config& config);
void take_settings(gossip::Config& config, const schema::Settings& settings);

/// A key of `expect`.
struct Bound {
  std::string_view key;
  std::variant<std::optional<Duration> Expectations::*, std::optional<std::size_t> Expectations::*,
               std::optional<double> Expectations::*>
      at;
};
std::span<const Bound> bounds();

// --- Readers of values, for MapReader::read() ---------------------------------------------------

inline auto duration_between(Duration low, Duration high) {
  return [low, high](std::string_view text) { return documents::read_duration(text, low, high); };
}

inline auto count_between(std::size_t low, std::size_t high) {
  return [low, high](std::string_view text) { return documents::read_count(text, low, high); };
}

/// The words are in the order of the enumeration, and outlive the reader.
template <class Enum>
auto choice_of(std::span<const std::string_view> words) {
  return [words](std::string_view text) -> documents::Read<Enum> {
    const auto index = documents::read_choice(text, words);
    if (!index) return std::unexpected(index.error());
    return static_cast<Enum>(*index);
  };
}

template <class Enum>
std::string word_of(std::span<const std::string_view> words, Enum value) {
  return std::string(words[static_cast<std::size_t>(value)]);
}

inline constexpr std::array<std::string_view, 2> hosts_words = {"real", "numbered"};
inline constexpr std::array<std::string_view, 3> start_words = {"joined", "cold", "formed"};
inline constexpr std::array<std::string_view, 2> profile_words = {"rollcall", "swim"};
inline constexpr std::array<std::string_view, 5> shape_words = {"uniform", "constant", "normal",
                                                                "exponential", "pareto"};
inline constexpr std::array<std::string_view, 4> measure_words = {"detection", "accuracy",
                                                                  "convergence", "traffic"};

}  // namespace rollcall::lab
