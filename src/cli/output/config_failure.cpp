// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/output/config_failure.hpp"

namespace rollcall::cli {

Failure failure_of(const agent::ConfigProblems& problems, const std::string& what) {
  Failure failure{.code = ExitCode::usage, .what = what};
  for (const agent::ConfigProblem& problem : problems) {
    if (failure.why.empty()) {
      failure.why = to_text(problem);
    } else {
      failure.details.push_back("also " + to_text(problem));
    }
  }
  return failure;
}

}  // namespace rollcall::cli
