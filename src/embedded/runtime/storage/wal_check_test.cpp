// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/wal_check.hpp"

#include <cerrno>

#include <sys/syscall.h>
#include <unistd.h>

#include "embedded/runtime/storage/raft_store_test_support.hpp"
#include "embedded/runtime/test_support.hpp"

namespace {
thread_local bool does_fsync_fail = false;
}  // namespace

/// Takes the place of the C library's, for all tests of this program.
extern "C" int fsync(int fd) {
  if (!does_fsync_fail) return static_cast<int>(::syscall(SYS_fsync, fd));
  errno = EIO;
  return -1;
}

namespace rollcall::runtime {
namespace {

/// Judges logs that SQLite has really written.
class WalCheckTest : public testing::Test {
 protected:
  /// The smallest pages keep the logs short.
  static constexpr std::size_t page_bytes = 512;
  static constexpr std::size_t frame_bytes = wal::frame_header_bytes + page_bytes;

  WalCheckTest() {
    run("PRAGMA synchronous = OFF; PRAGMA journal_mode = OFF; PRAGMA page_size = 512; VACUUM;"
        "PRAGMA journal_mode = WAL; PRAGMA cache_size = 10; CREATE TABLE t (value)");
  }
  void run(const std::string& sql) { EXPECT_TRUE(database_.run(sql.c_str())) << sql; }
  void insert(std::size_t bytes) {
    run("INSERT INTO t VALUES (randomblob(" + std::to_string(bytes) + "))");
  }
  [[nodiscard]] std::string log() const { return content_of(scratch_.path() / "db-wal"); }
  /// As the disk has it when the last sync returns.
  [[nodiscard]] std::string log_without_mark() const {
    std::string bytes = log();
    std::size_t at = 0;
    while ((at = bytes.find("rollcall", at)) != std::string::npos) bytes[at] = '-';
    return bytes;
  }
  static wal::Damage damage_after_flip(std::string bytes, std::size_t at) {
    bytes[at] = static_cast<char>(bytes[at] ^ (1 << (at % 8)));
    return wal::find_damage(as_bytes(bytes));
  }

  ScratchDirectory scratch_;
  Database database_ = Database::open(scratch_.path() / "db").value();
};

TEST_F(WalCheckTest, FindsAFlippedBitInAnyByteUpToTheLastCommit) {
  insert(10);
  const std::string whole = log();
  ASSERT_EQ(whole.size(), wal::header_bytes + 3 * frame_bytes + wal::frame_header_bytes);

  EXPECT_EQ(wal::find_damage(as_bytes(whole)), wal::Damage::none);
  for (std::size_t at = 0; at < whole.size() - wal::frame_header_bytes; ++at) {
    ASSERT_EQ(damage_after_flip(whole, at),
              at < wal::header_bytes ? wal::Damage::header : wal::Damage::frame)
        << at;
  }
}

TEST_F(WalCheckTest, FindsDamageBeforeTheLastCommitWithoutTheMark) {
  for (int i = 0; i < 3; ++i) insert(10);
  const std::string whole = log_without_mark();
  const std::size_t in_last_page = whole.size() - page_bytes / 2;

  EXPECT_EQ(damage_after_flip(whole, in_last_page), wal::Damage::none);
  for (std::size_t back = frame_bytes; back < in_last_page; back += frame_bytes) {
    EXPECT_EQ(damage_after_flip(whole, in_last_page - back), wal::Damage::frame) << back;
  }
}

TEST_F(WalCheckTest, TakesNoPowerCutForDamageInAReusedLogWithRollbacks) {
  Prng prng(1);
  for (int commit = 0; commit < 150; ++commit) {
    std::string before = log();
    if (prng.chance(0.2)) {
      run("BEGIN");
      insert(30 * page_bytes);  // more than the cache holds
      run("ROLLBACK");
    }
    const std::string between = log();
    insert(prng.chance(0.6) ? 10 : prng.below(20 * page_bytes));
    const std::string after = log_without_mark();
    before.resize(after.size());
    before.replace(0, wal::header_bytes, after, 0, wal::header_bytes);  // synced first

    for (int cut = 0; cut < 6; ++cut) {
      std::string torn = before;
      for (std::size_t at = 0; at < torn.size(); at += wal::sector_bytes) {
        const bool is_between = at > 0 && at < between.size() && prng.chance(0.1);
        if (prng.chance(0.8)) (is_between ? between : after).copy(&torn[at], wal::sector_bytes, at);
      }
      ASSERT_EQ(wal::find_damage(as_bytes(torn)), wal::Damage::none) << commit;
    }
  }
  EXPECT_LT(log().size(), 120 * frame_bytes) << "checkpoints let SQLite reuse the file";
}

TEST_F(WalCheckTest, DoesNotTrustTheCommitFieldOfATornFrameHeader) {
  constexpr std::size_t after_commit_field = wal::header_bytes + 41 * frame_bytes + 8;
  static_assert(after_commit_field % wal::sector_bytes == 0);
  insert(50 * page_bytes);

  EXPECT_EQ(damage_after_flip(log_without_mark(), after_commit_field - 1), wal::Damage::none);
}

/// A killed process may have left a commit that is not on the disk yet.
TEST_F(WalCheckTest, RefusesALogThatItCannotSync) {
  const auto copy = scratch_.path() / "copy";
  write_file(copy, content_of(database_.path()));
  write_file(scratch_.path() / "copy-wal", log());

  does_fsync_fail = true;
  const auto opened = Database::open(copy);
  does_fsync_fail = false;

  ASSERT_FALSE(opened);
  EXPECT_TRUE(opened.error().message.contains("input/output error")) << opened.error().message;
  EXPECT_TRUE(Database::open(copy));
}

TEST_F(WalCheckTest, RefusesEveryOpeningUntilTheDatabaseIsMovedAway) {
  const auto copy = scratch_.path() / "copy";
  std::string damaged = log();
  ++damaged[page_bytes / 2];
  write_file(copy, content_of(database_.path()));
  write_file(scratch_.path() / "copy-wal", damaged);

  const auto damage = [&copy] {
    const auto opened = Database::open(copy);
    return opened ? "none" : std::string(damage_in(opened.error()));
  };
  const std::string found =
      copy.string() + " is damaged (a confirmed commit in its write-ahead log fails its checksum";
  EXPECT_EQ(damage(), found + ")");

  run_in_sqlite_shell(copy, "PRAGMA integrity_check");
  ASSERT_FALSE(std::filesystem::exists(scratch_.path() / "copy-wal"));
  for (int start = 0; start < 2; ++start) {
    EXPECT_EQ(damage(), found + ", according to copy.damaged)");
  }

  std::filesystem::remove(copy);
  for (int start = 0; start < 2; ++start) EXPECT_EQ(damage(), "none");
}

TEST_F(WalCheckTest, RefusesADatabaseWhoseMarkHadNoRoomForAText) {
  const auto copy = scratch_.path() / "copy";
  write_file(copy, content_of(database_.path()));
  write_file(scratch_.path() / "copy.damaged", "");

  const auto opened = Database::open(copy);

  ASSERT_FALSE(opened);
  EXPECT_EQ(damage_in(opened.error()), copy.string() + " is damaged (according to copy.damaged)");
}

}  // namespace
}  // namespace rollcall::runtime
