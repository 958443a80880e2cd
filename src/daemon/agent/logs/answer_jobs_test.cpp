// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/logs/answer_jobs.hpp"

#include <atomic>
#include <future>

#include <gtest/gtest.h>

namespace rollcall::agent {
namespace {

/// The next part, behind "last " if it is that; or why there is none.
std::string next_of(AnswerSource& source) {
  std::promise<std::string> text;
  source.next([&text](const std::expected<AnswerPart, std::string>& part) {
    text.set_value(part ? (part->is_last ? "last " : "") + part->text : "no: " + part.error());
  });
  return text.get_future().get();
}

TEST(AnswerJobsTest, GiveTheirPartsInOrder) {
  AnswerJobs jobs;
  const auto answer = jobs.start([](PartSink& sink) {
    for (int i = 0; i < 100; ++i) sink.put(std::to_string(i));
    return std::expected<std::string, std::string>("done");
  });
  for (int i = 0; i < 100; ++i) ASSERT_EQ(next_of(*answer), std::to_string(i));
  EXPECT_EQ(next_of(*answer), "last done");
}

TEST(AnswerJobsTest, FailWithoutTheAgent) {
  AnswerJobs jobs;
  const auto answer = jobs.start([](PartSink&) -> std::expected<std::string, std::string> {
    throw std::runtime_error("the disk is on fire");
  });
  EXPECT_EQ(next_of(*answer), "no: it failed: the disk is on fire");
}

TEST(AnswerJobsTest, StayAFewPartsAheadAndEndWithTheirReader) {
  AnswerJobs jobs;
  std::atomic<std::size_t> parts = 0;
  std::promise<void> ended;
  auto answer = jobs.start([&](PartSink& sink) {
    while (sink.put("x")) ++parts;
    ended.set_value();
    return std::expected<std::string, std::string>("");
  });
  EXPECT_EQ(next_of(*answer), "x");
  while (parts < AnswerJobs::parts_max) std::this_thread::yield();
  EXPECT_LE(parts, AnswerJobs::parts_max + 1);

  answer.reset();
  ended.get_future().get();
}

TEST(AnswerJobsTest, AreLimitedAndEndWithTheAgent) {
  AnswerJobs jobs;
  const auto ended = std::make_shared<std::atomic<std::size_t>>(0);
  const auto wait = [ended](PartSink& sink) -> std::expected<std::string, std::string> {
    while (sink.put("x")) continue;
    ++*ended;
    return std::unexpected("ended");
  };
  std::vector<std::unique_ptr<AnswerSource>> answers;
  answers.reserve(AnswerJobs::jobs_max);
  for (std::size_t i = 0; i < AnswerJobs::jobs_max; ++i) answers.push_back(jobs.start(wait));
  const auto refused = jobs.start(wait);
  EXPECT_EQ(next_of(*refused), "no: it is busy with 4 other searches; try again later");

  jobs.stop();
  while (*ended < AnswerJobs::jobs_max) std::this_thread::yield();
}

}  // namespace
}  // namespace rollcall::agent
