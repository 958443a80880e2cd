// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/shard_keeper.hpp"

#include <gtest/gtest.h>

#include "protocol/consensus/coordinator/agreement_world_test.hpp"

namespace rollcall::consensus {
namespace {

class ShardKeeperTest : public testing::Test {
 protected:
  ShardKeeperTest() {
    world_.lead("m00"_host);
    world_.run(1s);
  }
  ~ShardKeeperTest() override { world_.check(); }

  void add_worker(const std::string& id) {
    world_.join("m00"_host, "orders", client(id, 1h), 5s,
                {.shards = 100, .hand_over_time = 30s, .balance_after = 1s});
    world_.run(100ms);
  }
  std::vector<registry::Grant> asked() {
    std::vector<registry::Grant> grants;
    const auto& shards = world_.registry("m00"_host).find("orders")->shards()->shards();
    for (std::uint32_t number = 0; number < shards.size(); ++number) {
      if (shards[number].is_asked) grants.push_back({number, shards[number].token});
    }
    return grants;
  }

  AgreementWorld world_;
};

TEST_F(ShardKeeperTest, PausesBetweenTwoBatchesOfAsks) {
  add_worker("a"_id);
  add_worker("b"_id);
  world_.run(2s);
  ASSERT_EQ(asked().size(), 10U);

  world_.submit("m00"_host, registry::ReleaseShards{"orders", "a"_id, asked()});

  world_.run(ShardKeeper::batch_interval / 2);
  EXPECT_EQ(asked().size(), 0U);
  world_.run(ShardKeeper::batch_interval);
  EXPECT_EQ(asked().size(), 10U);
}

}  // namespace
}  // namespace rollcall::consensus
