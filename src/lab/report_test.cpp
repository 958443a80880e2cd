// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/report.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "base/charts/markup_test.hpp"

namespace rollcall::lab {

using charts::count_of;
using charts::fault_of;

namespace {

Experiment experiment() {
  return {.id = "e0", .title = "A & B", .question = "Is 1 < 2?", .method = "Counted."};
}

Findings findings() {
  Findings result;
  result.seen = "Seen.";
  result.add({"swim, \"one\"", 128, "time", "s", 12.25, published(12.7, 0.1, "a <paper>")});
  result.add({"rollcall", 1000, "time", "s", 5, at_most(3)});
  result.add({"rollcall", 1000, "bytes", "B", 7, {}});
  result.plots.push_back(
      {.id = "times",
       .title = "Times",
       .caption = "Caption.",
       .x = {"members", Scale::logarithmic},
       .y = {"seconds", Scale::logarithmic},
       .series = {{"swim & co", {{10, 2, 1, 3}, {1000, 4, 3, 9}}},
                  {"rollcall", {{10, 0, 0, 0}, {1000, 1, 1, 1}}},
                  {"model", {{10, 2, 2, 2}, {1000, 3, 3, 3}}, Mark::reference}}});
  result.notes.emplace_back("A note.");
  return result;
}

RunRecord run_record() {
  return {.seed = 7,
          .repetitions = 30,
          .members = {128, 1000},
          .command = "rollcall simulate --experiment e0 --seed 7",
          .program = "rollcall 0.0.0",
          .seconds = 1.5};
}

TEST(ReportTest, IsAWellFormedPageWithEverySeriesAndRow) {
  const std::string page = report_html(experiment(), findings(), run_record());

  EXPECT_EQ(fault_of(page), "");
  for (const char* part : {"swim &amp; co", ">rollcall<", ">model<", "A &amp; B", "1 &lt; 2",
                           "a &lt;paper&gt;", "A note.", "Seen.", "✓ met", "✗ not met",
                           "rollcall simulate --experiment e0 --seed 7", "1 of 2"}) {
    EXPECT_NE(page.find(part), std::string::npos) << part;
  }
}

TEST(ReportTest, NeedsNothingFromElsewhere) {
  const std::string page = report_html(experiment(), findings(), run_record());

  for (const char* part : {"http:", "https:", "src=", "@import", "url(", "<script"}) {
    EXPECT_EQ(page.find(part), std::string::npos) << part;
  }
  EXPECT_NE(page.find("prefers-color-scheme: dark"), std::string::npos);
}

TEST(CsvTest, QuotesWhatMustBeQuoted) {
  EXPECT_EQ(
      rows_csv(experiment(), findings()),
      "experiment,configuration,members,metric,unit,value,anchor,rule,tolerance,source,within\n"
      "e0,\"swim, \"\"one\"\"\",128,time,s,12.25,12.7,about,0.1,a <paper>,yes\n"
      "e0,rollcall,1000,time,s,5,3,at most,,rollcall's goal,no\n"
      "e0,rollcall,1000,bytes,B,7,,,,,\n");
}

TEST(CsvTest, HasALineForEachPoint) {
  EXPECT_EQ(count_of(points_csv(findings()), "\n"), 7U);
}

TEST(ReportTest, IsWrittenAsThreeFiles) {
  const auto directory = std::filesystem::path(testing::TempDir()) / "rollcall-report" / "new";
  std::filesystem::remove_all(directory);

  const auto written = write_report(directory, experiment(), findings(), run_record());

  ASSERT_TRUE(written) << written.error();
  ASSERT_EQ(written->size(), 3U);
  for (const auto& path : *written) EXPECT_GT(std::filesystem::file_size(path), 50U) << path;
  std::filesystem::remove_all(directory.parent_path());
}

TEST(ReportTest, SaysWhereItCouldNotBeWritten) {
  const auto file = std::filesystem::path(testing::TempDir()) / "rollcall-no-directory";
  std::ofstream(file) << "a file";

  const auto written = write_report(file, experiment(), findings(), run_record());

  ASSERT_FALSE(written);
  EXPECT_NE(written.error().find("rollcall-no-directory"), std::string::npos);
  std::filesystem::remove(file);
}

}  // namespace
}  // namespace rollcall::lab
