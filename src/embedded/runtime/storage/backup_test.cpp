// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/backup.hpp"

#include "embedded/runtime/test_support.hpp"
#include "system/io/process/durable_file.hpp"

namespace rollcall::runtime {
namespace {

class BackupFileTest : public testing::Test {
 protected:
  ScratchDirectory scratch_;
  std::filesystem::path file_ = scratch_.path() / "backup";
  ByteVector encoded_ = backup_now("test", {1, 2}, registry::Registry(agreed_cluster_id("test")));
};

TEST_F(BackupFileTest, IsRefusedWithAnyFlippedBit) {
  ASSERT_TRUE(io::write_durably(file_, encoded_));
  const ByteVector whole = io::read_file(file_, SIZE_MAX).value();
  ASSERT_TRUE(decode_backup(whole));

  for (std::size_t bit = 0; bit < 8 * whole.size(); ++bit) {
    ByteVector damaged = whole;
    damaged[bit / 8] ^= std::byte{1} << (bit % 8);
    EXPECT_FALSE(decode_backup(damaged)) << bit;
  }
}

TEST_F(BackupFileTest, OpensWithoutAChecksumAsOlderReleasesWroteIt) {
  encoded_.resize(encoded_.size() - backup_checksum_bytes);
  ASSERT_TRUE(io::write_durably(file_, encoded_));

  EXPECT_EQ(read_backup(file_).value().head.log, (consensus::LogId{1, 2}));
}

}  // namespace
}  // namespace rollcall::runtime
