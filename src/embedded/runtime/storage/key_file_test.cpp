// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/key_file.hpp"

#include <gmock/gmock.h>

#include "embedded/runtime/test_support.hpp"

namespace rollcall::runtime {
namespace {

TEST(KeyFileTest, SaysHowToMakeAKeyOnlyIfThereIsNoFile) {
  const ScratchDirectory scratch;
  std::filesystem::create_symlink("loop.key", scratch.path() / "loop.key");
  const auto refusal = [&scratch](const char* name) {
    const auto text = read_key_file(scratch.path() / name);
    return text ? "read" : text.error().message;
  };

  EXPECT_THAT(refusal("cluster.key"), testing::HasSubstr("`rollcall keygen > FILE` makes one"));
  EXPECT_THAT(refusal("loop.key"), testing::EndsWith("too many levels of symbolic links"));
}

}  // namespace
}  // namespace rollcall::runtime
