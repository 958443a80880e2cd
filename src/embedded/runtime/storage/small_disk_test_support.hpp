// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <filesystem>
#include <string>
#include <string_view>

#include <sched.h>
#include <sys/mount.h>

#include "embedded/runtime/test_support.hpp"

/// Disks that a test can fill, or make read-only.
namespace rollcall::runtime {

/// What a child process, which may change what its process can do, has to say: one line.
template <class Body>
std::string told_by_child(Body body) {
  std::array<int, 2> ends{};
  EXPECT_EQ(::pipe(ends.data()), 0);
  const io::UniqueFd reader(ends[0]);
  const io::UniqueFd writer(ends[1]);
  const ChildProcess child([&] {
    const std::string line = body() + "\n";
    static_cast<void>(::write(writer.get(), line.data(), line.size()));
  });
  std::string told;
  pollfd wait{reader.get(), POLLIN, 0};
  char letter = 0;
  while (::poll(&wait, 1, 30'000) == 1 && ::read(reader.get(), &letter, 1) == 1) {
    if (letter == '\n') return told;
    told += letter;
  }
  return told + " (and then nothing more)";
}

inline constexpr std::string_view cannot_mount =
    "this test mounts a small disk, which takes root or a user namespace; here is neither";

/// A small disk of the process's own at the directory.
inline bool mount_disk(const std::filesystem::path& directory, const char* size) {
  std::filesystem::create_directories(directory);
  if (::unshare(CLONE_NEWNS) != 0 && ::unshare(CLONE_NEWUSER | CLONE_NEWNS) != 0) return false;
  return ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
         ::mount("tmpfs", directory.c_str(), "tmpfs", 0, size) == 0;
}

}  // namespace rollcall::runtime
