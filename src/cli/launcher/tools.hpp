// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rollcall::launcher {

/// The file of a program: looked for in PATH, and then where administrators' programs are, which
/// the PATH of a user who became root may lack.
std::optional<std::filesystem::path> find_program(std::string_view name);

/// Runs other people's programs, each with its argument vector and no shell.
///
/// Errors:  half a sentence with the program's own words.
/// Threads: any; the program runs in the network namespace of the thread that calls.
class Tools {
 public:
  /// A descriptor whose lock is held until the programs have exited, even if the caller exits
  /// first. So the next holder of the lock finds none of them running. -1 for none.
  explicit Tools(int lock) : lock_(lock) {}

  /// What the program printed, once it has ended well.
  [[nodiscard]] std::expected<std::string, std::string> run(
      const std::vector<std::string>& command) const;

 private:
  int lock_;
};

}  // namespace rollcall::launcher
