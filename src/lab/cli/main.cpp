// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/cli/program.hpp"

int main(int argc, char** argv) {
  return rollcall::lab::cli::run_rollcall_lab(argc, argv);
}
