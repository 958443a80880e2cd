// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/documents/problem.hpp"

namespace rollcall::documents {

std::string to_text(const Problem& problem, const std::string& file) {
  std::string text = file;
  if (problem.place.line > 0) {
    text += ":" + std::to_string(problem.place.line) + ":" + std::to_string(problem.place.column);
  }
  return text + ": " + (problem.key.empty() ? "" : problem.key + ": ") + problem.message;
}

}  // namespace rollcall::documents
