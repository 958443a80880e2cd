// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lab_program.hpp"

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <system_error>

#include <unistd.h>

namespace rollcall::cli {
namespace {

constexpr const char* lab_program = "rollcall-lab";

/// Where this program's own file lies, whatever link it was started by; empty if unknown.
std::filesystem::path own_directory() {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self/exe", error).parent_path();
}

}  // namespace

terminal::Outcome<int> run_in_lab_program(terminal::Line line) {
  std::vector<char*> arguments{const_cast<char*>(lab_program)};
  for (const char* const word : line) arguments.push_back(const_cast<char*>(word));
  arguments.push_back(nullptr);

  const std::filesystem::path directory = own_directory();
  errno = ENOENT;
  if (!directory.empty()) execv((directory / lab_program).c_str(), arguments.data());
  if (errno == ENOENT) execvp(lab_program, arguments.data());
  const int error = errno;

  terminal::Failure failure{.code = terminal::ExitCode::no_program, .what = line.front()};
  if (error == ENOENT) {
    failure.why = "this command needs the program rollcall-lab, which is neither in " +
                  directory.string() + " nor in PATH";
    failure.todo = "install it beside rollcall; its Debian package is rollcall-lab";
  } else {
    failure.why = std::string("rollcall-lab cannot be started: ") + std::strerror(error);
  }
  return std::unexpected(std::move(failure));
}

}  // namespace rollcall::cli
