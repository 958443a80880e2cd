// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/telemetry/incident_log.hpp"

#include <gtest/gtest.h>

namespace rollcall::agent {
namespace {

using namespace std::chrono_literals;

TEST(IncidentLogTest, SaysHowLateALineIsAndWhatWasLeftOut) {
  const LogLine line = incident_line({.kind = member::Incident::Kind::pause,
                                      .length = 300'400us,
                                      .delay = 40s,
                                      .omitted = 7,
                                      .longest_omitted = 12s});

  EXPECT_EQ(fields_text(line.fields), "length=300ms ago=40s omitted=7 longest_omitted=12s");
  EXPECT_EQ(line.level, LogLevel::warn) << "because of the pause that it stands for";
}

TEST(IncidentLogTest, DoesNotWarnOfWhatIsOrdinary) {
  using enum member::Incident::Kind;
  EXPECT_EQ(incident_line({.kind = pause, .length = 300ms}).level, LogLevel::info);
  EXPECT_EQ(incident_line({.kind = election}).level, LogLevel::info);
  EXPECT_EQ(incident_line({.kind = voters_missing, .is_planned = true}).level, LogLevel::info);
  EXPECT_EQ(incident_line({.kind = voters_missing}).level, LogLevel::warn);
}

}  // namespace
}  // namespace rollcall::agent
