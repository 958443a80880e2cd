// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <iostream>
#include <memory>
#include <string>
#include <utility>

// CLI::App needs the other two.
#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "system/terminal/checks.hpp"
#include "system/terminal/commands.hpp"

/// CLI11, and the steps that most commands take to set themselves up with it.
namespace rollcall::terminal {

/// Has the command call `run` with its options, which are returned for its flags to fill. They live
/// as long as the command. `prepare` is called first, while words behind "--" can still be taken.
template <class Options, class Run>
Options& on_run(CLI::App& command, Invocation& invocation, Run run,
                std::function<void(Options&)> prepare = {}) {
  const auto options = std::make_shared<Options>();
  command.callback([&invocation, options, run = std::move(run), prepare = std::move(prepare)] {
    if (prepare) prepare(*options);
    invocation.action = [options, run] { return run(*options); };
  });
  return *options;
}

/// Has a command without options print a text.
inline void print_on_run(CLI::App& command, Invocation& invocation,
                         std::function<std::string()> text) {
  command.callback([&invocation, text = std::move(text)] {
    invocation.action = [text] {
      std::cout << text();
      return ExitCode::done;
    };
  });
}

inline CLI::Option* add_duration(CLI::App& command, const std::string& flag, std::string& value,
                                 const std::string& help) {
  return command.add_option(flag, value, help)->check(check_duration)->type_name("DURATION");
}

}  // namespace rollcall::terminal
