// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/document_failure.hpp"

#include <ranges>
#include <utility>

namespace rollcall::terminal {

Failure failure_of(const documents::Problems& problems, const std::string& file,
                   std::string command) {
  Failure failure{.code = ExitCode::usage, .what = std::move(command)};
  constexpr std::size_t shown_max = 50;
  for (const documents::Problem& problem : problems | std::views::take(shown_max)) {
    failure.add_problem(to_text(problem, file));
  }
  if (problems.size() > shown_max) {
    failure.details.push_back("and " + std::to_string(problems.size() - shown_max) + " more");
  }
  return failure;
}

}  // namespace rollcall::terminal
