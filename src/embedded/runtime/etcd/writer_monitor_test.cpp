// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/etcd/writer_monitor.hpp"

#include <chrono>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/sample_names_test.hpp"

namespace rollcall::runtime::etcd {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

/// This member is b, and a writes the log.
class WriterMonitorTest : public testing::Test {
 protected:
  WriterMonitorTest() {
    std::vector<consensus::Peer> peers;
    for (const std::string& name : {"a"_host, "b"_host, "c"_host}) peers.push_back({.name = name});
    monitor_.on_peers(peers);
    monitor_.on_writer("a"_host);
  }

  /// When the writer is deposed, if only these members answer.
  std::vector<Duration> depositions(Duration span, const std::set<std::string>& answering) {
    std::vector<Duration> times;
    for (Duration now = WriterMonitor::tick; now <= span; now += WriterMonitor::tick) {
      const WriterMonitor::Step step = monitor_.on_tick();
      if (step.deposes) times.push_back(now);
      for (const std::string& name : step.pings) {
        if (answering.contains(name)) monitor_.on_answer(name);
      }
    }
    return times;
  }

  WriterMonitor monitor_{"b"_host};
};

TEST_F(WriterMonitorTest, PingsOnlyAWriterThatAnswers) {
  EXPECT_THAT(depositions(5min, {"a"_host}), IsEmpty());

  EXPECT_THAT(monitor_.on_tick().pings, ElementsAre("a"_host));
  EXPECT_FALSE(monitor_.is_overdue());
  EXPECT_EQ(monitor_.handicap(), 0s);
}

TEST_F(WriterMonitorTest, DeposesASilentWriterOnceAMinute) {
  EXPECT_THAT(depositions(2min, {"c"_host}), ElementsAre(3500ms, 63500ms));
}

TEST_F(WriterMonitorTest, DeposesNobodyFromTheSmallerSideOfAPartition) {
  EXPECT_THAT(depositions(5min, {}), IsEmpty());

  EXPECT_TRUE(monitor_.is_overdue());
  EXPECT_EQ(monitor_.handicap(), WriterMonitor::long_handicap);
}

TEST_F(WriterMonitorTest, SparesAWriterThatReturnsAMomentAfterTheOthers) {
  ASSERT_THAT(depositions(1min, {}), IsEmpty());

  EXPECT_THAT(depositions(1s, {"c"_host}), IsEmpty());
  EXPECT_THAT(depositions(1min, {"a"_host, "c"_host}), IsEmpty());
}

TEST_F(WriterMonitorTest, LeavesTheKeyToOthersAfterItsOwnTerm) {
  monitor_.on_writer("b"_host);
  monitor_.on_writer("");

  EXPECT_EQ(monitor_.handicap(), WriterMonitor::long_handicap);
}

TEST_F(WriterMonitorTest, IsOverdueWhileNobodyWrites) {
  monitor_.on_writer("");

  EXPECT_THAT(depositions(4s, {"a"_host, "c"_host}), IsEmpty());
  EXPECT_TRUE(monitor_.is_overdue());
}

}  // namespace
}  // namespace rollcall::runtime::etcd
