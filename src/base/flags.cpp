// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/flags.hpp"

#include <cstddef>

namespace rollcall {
namespace {

std::unexpected<std::string> missing_flag_value(const std::string& flag, const KnownFlag& next) {
  return std::unexpected(flag + " needs a value, but the flag --" + next.name +
                         " follows; if that is the value, write " + flag + "=VALUE");
}

}  // namespace

std::optional<KnownFlag> flag_in(const std::string& word, const FlagLookup& lookup) {
  if (!word.starts_with('-')) return std::nullopt;
  const std::string name = word.substr(0, word.find('=')).substr(word.starts_with("--") ? 2 : 1);
  return name.empty() ? std::nullopt : lookup(name);
}

std::expected<std::vector<std::string>, std::string> normalize_flags(
    const std::vector<std::string>& words, const FlagLookup& lookup) {
  std::vector<std::string> normal;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    const auto flag = flag_in(word, lookup);
    if (!flag) {
      normal.push_back(word);
      continue;
    }
    const std::string name = "--" + flag->name;
    const std::size_t equals = word.find('=');
    if (equals == std::string::npos) {
      const auto next = i + 1 < words.size() ? flag_in(words[i + 1], lookup) : std::nullopt;
      if (flag->takes_value && next) return missing_flag_value(name, *next);
      normal.push_back(name);
    } else if (equals + 1 < word.size()) {
      normal.push_back(name + word.substr(equals));
    } else if (flag->takes_value) {
      normal.insert(normal.end(), {name, ""});
    } else {
      return std::unexpected(name + " has nothing after '='; allowed: true or false");
    }
  }
  return normal;
}

}  // namespace rollcall
