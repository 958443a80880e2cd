// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/dissemination/gossip.hpp"

#include <variant>

#include <gtest/gtest.h>

#include "base/samples.hpp"

namespace rollcall::gossip {
namespace {

using namespace std::chrono_literals;

TEST(GossipTicks, StopWhileAMemberIsAloneAndResumeForTheFirstOther) {
  Config config;
  config.name = sample::host_name(1);
  config.advertise = Address::v4(10, 0, 0, 1, 7420);
  Context context(config, 1, Instant(1h));
  Effects effects;
  context.effects = &effects;
  context.set_self(context.table.put(
      {.name = config.name, .life = {1, context.prng.life_id()}, .address = config.advertise}));
  Gossip gossip(context);

  gossip.mention(context.self);
  context.now += config.gossip_interval;
  gossip.on_deadline();
  gossip.flush();
  EXPECT_EQ(gossip.next_deadline(), never);

  const Address other = Address::v4(10, 0, 0, 2, 7420);
  context.table.put(
      {.name = sample::host_name(2), .life = {1, context.prng.life_id()}, .address = other});
  gossip.flush();
  context.now += config.gossip_interval;
  gossip.on_deadline();
  ASSERT_EQ(effects.list().size(), 1U);
  EXPECT_EQ(std::get<SendDatagram>(effects.list().front()).to, other);
}

}  // namespace
}  // namespace rollcall::gossip
