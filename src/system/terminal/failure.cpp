// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/failure.hpp"

#include <iostream>
#include <utility>

#include "system/terminal/text.hpp"

namespace rollcall::terminal {

void Failure::add_problem(const std::string& text) {
  if (why.empty()) {
    why = text;
  } else {
    details.push_back("also " + text);
  }
}

std::unexpected<Failure> bad_usage(std::string what, std::string why, std::string todo) {
  return std::unexpected(
      Failure{ExitCode::usage, std::move(what), std::move(why), std::move(todo)});
}

std::unexpected<Failure> refused(std::string what, std::string why, std::string todo) {
  return std::unexpected(
      Failure{ExitCode::refused, std::move(what), std::move(why), std::move(todo)});
}

void remark(const std::string& what, const std::string& text) {
  std::cerr << "rollcall: " << what << ": " << printable(text) << '\n';
}

std::string to_text(const Failure& failure) {
  std::string text = "rollcall: " + failure.what + ": " + failure.why;
  if (!failure.todo.empty()) text += "; " + failure.todo;
  text = printable(text) + "\n";
  for (const std::string& line : failure.details) text += "    " + printable(line) + "\n";
  return text;
}

}  // namespace rollcall::terminal
