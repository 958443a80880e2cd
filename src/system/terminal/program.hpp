// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <span>
#include <string>
#include <vector>

#include "system/terminal/commands.hpp"

/// What the programs of the command line have in common. Their commands are all `rollcall …` to the
/// user, so messages and help texts say that in each of them.
namespace rollcall::terminal {

/// The words of a command line, the first of them a command.
using Line = std::span<const char* const>;

/// A command that reads its flags itself.
struct OwnReader {
  std::string command;
  /// Gives the exit code, or why the command did nothing.
  Outcome<int> (*run)(Line line) = nullptr;
};

struct Program {
  /// What `help` prints: every command, grouped by what it is for.
  std::string (*overview)() = nullptr;
  void (*add_commands)(CLI::App& program, Invocation& invocation) = nullptr;
  std::vector<OwnReader> own_readers = {};
};

/// Reads the command line, runs the command, prints what became of it. The exit code is one of
/// ExitCode, except where a command hands on another's.
int run_program(const Program& program, int argc, const char* const* argv);

}  // namespace rollcall::terminal
