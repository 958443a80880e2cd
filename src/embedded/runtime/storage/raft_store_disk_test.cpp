// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// RaftStore on disks that are full, refuse, or can only be read.
#include <csignal>
#include <fstream>

#include <sys/mount.h>
#include <sys/resource.h>

#include "embedded/runtime/storage/raft_store_test_support.hpp"
#include "embedded/runtime/storage/small_disk_test_support.hpp"
#include "embedded/runtime/test_support.hpp"

namespace rollcall::runtime {
namespace {

class RaftStoreDiskTest : public testing::Test {
 protected:
  [[nodiscard]] std::filesystem::path path() const { return scratch_.path() / "member"; }
  [[nodiscard]] std::filesystem::path file() const { return path() / RaftStore::file_name; }
  /// The message of the error that opening ends in.
  [[nodiscard]] std::string refusal() const {
    const auto store = RaftStore::open(path(), raft_owner);
    return store ? "opened" : store.error().message;
  }

  ScratchDirectory scratch_;
};

/// Writes until the disk refuses; `model` is what was confirmed then.
std::string fill(RaftStore& store, RaftDiskModel& model, Prng& prng) {
  for (int i = 0; i < 100'000; ++i) {
    const RaftWrite write = i < 30 ? model.next(prng) : model.next_growth(prng);
    if (const auto written = write_one(store, write); !written) return written.error().message;
    model.apply(write);
  }
  return "never full";
}

/// Fills the disk, finds what was confirmed, makes room, and goes on.
template <class MakeRoom>
std::string fill_and_go_on(const std::filesystem::path& directory, std::string_view expected,
                           MakeRoom make_room) {
  Prng prng(3);
  RaftDiskModel model;
  auto store = ready_store(directory);
  if (!store) return store.error().message;
  for (int tries = 0; tries < 20; ++tries) {
    const std::string refused = fill(*store, model, prng);
    if (!refused.contains(expected)) return "refused with: " + refused;
  }
  make_room();
  for (int i = 0; i < 20; ++i) {
    const RaftWrite write = model.next(prng);
    if (const auto written = write_one(*store, write); !written) {
      return "after making room: " + written.error().message;
    }
    model.apply(write);
  }
  store = std::unexpected(Error());
  auto again = RaftStore::open(directory, raft_owner);
  if (!again) return "opened again: " + again.error().message;
  const auto kept = kept_by(*again);
  if (!kept) return "loaded again: " + kept.error().message;
  return *kept == model.kept() ? "as confirmed" : "not what was confirmed";
}

TEST_F(RaftStoreDiskTest, KeepsWhatItConfirmedOnAFullDisk) {
  const std::string told = told_by_child([this]() -> std::string {
    if (!mount_disk(path(), "size=3m")) return "cannot mount";
    const std::filesystem::path filler = path() / "filler";
    write_file(filler, std::string(1'000'000, 'x'));
    return fill_and_go_on(path(), "no space left on the disk",
                          [&] { std::filesystem::remove(filler); });
  });

  if (told == "cannot mount") GTEST_SKIP() << cannot_mount;
  EXPECT_EQ(told, "as confirmed");
}

TEST_F(RaftStoreDiskTest, SaysAtTheStartThatTheDiskIsFull) {
  const std::string told = told_by_child([this]() -> std::string {
    if (!mount_disk(path(), "size=1m")) return "cannot mount";
    std::ofstream filler(path() / "filler");
    filler << std::string(2'000'000, 'x');
    filler.close();
    return refusal();
  });

  if (told == "cannot mount") GTEST_SKIP() << cannot_mount;
  EXPECT_EQ(told, "no space left on the disk for " + file().string() + "; free some space there");
}

TEST_F(RaftStoreDiskTest, KeepsWhatItConfirmedWhenTheSystemRefusesToWrite) {
  const std::string told = told_by_child([this] {
    std::signal(SIGXFSZ, SIG_IGN);
    rlimit limit{};
    ::getrlimit(RLIMIT_FSIZE, &limit);
    const rlim_t soft = std::exchange(limit.rlim_cur, 700'000);
    ::setrlimit(RLIMIT_FSIZE, &limit);
    return fill_and_go_on(path(), "cannot use", [&] {
      limit.rlim_cur = soft;
      ::setrlimit(RLIMIT_FSIZE, &limit);
    });
  });

  EXPECT_EQ(told, "as confirmed");
}

TEST_F(RaftStoreDiskTest, RefusesADiskThatCanOnlyBeRead) {
  const std::string told = told_by_child([this]() -> std::string {
    if (!mount_disk(path(), "size=3m")) return "cannot mount";
    {
      if (!ready_store(path())) return "cannot make it";
    }
    if (::mount(nullptr, path().c_str(), nullptr, MS_REMOUNT | MS_RDONLY, "size=3m") != 0) {
      return "cannot mount";
    }
    return refusal();
  });

  if (told == "cannot mount") GTEST_SKIP() << cannot_mount;
  EXPECT_NE(told.find("cannot write " + file().string()), std::string::npos) << told;
  EXPECT_NE(told.find("choose another --data-dir"), std::string::npos) << told;
}

}  // namespace
}  // namespace rollcall::runtime
