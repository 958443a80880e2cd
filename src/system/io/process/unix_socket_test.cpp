// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/unix_socket.hpp"

#include <array>
#include <fstream>
#include <iterator>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>

namespace rollcall::io {
namespace {

TEST(UnixSocketTest, OpensItsPeerWithAndWithoutTheOptionOfNewKernels) {
  std::array<int, 2> ends{};
  ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()), 0);
  const UniqueFd near(ends[0]);
  const UniqueFd far(ends[1]);
  for (const auto open : {open_peer, open_visible_peer}) {
    const UniqueFd peer = open(near.get());
    std::ifstream info("/proc/self/fdinfo/" + std::to_string(peer.get()));
    EXPECT_THAT(std::string(std::istreambuf_iterator<char>(info), {}),
                testing::HasSubstr("\nPid:\t" + std::to_string(::getpid()) + "\n"));
    EXPECT_FALSE(open(-1).is_open());
  }
}

}  // namespace
}  // namespace rollcall::io
