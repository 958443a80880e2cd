// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/launcher/captured.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <optional>
#include <string_view>

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include "cli/launcher/system.hpp"
#include "cli/launcher/tools.hpp"
#include "system/os/spawn.hpp"

namespace rollcall::launcher {
namespace {

constexpr off_t complaint_bytes_max = 4096;

std::string read_all(int from, std::size_t kept_max, bool* is_cut = nullptr) {
  std::string text;
  std::array<char, 16'384> buffer{};
  while (true) {
    const ssize_t count = ::read(from, buffer.data(), buffer.size());
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return text;
    const auto length = static_cast<std::size_t>(count);
    if (is_cut != nullptr && length > kept_max - text.size()) *is_cut = true;
    text.append(buffer.data(), std::min(length, kept_max - text.size()));
  }
}

}  // namespace

int memory_file(const std::string& text) {
  const int file = ::memfd_create("text", MFD_CLOEXEC);
  if (file < 0) return file;
  std::string_view left = text;
  while (!left.empty()) {
    const ssize_t count = ::write(file, left.data(), left.size());
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) {
      ::close(file);
      return -1;
    }
    left.remove_prefix(static_cast<std::size_t>(count));
  }
  ::lseek(file, 0, SEEK_SET);
  return file;
}

std::expected<Captured, std::string> capture(const CapturePlan& plan) {
  const auto program = find_program(plan.command.front());
  if (!program) return std::unexpected("cannot find the program '" + plan.command.front() + "'");
  // Complaints go to a file, so that only one thing has to be read while the program runs.
  const Descriptor complaints(memory_file({}));
  std::array<int, 2> ends{};
  if (!complaints.is_open() || ::pipe2(ends.data(), O_CLOEXEC) != 0) {
    return std::unexpected("cannot create a pipe: " + error_text(errno));
  }
  const Descriptor read_end(ends[0]);
  Descriptor write_end(ends[1]);

  const auto child =
      os::spawn({.program = *program,
                 .arguments = plan.command,
                 .environment = plan.environment,
                 .input = plan.input < 0 ? os::null_fd : plan.input,
                 .output = write_end.get(),
                 .error = complaints.get(),
                 .passed_fd = plan.kept < 0 ? std::nullopt : std::optional(plan.kept)});
  if (!child) {
    return std::unexpected("cannot run " + program->string() + ": " + error_text(child.error()));
  }
  write_end.reset();
  Captured captured;
  captured.out = read_all(read_end.get(), plan.out_max, &captured.is_cut);
  captured.status = os::wait_for_exit(*child);
  const off_t length = ::lseek(complaints.get(), 0, SEEK_END);
  ::lseek(complaints.get(), std::max<off_t>(length - complaint_bytes_max, 0), SEEK_SET);
  captured.complaint = read_all(complaints.get(), complaint_bytes_max);
  return captured;
}

}  // namespace rollcall::launcher
