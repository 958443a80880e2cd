// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/tether_witness.hpp"

#include <array>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "system/os/pidfd.hpp"

namespace rollcall::runtime {
namespace {

class TetherWitnessTest : public testing::Test {
 protected:
  void join_without_witness(std::uint64_t request) {
    const registry::MemberName holder{"orders/" + std::to_string(request),
                                      "scheduler-7c9d8f6b5d-x2k4p", request};
    EXPECT_FALSE(witness_.watch(holder, {.number = request}));
  }

  void send_descriptors(std::uint64_t request) {
    std::array<int, 2> ends{};
    ASSERT_EQ(::pipe2(ends.data(), O_CLOEXEC), 0);
    const io::UniqueFd writing_end(ends[1]);
    std::vector<io::UniqueFd> descriptors;
    descriptors.emplace_back(ends[0]);
    descriptors.push_back(os::open_pidfd(::getpid()));
    EXPECT_TRUE(
        witness_.add({"offer-" + std::to_string(request), request}, std::move(descriptors)));
  }

  boost::asio::io_context io_;
  TetherWitness witness_{io_, [](const TetherWitness::Holders&) {}};
};

// A client on another host never sends descriptors, however often it renews.
TEST_F(TetherWitnessTest, RemembersOnlyTheLatestUnwatchedLeases) {
  for (std::uint64_t request = 1; request <= TetherWitness::unwatched_max + 1; ++request) {
    join_without_witness(request);
  }
  send_descriptors(1);
  EXPECT_EQ(witness_.lease_count(), 0U);
  send_descriptors(2);
  EXPECT_EQ(witness_.lease_count(), 1U);
}

// In another Raft log, the same id and incarnation may belong to another process.
TEST_F(TetherWitnessTest, WatchesNoLeaseOfAnEarlierLog) {
  join_without_witness(1);
  witness_.forget_all();
  join_without_witness(2);
  send_descriptors(1);
  EXPECT_EQ(witness_.lease_count(), 0U);
  send_descriptors(2);
  EXPECT_EQ(witness_.lease_count(), 1U);
}

}  // namespace
}  // namespace rollcall::runtime
