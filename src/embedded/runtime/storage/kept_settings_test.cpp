// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/kept_settings.hpp"

#include <gtest/gtest.h>

#include "base/schema/cluster.hpp"

namespace rollcall::runtime {
namespace {

using namespace std::chrono_literals;

/// Nothing in it is as a default is.
gossip::VersionedSettings unusual() {
  return {.settings = {.detector = gossip::DetectorKind::gossip,
                       .suspicion = false,
                       .suspicion_time = 1500ms,
                       .probe_interval = 2s,
                       .probe_timeout = 123456us,
                       .indirect_probes = 7,
                       .gossip_interval = 12345us,
                       .gossip_fanout = 9,
                       .fail_time = 5min,
                       .accrual_threshold = 8.25,
                       .heartbeat_cast = gossip::HeartbeatCast::broadcast,
                       .cleanup_time = 3h,
                       .drop_rate = 0.1,
                       .suspicion_reports = 5},
          .version = {.number = 18'446'744'073'709'551'615U,
                      .origin = {.high = 0x0123456789abcdefU, .low = 0xfedcba9876543210U}},
          .by = "node-7",
          .is_local = true};
}

TEST(KeptSettingsTest, AreReadBackAsTheyWereWritten) {
  for (const gossip::VersionedSettings& settings : {gossip::VersionedSettings{}, unusual()}) {
    const auto again = from_rows(to_rows(settings));

    ASSERT_TRUE(again.has_value()) << again.error();
    EXPECT_EQ(again->settings, settings.settings);
    EXPECT_EQ(again->version, settings.version);
    EXPECT_EQ(again->by, settings.by);
    EXPECT_EQ(again->is_local, settings.is_local);
  }
}

TEST(KeptSettingsTest, HaveTheNamesOfAConfigurationFile) {
  const SettingRows rows = to_rows(unusual());

  for (const schema::Key* const key : schema::cluster_keys()) {
    EXPECT_TRUE(rows.contains(key->name)) << key->name;
  }
  EXPECT_EQ(rows.find("origin")->second, "0123456789abcdeffedcba9876543210");
}

/// The version before an upgrade has no row for a key that it does not know. It keeps the value.
TEST(KeptSettingsTest, HaveTheNumberWhereARowIsMissing) {
  SettingRows rows = to_rows(unusual());
  rows.erase("cleanup-time");

  EXPECT_EQ(from_rows(rows)->settings, unusual().settings);
}

TEST(KeptSettingsTest, HaveTheDefaultWhereNothingWasKept) {
  SettingRows rows = to_rows(unusual());
  rows.erase("cleanup-time");
  rows.erase("numbers");

  EXPECT_EQ(from_rows(rows)->settings.cleanup_time, gossip::ClusterSettings().cleanup_time);
  EXPECT_EQ(from_rows(rows)->settings.drop_rate, unusual().settings.drop_rate);
}

TEST(KeptSettingsTest, KeepTheValuesOfALaterVersion) {
  gossip::VersionedSettings settings = unusual();
  settings.more = {5, 0, 7};
  SettingRows rows = to_rows(settings);
  rows["of-the-future"] = "5";

  EXPECT_EQ(from_rows(rows)->more, settings.more);
  EXPECT_EQ(to_rows(*from_rows(rows)), to_rows(settings));
}

TEST(KeptSettingsTest, AreRefusedWhereARowIsNoValue) {
  for (const auto& [name, value] : to_rows(unusual())) {
    SettingRows rows = to_rows(unusual());
    rows[name] = "no value!";

    const auto read = from_rows(rows);
    ASSERT_FALSE(read.has_value()) << name;
    EXPECT_EQ(read.error(), name + " is 'no value!'");
  }
  SettingRows rows = to_rows(unusual());
  rows["by"] = "";
  EXPECT_EQ(from_rows(rows).error(), "they were never changed");
}

}  // namespace
}  // namespace rollcall::runtime
