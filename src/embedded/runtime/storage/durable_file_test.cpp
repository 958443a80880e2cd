// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/io/process/durable_file.hpp"

#include <filesystem>
#include <string_view>

#include <gtest/gtest.h>

#include "embedded/runtime/test_support.hpp"
#include "system/os/durable.hpp"

namespace rollcall::runtime {
namespace {

constexpr std::size_t bytes_max = 100;

std::string text_of(const std::filesystem::path& file) {
  const auto bytes = io::read_file(file, bytes_max);
  return bytes ? std::string(as_text(*bytes)) : bytes.error().message;
}

TEST(DurableFile, TakesThePlaceOfTheFileThatALinkNames) {
  const ScratchDirectory scratch;
  const auto file = scratch.path() / "file";
  const auto link = scratch.path() / "link";
  ASSERT_TRUE(io::write_durably(file, as_bytes("first")));
  std::filesystem::create_symlink(file, link);

  ASSERT_TRUE(io::write_durably(link, as_bytes("second")));

  EXPECT_TRUE(std::filesystem::is_symlink(link));
  EXPECT_EQ(text_of(file), "second");
}

TEST(DurableFile, LeavesAPresentFileAndNoDraftIfToldNotToReplace) {
  const ScratchDirectory scratch;
  const auto file = scratch.path() / "file";
  ASSERT_FALSE(os::write_durably(file, "first", 0600, os::IfPresent::fail));

  EXPECT_EQ(os::write_durably(file, "second", 0600, os::IfPresent::fail), std::errc::file_exists);

  EXPECT_EQ(text_of(file), "first");
  EXPECT_EQ(std::ranges::distance(std::filesystem::directory_iterator(scratch.path())), 1);
}

TEST(DurableFile, IsCopiedWithItsModeIntoNewDirectories) {
  const ScratchDirectory scratch;
  const auto directory = scratch.path() / "a/b/";
  ASSERT_FALSE(os::write_durably(scratch.path() / "file", "text", 0600));

  ASSERT_FALSE(os::create_directories_durably(directory, 0700));
  ASSERT_FALSE(os::copy_durably(scratch.path() / "file", directory / "copy"));

  EXPECT_EQ(text_of(directory / "copy"), "text");
  EXPECT_EQ(status(directory).permissions(), std::filesystem::perms(0700));
  EXPECT_EQ(status(directory / "copy").permissions(), std::filesystem::perms(0600));
}

/// For root, a new file would take the place of the device.
TEST(DurableFile, TakesThePlaceOfNothingElse) {
  const ScratchDirectory scratch;
  for (const std::filesystem::path& wanted : {scratch.path(), std::filesystem::path("/dev/full")}) {
    const auto written = io::write_durably(wanted, as_bytes("text"));

    ASSERT_FALSE(written);
    EXPECT_EQ(written.error().message,
              "cannot write " + wanted.string() + ": it is not a regular file");
  }
}

}  // namespace
}  // namespace rollcall::runtime
