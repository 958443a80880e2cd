// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/cli/program.hpp"

#include <string>

#include "lab/cli/commands.hpp"
#include "system/terminal/program.hpp"

namespace rollcall::lab::cli {
namespace {

std::string lab_overview() {
  return R"(rollcall-lab simulates and plans clusters without an agent. 'rollcall' runs it for these commands.

Usage: rollcall-lab COMMAND [FLAG…]

  simulate       run a cluster in virtual time, with faults from a scenario or
                 drawn at random
  plan           predict detection times, load and mistakes of a planned cluster
  help COMMAND   show all flags of a command
  version        show the version of this program

Exit codes: 0 success; 1 refused, or the answer is no; 2 bad usage.
)";
}

void add_lab_commands(CLI::App& program, terminal::Invocation& invocation) {
  add_simulate_commands(program, invocation);
  add_plan_command(program, invocation);
}

}  // namespace

int run_rollcall_lab(int argc, const char* const* argv) {
  return terminal::run_program({.overview = lab_overview, .add_commands = add_lab_commands}, argc,
                               argv);
}

}  // namespace rollcall::lab::cli
