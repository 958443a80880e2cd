// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "system/terminal/failure.hpp"

namespace CLI {
class App;
}

/// One function a command family: it adds its commands and flags to the program. When the user
/// chose one, its callback sets what to run; nothing runs before the whole line was understood.
namespace rollcall::terminal {

struct Invocation {
  /// What stood behind "--", for commands that hand it on.
  std::vector<std::string> rest = {};
  bool has_rest = false;
  /// Set by the chosen command.
  std::function<Outcome<ExitCode>()> action = {};

  std::vector<std::string> take_rest() {
    has_rest = false;
    return std::exchange(rest, {});
  }
};

/// Takes one word behind "--" for the text, unless that is there already: it may begin with '-'.
inline void take_text_behind(Invocation& invocation, std::string& text) {
  if (text.empty() && invocation.rest.size() == 1) text = invocation.take_rest().front();
}

/// A new command of the program or of a family, with its one-line summary.
CLI::App& add_command(CLI::App& parent, const std::string& name, const std::string& summary);

}  // namespace rollcall::terminal
