// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/output/group_name.hpp"

#include "base/text.hpp"

namespace rollcall::cli {

std::string shown_group(const std::string& name) {
  const bool is_clear = name.find_first_of(" '\\") == std::string::npos;
  return printable(is_clear ? name : shell_word(name));
}

std::string group_argument(const std::string& name) {
  // CLI11 reads "++" as the end of a command.
  const bool needs_flag = name.starts_with('-') || name == "++";
  return (needs_flag ? "--group=" : "") + printable(shell_word(name));
}

}  // namespace rollcall::cli
