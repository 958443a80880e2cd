// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

namespace rollcall::documents {

/// Where something stands in the file it was read from; 0 when it was made by a program.
struct Place {
  int line = 0;
  int column = 0;
};

/// One thing that is wrong with a file.
struct Problem {
  Place place{};
  /// "faults[2].crash"; empty when it is about no single key.
  std::string key = {};
  /// What was found and what is allowed.
  std::string message = {};
};
using Problems = std::vector<Problem>;

/// "outage.yaml:12:5: faults[2].crash: found …; allowed: …"
std::string to_text(const Problem& problem, const std::string& file);

}  // namespace rollcall::documents
