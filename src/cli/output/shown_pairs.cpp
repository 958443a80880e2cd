// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/output/shown_pairs.hpp"

#include <algorithm>

#include <CLI/App.hpp>

#include "system/terminal/screen_line.hpp"

namespace rollcall::cli {

void ShownPairs::add_flags(CLI::App& command, const std::string& what) {
  auto* const show = command
                         .add_option("--show-" + what, keys,
                                     "Show only these keys of the " + what + " in the table")
                         ->delimiter(',')
                         ->allow_extra_args(false)
                         ->type_name("KEY[,...]");
  command.add_flag("--no-" + what, is_hidden, "Show no " + what + " in the table")->excludes(show);
}

std::string ShownPairs::text(const Tags& pairs) const {
  // --json has longer values whole.
  constexpr std::size_t value_columns_max = 1025;
  std::string text;
  if (is_hidden) return text;
  for (const auto& [key, value] : pairs) {
    if (!keys.empty() && std::ranges::find(keys, key) == keys.end()) continue;
    text.append(text.empty() ? "" : " ").append(key).append("=");
    text += terminal::cut_to(value, value_columns_max);
  }
  return text;
}

}  // namespace rollcall::cli
