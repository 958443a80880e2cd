// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/tree_commands.hpp"

#include <iostream>
#include <string>

#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/command_tree.hpp"
#include "system/terminal/completions.hpp"
#include "system/terminal/manual.hpp"

namespace rollcall::terminal {
namespace {

std::string completion_for(const std::string& shell, const CLI::App& program) {
  const auto commands = describe(program);
  if (shell == "bash") return bash_completion(commands);
  return shell == "zsh" ? zsh_completion(commands) : fish_completion(commands);
}

}  // namespace

void add_tree_commands(CLI::App& program, Invocation& invocation) {
  auto& completion = add_command(program, "completion", "Print a completion script for a shell");
  auto& shell = on_run<std::string>(completion, invocation, [&program](const std::string& name) {
    std::cout << completion_for(name, program);
    return ExitCode::done;
  });
  completion.add_option("shell", shell, "The shell")
      ->required()
      ->check(one_of({"bash", "zsh", "fish"}))
      ->type_name("bash|zsh|fish");
  completion.footer(
      "To complete commands in the current shell, in bash or zsh, or in fish:\n"
      "  source <(rollcall completion bash)\n"
      "  rollcall completion fish | source");

  auto& manual = add_command(program, "man", "Print the manual page, for man(1)");
  manual.footer("  rollcall man | man -l -");
  print_on_run(manual, invocation, [&program] { return manual_page(describe(program)); });
}

}  // namespace rollcall::terminal
