// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <gtest/gtest.h>

#include "embedded/runtime/etcd/fake_etcd_test.hpp"
#include "embedded/runtime/etcd/fake_store_test.hpp"
#include "embedded/runtime/etcd/follower.hpp"
#include "embedded/runtime/etcd/reads.hpp"
#include "embedded/runtime/etcd/snapshotter.hpp"
#include "embedded/runtime/test_support.hpp"

/// What it costs etcd when members read the log, and what its gateway passes on of it.
namespace rollcall::runtime::etcd {
namespace {

constexpr std::uint64_t entries_there = 200;
constexpr std::size_t command_bytes = 1000;
/// As 4 MiB are to the longest entries: three fit.
constexpr std::size_t answer_bytes_few = 4 * command_bytes;

/// Beside a log of entries with one command each.
class EtcdCatchingUpTest : public testing::Test, private FollowerHost, private ReadsHost {
 protected:
  EtcdCatchingUpTest() {
    store_.put(keys_.meta(), encode_meta({.log = {1, 1}}));
    store_.put(keys_.leader(), encode_claim({.name = "a", .claim = 1}));
    const ByteVector command(command_bytes, std::byte{1});
    for (std::uint64_t index = 1; index <= entries_there; ++index) {
      store_.put(keys_.log(index), encode_entry({.term = leader_term, .commands = {command}}));
    }
  }
  ~EtcdCatchingUpTest() override {
    reads_.stop();
    follower_.stop();
    client_.stop();
  }

  testing::AssertionResult follow() {
    follower_.sync();
    return run_until(io_, [&] { return follower_.applied() == entries_there; });
  }

  /// The revision of the leader's key in the store.
  static constexpr std::uint64_t leader_term = 3;

  boost::asio::io_context io_;
  FakeStore store_;
  bool withholds_next_ = false;
  FakeEtcd server_{io_, [this](const FakeEtcd::Request& request) {
                     if (request.path != "/v3/kv/txn") return FakeEtcd::Answer{.status = 503};
                     if (std::exchange(withholds_next_, false)) {
                       return FakeEtcd::Answer{.is_withheld = true};
                     }
                     return store_.txn(request.body);
                   }};
  Keys keys_{"test"};
  EtcdConfig config_{.servers = {server_.address()}, .snapshot_entries = 10};
  EtcdClient client_{io_, config_, nullptr};
  Follower follower_{io_, client_, keys_, *this, consensus::LogId{1, 1}};
  EtcdReads reads_{io_, client_, keys_, io::test_deadline, *this};
  std::optional<std::uint64_t> end_seen_;
  std::vector<consensus::LogEvent> answers_;

 private:
  void give_up(consensus::LogEvent) override {}
  void on_applied() override {}
  void on_leader(const std::optional<Leader>&) override {}
  void on_term_seen(std::uint64_t, std::uint64_t) override {}
  void on_end_seen(std::uint64_t end) override { end_seen_ = end; }
  void on_other_log() override { ADD_FAILURE() << "another log"; }
  [[nodiscard]] Followed followed() const override {
    return {.begun_at = follower_.begun_at(), .last_entry = follower_.last_entry()};
  }
  void on_read(consensus::LogEvent event) override { answers_.push_back(std::move(event)); }
  void on_behind() override {}
};

TEST_F(EtcdCatchingUpTest, HasEtcdReadEachEntryAboutOnce) {
  ASSERT_TRUE(follow());

  EXPECT_LT(store_.keys_read, entries_there * 3 / 2);
}

TEST_F(EtcdCatchingUpTest, AsksWhereTheLogEndsWithoutHavingItRead) {
  ASSERT_TRUE(follow());
  follower_.stop();
  store_.keys_read = 0;

  reads_.start();

  ASSERT_TRUE(run_until(io_, [&] { return end_seen_.has_value(); }));
  EXPECT_EQ(entries_there, end_seen_);
  EXPECT_LT(store_.keys_read, 10U);
}

TEST_F(EtcdCatchingUpTest, ASlowQuestionDoesNotHoldBackTheNextRead) {
  ASSERT_TRUE(follow());
  follower_.stop();
  reads_.on_applied(entries_there);
  withholds_next_ = true;
  reads_.read(consensus::ReadToken{1});
  ASSERT_TRUE(run_until(io_, [&] { return !withholds_next_; }));

  reads_.read(consensus::ReadToken{2});

  ASSERT_TRUE(run_until(io_, [&] { return !answers_.empty(); }));
  const auto* const first = std::get_if<consensus::ReadReady>(&answers_.front());
  ASSERT_NE(first, nullptr);
  EXPECT_EQ(first->token, consensus::ReadToken{2});
}

TEST_F(EtcdCatchingUpTest, ReadsEntriesOfWhichOnlyAFewFitIntoAnAnswer) {
  store_.answer_bytes_max = answer_bytes_few;

  EXPECT_TRUE(follow()) << follower_.trouble();
}

TEST_F(EtcdCatchingUpTest, WritesASnapshotOfEntriesOfWhichOnlyAFewFitIntoAnAnswer) {
  ASSERT_TRUE(follow());
  store_.answer_bytes_max = answer_bytes_few;
  Snapshotter snapshotter(io_, client_, keys_, config_, follower_);
  snapshotter.lead(leader_term);

  snapshotter.consider();

  EXPECT_TRUE(run_until(
      io_, [&] { return store_.has(keys_.manifest()) || !snapshotter.trouble().empty(); }));
  EXPECT_EQ("", snapshotter.trouble());
}

}  // namespace
}  // namespace rollcall::runtime::etcd
