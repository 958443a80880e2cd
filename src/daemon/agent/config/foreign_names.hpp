// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/flags.hpp"

/// Flags and keys of the systems in docs/coming-from.md that are more than another name for one of
/// ours. Plain aliases are in the table of settings.
namespace rollcall::agent {

/// What such flags mean beyond the key that they set.
struct ForeignHints {
  /// The value of `-port`, which tells members on one machine apart.
  std::string port;
  /// The hosts file came with `-h`, so its first host is the introducer.
  bool has_ordered_hosts = false;
  /// The whole line, for a shell, if it seems to count on DGM's default ports.
  std::string dgm_line;
};
struct OwnFlags {
  std::vector<std::string> words;
  ForeignHints hints;
};

/// Rewrites flags whose value has another form: `-d 2` is `--start-delay=2s`.
OwnFlags with_own_flags(const std::vector<std::string>& words, const FlagLookup& own);

/// The flags to add to a line that counts on DGM's default ports; none for any other line.
std::vector<std::string> missing_dgm_flags(const std::vector<std::string>& words);

/// The HTTP address that goes with `-port`; empty if the text is no such port.
std::string control_address_of(std::string_view port);

}  // namespace rollcall::agent
