// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/own_cluster.hpp"

#include <gtest/gtest.h>

namespace rollcall::client {
namespace {

class OwnClusterTest : public testing::Test {
 protected:
  http::ClientRequest request_to(std::size_t agent) {
    http::ClientRequest request;
    cluster_.prepare(request, {.host = "db", .listed = {.list = list_, .index = agent}});
    return request;
  }
  static bool accepts(const http::ClientRequest& request, const std::string& cluster) {
    return !request.objection({200, "", "{}", cluster});
  }
  void refuse(std::size_t agent) {
    const auto error = request_to(agent).objection(
        {421, "", R"({"error":{"code":"other-cluster","field":"X-Rollcall-Cluster"}})", "theirs"});
    EXPECT_TRUE(error && error->is_unsent);
  }

  std::shared_ptr<io::ServerList> list_ = std::make_shared<io::ServerList>(2);
  OwnCluster cluster_{list_};
};

TEST_F(OwnClusterTest, TheFirstOfTwoConcurrentAnswersDecides) {
  const auto first = request_to(0);
  const auto second = request_to(1);

  EXPECT_TRUE(accepts(first, "ours"));
  EXPECT_FALSE(accepts(second, "theirs"));
  EXPECT_EQ(request_to(1).cluster, "ours");
}

TEST_F(OwnClusterTest, TakesTheIdOfASuccessorAndKeepsItAtAnOlderAgent) {
  ASSERT_TRUE(accepts(request_to(0), "ours"));

  EXPECT_TRUE(accepts(request_to(0), "restored"));
  EXPECT_TRUE(accepts(request_to(1), ""));
  EXPECT_EQ(cluster_.id(), "restored");
}

TEST_F(OwnClusterTest, CountsNeitherFailuresNorRefusalsBeforeAnAnswer) {
  ASSERT_TRUE(accepts(request_to(0), "ours"));

  refuse(1);
  cluster_.on_failure(0, "ours");
  EXPECT_FALSE(cluster_.is_gone());

  ASSERT_TRUE(accepts(request_to(1), "ours"));
  refuse(0);
  EXPECT_FALSE(cluster_.is_gone());
}

TEST_F(OwnClusterTest, GivesTheFirstAgentItsChanceOnceAllHaveRefused) {
  ASSERT_TRUE(accepts(request_to(0), "ours"));

  refuse(0);
  refuse(1);
  EXPECT_EQ(request_to(1).cluster, "ours");
  EXPECT_EQ(request_to(0).cluster, "");

  cluster_.on_failure(0, "");
  EXPECT_EQ(request_to(1).cluster, "");
}

}  // namespace
}  // namespace rollcall::client
