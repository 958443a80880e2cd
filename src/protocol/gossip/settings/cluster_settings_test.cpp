// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/settings/cluster_settings.hpp"

#include <gtest/gtest.h>

#include "protocol/gossip/config.hpp"

namespace rollcall::gossip {
namespace {

std::vector<std::string> refused_fields(const ClusterSettings& settings,
                                        Profile profile = Profile::rollcall) {
  std::vector<std::string> fields;
  for (const ConfigProblem& problem : validate(settings, profile)) fields.push_back(problem.field);
  return fields;
}

TEST(ClusterSettingsTest, AreRefusedWhereTheyContradictOneAnother) {
  ClusterSettings settings;
  EXPECT_EQ(refused_fields(settings), std::vector<std::string>());

  settings.fail_time = 500ms;
  EXPECT_EQ(refused_fields(settings), std::vector<std::string>{"fail-time"});
  settings.gossip_interval = 100ms;
  EXPECT_EQ(refused_fields(settings), std::vector<std::string>());

  settings.probe_timeout = 2s;
  settings.drop_rate = 1.5;
  settings.accrual_threshold = 0.5;
  EXPECT_EQ(refused_fields(settings),
            (std::vector<std::string>{"accrual-threshold", "drop-rate", "probe-timeout"}));
}

TEST(ClusterSettingsTest, HaveNoGossipWithProfileSwim) {
  ClusterSettings settings;
  settings.detector = DetectorKind::gossip;

  EXPECT_EQ(refused_fields(settings, Profile::swim), std::vector<std::string>{"detector"});
  EXPECT_EQ(refused_fields(settings), std::vector<std::string>());
}

TEST(SettingsVersionTest, IsOrderedByNumberThenByOrigin) {
  EXPECT_LT((SettingsVersion{1, {9, 9}}), (SettingsVersion{2, {1, 1}}));
  EXPECT_LT((SettingsVersion{1, {1, 1}}), (SettingsVersion{1, {1, 2}}));
}

}  // namespace
}  // namespace rollcall::gossip
