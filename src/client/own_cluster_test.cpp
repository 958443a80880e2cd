// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/own_cluster.hpp"

#include <gtest/gtest.h>

namespace rollcall::client {
namespace {

using namespace std::chrono_literals;

class OwnClusterTest : public testing::Test {
 protected:
  http::ClientRequest request_to(std::size_t agent) {
    http::ClientRequest request;
    now_ += 1ms;
    latest_ = cluster_.prepare(request, {.host = "db", .listed = {.list = list_, .index = agent}});
    return request;
  }
  static bool accepts(const http::ClientRequest& request, const std::string& cluster) {
    return !request.objection({200, "", "{}", cluster});
  }
  void refuse(std::size_t agent, const std::string& code = "other-cluster",
              const std::string& cluster = "theirs") {
    const auto error = request_to(agent).objection(
        {421, "", R"({"error":{"code":")" + code + R"(","field":"X-Rollcall-Cluster"}})", cluster});
    EXPECT_TRUE(error && error->is_unsent);
    cluster_.on_failure(latest_);
  }
  void offer(std::size_t agent, const std::string& cluster = "copy") {
    refuse(agent, "related-cluster", cluster);
  }
  void fail(std::size_t agent, Duration after = {}) {
    request_to(agent);
    now_ += after;
    cluster_.on_failure(latest_);
  }
  /// Each round takes a second, and ends with the offer.
  void fail_around_offers(int rounds) {
    for (int round = 0; round < rounds; ++round) {
      fail(2);
      now_ += 1s;
      fail(0);
      offer(1);
    }
  }

  Instant now_;
  OwnCluster::Attempt latest_;
  std::shared_ptr<io::ServerList> list_ = std::make_shared<io::ServerList>(3);
  OwnCluster cluster_{list_, [this] { return now_; }};
};

TEST_F(OwnClusterTest, TheFirstOfTwoConcurrentAnswersDecides) {
  const auto first = request_to(0);
  const auto second = request_to(1);

  EXPECT_TRUE(accepts(first, "ours"));
  EXPECT_FALSE(accepts(second, "theirs"));
  EXPECT_EQ(request_to(1).cluster, "ours");
}

TEST_F(OwnClusterTest, DropsAnAnswerWithAnotherIdAndKeepsItsOwnAtAnOlderAgent) {
  ASSERT_TRUE(accepts(request_to(0), "ours"));

  EXPECT_FALSE(accepts(request_to(0), "restored"));
  EXPECT_TRUE(accepts(request_to(1), ""));
  EXPECT_EQ(cluster_.id(), "ours");
}

TEST_F(OwnClusterTest, TakesAnOfferAfterThreeSecondsOfTrying) {
  ASSERT_TRUE(accepts(request_to(0), "ours"));

  offer(1);
  fail_around_offers(2);
  EXPECT_EQ(cluster_.id(), "ours");

  fail_around_offers(1);
  EXPECT_EQ(cluster_.id(), "copy");
}

TEST_F(OwnClusterTest, TakesNoOfferBeforeItHasTriedEveryAgent) {
  ASSERT_TRUE(accepts(request_to(0), "ours"));

  offer(1);
  fail(0, 10s);
  offer(1);
  EXPECT_EQ(cluster_.id(), "ours");

  fail(2, 10s);
  offer(1);
  EXPECT_EQ(cluster_.id(), "copy");
}

TEST_F(OwnClusterTest, AnyAnswerOfItsOwnClusterEndsTheSearch) {
  ASSERT_TRUE(accepts(request_to(0), "ours"));

  fail_around_offers(3);
  EXPECT_FALSE(request_to(2).objection({503, "", "{}", "ours"}));
  fail_around_offers(3);

  EXPECT_EQ(cluster_.id(), "ours");
}

TEST_F(OwnClusterTest, IdleTimeIsNotTrying) {
  ASSERT_TRUE(accepts(request_to(0), "ours"));

  offer(1);
  now_ += 1h;
  fail_around_offers(2);

  EXPECT_EQ(cluster_.id(), "ours");
}

TEST_F(OwnClusterTest, TriesEveryAgentAgainAfterBeingIdle) {
  ASSERT_TRUE(accepts(request_to(0), "ours"));
  offer(1);
  fail(2, 2s);
  fail(0, 2s);

  now_ += 1h;
  offer(1);
  EXPECT_EQ(cluster_.id(), "ours");

  fail_around_offers(1);
  EXPECT_EQ(cluster_.id(), "copy");
}

TEST_F(OwnClusterTest, PrefersTheOfferOfTheEarlierAgent) {
  ASSERT_TRUE(accepts(request_to(0), "ours"));
  offer(1);
  offer(0, "restored");
  fail(2, 4s);

  offer(1);
  offer(0, "restored");

  EXPECT_EQ(cluster_.id(), "restored");
}

TEST_F(OwnClusterTest, CountsNeitherFailuresNorRefusalsBeforeAnAnswer) {
  ASSERT_TRUE(accepts(request_to(0), "ours"));

  refuse(1);
  refuse(2);
  fail(0);
  EXPECT_FALSE(cluster_.is_gone());

  ASSERT_TRUE(accepts(request_to(1), "ours"));
  refuse(0);
  EXPECT_FALSE(cluster_.is_gone());
}

TEST_F(OwnClusterTest, GivesTheFirstAgentItsChanceOnceAllHaveRefused) {
  ASSERT_TRUE(accepts(request_to(0), "ours"));

  refuse(0);
  offer(1);
  refuse(2);
  EXPECT_EQ(request_to(1).cluster, "ours");
  EXPECT_EQ(request_to(0).cluster, "");

  fail(0);
  EXPECT_EQ(request_to(1).cluster, "");
}

}  // namespace
}  // namespace rollcall::client
