// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "terminal/document_failure.hpp"

#include <utility>

namespace rollcall::cli {

Failure failure_of(const documents::Problems& problems, const std::string& file,
                   std::string command) {
  Failure failure{.code = ExitCode::usage, .what = std::move(command)};
  for (const documents::Problem& problem : problems) failure.add_problem(to_text(problem, file));
  return failure;
}

}  // namespace rollcall::cli
