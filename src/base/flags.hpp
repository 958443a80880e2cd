// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace rollcall {

/// A long flag of a command.
struct KnownFlag {
  /// As the command's parser knows it, without dashes.
  std::string name;
  bool takes_value = false;
};

/// Finds a flag by the name that was typed, without dashes.
using FlagLookup = std::function<std::optional<KnownFlag>(const std::string& name)>;

/// The flag that a word names: "--name", "--name=value", or either with one dash.
std::optional<KnownFlag> flag_in(const std::string& word, const FlagLookup& lookup);

/// Rewrites a command line so that CLI11 reads what its author meant. Known flags get two dashes,
/// and "--token=" becomes "--token" and "", or CLI11 would take the next word for the value. Values
/// and unknown words stay as they are.
///
/// Errors: what an unset shell variable leaves behind. "--log-file $UNSET --key-file=k" would lose
///         the key, and "--open-metrics=$UNSET" would mean true.
std::expected<std::vector<std::string>, std::string> normalize_flags(
    const std::vector<std::string>& words, const FlagLookup& lookup);

}  // namespace rollcall
