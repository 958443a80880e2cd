// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/http/server_list.hpp"

#include <chrono>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace rollcall::io {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;

class ServerListTest : public testing::Test {
 protected:
  /// The first choice of each server, in the order of failover.
  [[nodiscard]] std::vector<std::string> visited() const {
    std::vector<std::string> addresses;
    std::size_t server = 0;
    do {
      const auto candidates = list_.candidates(server);
      addresses.push_back(candidates.empty() ? "unknown" : candidates.front());
      server = list_.next(server);
    } while (server != 0);
    EXPECT_EQ(addresses.size(), list_.distinct_count());
    return addresses;
  }

  ServerList list_{2};
  Instant now_ = Instant() + 1h;
};

TEST_F(ServerListTest, VisitsTheFurtherAddressesOfANameAfterAllEntries) {
  list_.on_resolved(0, {"10.0.7.1", "10.0.7.2", "2001:db8::3"}, now_);

  EXPECT_THAT(visited(), ElementsAre("10.0.7.1", "unknown", "10.0.7.2", "2001:db8::3"));
  EXPECT_EQ(list_.entry_of(3), 0U);
  EXPECT_EQ(list_.distinguishing_address(2), "10.0.7.2");
  EXPECT_EQ(list_.distinguishing_address(1), "");
}

TEST_F(ServerListTest, KeepsEachAddressInItsPlaceWhenDnsRotates) {
  list_.on_resolved(0, {"10.0.7.1", "10.0.7.2", "10.0.7.3"}, now_);
  list_.on_resolved(0, {"10.0.7.3", "10.0.7.1", "10.0.7.2"}, now_ + 5min);

  EXPECT_THAT(visited(), ElementsAre("10.0.7.1", "unknown", "10.0.7.2", "10.0.7.3"));
}

TEST_F(ServerListTest, CountsBothAddressesOfLocalhostAsOneServer) {
  list_.on_resolved(0, {"::1", "127.0.0.1"}, now_);

  EXPECT_EQ(list_.distinct_count(), 2U);
  EXPECT_THAT(list_.candidates(0), ElementsAre("::1", "127.0.0.1"));
}

TEST_F(ServerListTest, StaysWithTheAddressThatHasAnswered) {
  list_.on_resolved(0, {"2001:db8::1", "10.0.7.1"}, now_);

  list_.on_connected(0, "10.0.7.1");

  EXPECT_THAT(visited(), ElementsAre("10.0.7.1", "unknown", "2001:db8::1"));
  EXPECT_TRUE(list_.may_reuse(0, "10.0.7.1", now_));
  EXPECT_FALSE(list_.may_reuse(2, "10.0.7.1", now_));
}

TEST_F(ServerListTest, DropsAnAddressThatDnsOmitsWhenItFailsOrAfterAMinute) {
  list_.on_resolved(0, {"10.0.7.1", "10.0.7.2", "10.0.7.3"}, now_);
  list_.on_failure(2);

  list_.on_resolved(0, {"10.0.7.1"}, now_ + 1s);
  EXPECT_THAT(visited(), ElementsAre("10.0.7.1", "unknown", "10.0.7.3"));

  list_.on_resolved(0, {"10.0.7.1"}, now_ + 61s);
  EXPECT_THAT(visited(), ElementsAre("10.0.7.1", "unknown"));
}

TEST_F(ServerListTest, StaysBoundedWhileThePodsBehindANameAreReplaced) {
  for (int pod = 0; pod < 1000; ++pod) {
    const std::string address = "2001:db8::" + std::to_string(pod);
    list_.on_failure(0);
    list_.on_resolved(0, {address, address + ":1"}, now_ += 1s);
    ASSERT_EQ(list_.candidates(0).front(), address);
  }

  EXPECT_LE(list_.size(), ServerList::addresses_max + 1);
}

}  // namespace
}  // namespace rollcall::io
