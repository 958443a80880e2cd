// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "runtime/storage/write_waiters.hpp"

#include <optional>
#include <vector>

#include <gmock/gmock.h>

#include "runtime/system/errors.hpp"

namespace rollcall::runtime {
namespace {

class WriteWaitersTest : public testing::Test {
 protected:
  /// Nothing stands for success.
  using Answers = std::vector<std::optional<ErrorCode>>;

  void wait() {
    waiters_.wait(
        [this](const WriteWaiters::Result& result) {
          answers_.push_back(result ? std::nullopt : std::optional(result.error().code));
        },
        now_);
  }

  WriteWaiters waiters_;
  Answers answers_;
  Instant now_{};
};

TEST_F(WriteWaitersTest, AnswersAtOnceWhenAllIsStored) {
  wait();

  EXPECT_EQ(answers_, Answers{std::nullopt});
  EXPECT_EQ(waiters_.deadline(), never);
}

TEST_F(WriteWaitersTest, AWriteAnswersThoseBeforeItAndNotThoseAfter) {
  waiters_.begin_write();
  wait();
  const auto second = waiters_.begin_write();
  wait();
  waiters_.begin_write();
  wait();
  EXPECT_EQ(answers_, Answers{});

  waiters_.on_result(second, {});

  EXPECT_EQ(answers_, (Answers{std::nullopt, std::nullopt}));
}

TEST_F(WriteWaitersTest, ARepeatedCommandIsNotAcknowledgedWhileItsWriteFails) {
  const auto write = waiters_.begin_write();
  wait();
  waiters_.on_result(write, std::unexpected(storage_error("no space left")));

  wait();
  EXPECT_EQ(answers_, Answers{ErrorCode::storage});
  waiters_.on_result(write, {});

  EXPECT_EQ(answers_, (Answers{ErrorCode::storage, std::nullopt}));
}

TEST_F(WriteWaitersTest, ADiskThatHangsIsATimeout) {
  const auto write = waiters_.begin_write();
  wait();
  ASSERT_EQ(waiters_.deadline(), now_ + WriteWaiters::wait_max);

  waiters_.on_deadline(waiters_.deadline());
  waiters_.on_result(write, {});

  EXPECT_EQ(answers_, Answers{ErrorCode::timeout});
}

}  // namespace
}  // namespace rollcall::runtime
