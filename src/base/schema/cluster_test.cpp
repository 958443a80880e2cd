// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/schema/cluster.hpp"

#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/schema/values.hpp"

namespace rollcall::schema {
namespace {

using namespace std::chrono_literals;

ClusterSettings unusual() {
  return {.detector = Detector::gossip,
          .suspicion = false,
          .suspicion_time = 3s,
          .probe_interval = 2s,
          .probe_timeout = 700ms,
          .indirect_probes = 5,
          .gossip_interval = 300ms,
          .gossip_fanout = 4,
          .fail_time = 5s,
          .accrual_threshold = 8.5,
          .heartbeat_cast = HeartbeatCast::broadcast,
          .cleanup_time = 1h,
          .drop_rate = 0.05,
          .suspicion_reports = 6};
}

TEST(ClusterSettingsTest, AreTheSameAfterTravelling) {
  EXPECT_EQ(from_numbers(numbers_of(unusual())), unusual());
  EXPECT_EQ(from_numbers(numbers_of({})), ClusterSettings());
}

/// PROTOCOL.md numbers them: a running cluster tells them to one another in this order.
TEST(ClusterSettingsTest, AreToldInTheOrderOfTheProtocol) {
  EXPECT_EQ(
      numbers_of(unusual()),
      (std::vector<std::uint64_t>{1, 0, 3'000'000'000, 2'000'000'000, 700'000'000, 5, 300'000'000,
                                  4, 5'000'000'000, 8'500'000, 1, 3'600'000'000'000, 50'000, 6}));
}

TEST(ClusterSettingsTest, AreRefusedWhereANumberIsNoValue) {
  const auto with = [](std::string_view name, std::uint64_t value) {
    const std::vector<const Key*> keys = cluster_keys();
    const auto key = std::ranges::find(keys, name, &Key::name);
    std::vector<std::uint64_t> numbers = numbers_of({});
    numbers[static_cast<std::size_t>(key - keys.begin())] = value;
    return from_numbers(numbers).has_value();
  };

  EXPECT_TRUE(with("detector", 1));
  EXPECT_FALSE(with("detector", 2));
  EXPECT_FALSE(with("suspicion", 2));
  EXPECT_FALSE(with("heartbeat-cast", 255));
  EXPECT_FALSE(with("probe-interval", ~std::uint64_t{0}));
  EXPECT_FALSE(with("gossip-fanout", std::uint64_t{1} << 32U));
  EXPECT_FALSE(with("drop-rate", ~std::uint64_t{0}));
}

TEST(ClusterSettingsTest, AreReadFromEarlierAndLaterVersions) {
  std::vector<std::uint64_t> numbers = numbers_of(unusual());
  ClusterSettings earlier = unusual();
  earlier.suspicion_reports = 0;
  EXPECT_EQ(from_numbers(std::span(numbers).first(numbers.size() - 1)), earlier);
  EXPECT_THAT(unknown_numbers(numbers), testing::IsEmpty());

  numbers.insert(numbers.end(), {7, 8});
  EXPECT_EQ(from_numbers(numbers), unusual());
  EXPECT_THAT(unknown_numbers(numbers), testing::ElementsAre(7, 8));
}

TEST(ClusterSettingsTest, ChangeOnlyWhatIsNamed) {
  SettingsChange change;
  change.detector = Detector::gossip;
  change.suspicion_time = 5s;

  const ClusterSettings changed = apply(change, ClusterSettings());

  const std::vector<SettingDifference> list = differences(ClusterSettings(), changed);
  ASSERT_EQ(list.size(), 2U);
  EXPECT_EQ(list[0].name + " " + list[0].from + " " + list[0].to, "detector pingack gossip");
  EXPECT_EQ(list[1].name + " " + list[1].from + " " + list[1].to, "suspicion-time auto 5s");
}

TEST(ClusterSettingsTest, AreWrittenAsInAConfigurationFile) {
  std::string text;
  const Settings all = settings_with(unusual());
  for (const Key* const key : cluster_keys()) {
    text += std::string(key->name) + "=" + value_text(all, *key) + " ";
  }

  EXPECT_EQ(text,
            "detector=gossip suspicion=disabled suspicion-time=3s probe-interval=2s "
            "probe-timeout=700ms indirect-probes=5 gossip-interval=300ms gossip-fanout=4 "
            "fail-time=5s accrual-threshold=8.5 heartbeat-cast=broadcast cleanup-time=1h "
            "drop-rate=0.05 suspicion-reports=6 ");
}

}  // namespace
}  // namespace rollcall::schema
