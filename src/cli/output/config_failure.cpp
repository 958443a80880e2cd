// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/output/config_failure.hpp"

#include <optional>
#include <utility>

namespace rollcall::cli {

terminal::Failure failure_of(const agent::ConfigProblems& problems, const std::string& what) {
  terminal::Failure failure{.code = terminal::ExitCode::usage, .what = what};
  for (const agent::ConfigProblem& problem : problems) failure.add_problem(to_text(problem));
  return failure;
}

terminal::Outcome<agent::Config> config_of_flags(const std::vector<std::string>& flags,
                                                 const std::string& what, const std::string& todo) {
  const auto nothing = [](const std::string&) -> std::optional<std::string> { return {}; };
  auto config = agent::load_config(agent::parse_flags(flags), nothing, {});
  if (config) return *std::move(config);
  return terminal::bad_usage(what, to_text(config.error().front()), todo);
}

}  // namespace rollcall::cli
