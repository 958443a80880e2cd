// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "base/documents/documents.hpp"

#include <fstream>
#include <string>

#include <gtest/gtest.h>

namespace rollcall::documents {
namespace {

class ReadTextTest : public testing::Test {
 protected:
  ~ReadTextTest() override { std::filesystem::remove(file_); }
  std::filesystem::path file_ =
      std::filesystem::path(testing::TempDir()) /
      ("read-text-" + std::to_string(::testing::UnitTest::GetInstance()->random_seed()) +
       testing::UnitTest::GetInstance()->current_test_info()->name());
};

TEST_F(ReadTextTest, GivesTheWholeFile) {
  std::ofstream(file_) << "four";

  EXPECT_EQ(read_text(file_, 4), "four");
}

TEST_F(ReadTextTest, RefusesOneByteMore) {
  std::ofstream(file_) << "five!";

  EXPECT_EQ(read_text(file_, 4).error(), "is longer than 4 bytes");
}

TEST_F(ReadTextTest, RefusesUtf16OnlyWithoutAMark) {
  const std::string utf16("o\0k\0", 4);

  std::ofstream(file_) << "\xFF\xFE" << utf16;
  EXPECT_EQ(read_text(file_, 6), "ok");

  std::ofstream(file_) << utf16;
  EXPECT_EQ(read_text(file_, 6).error(),
            "has NUL bytes, like UTF-16 without a byte-order mark; save it as UTF-8");
}

TEST_F(ReadTextTest, SaysWhyAFileCannotBeRead) {
  EXPECT_EQ(read_text(file_, 4).error(), "cannot be read: No such file or directory");
  EXPECT_EQ(read_text(testing::TempDir(), 4).error(), "cannot be read: Is a directory");
}

}  // namespace
}  // namespace rollcall::documents
