// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

#include <atomic>

#include "base/sample_names_test.hpp"
#include "embedded/runtime/agreement/voters_log_cluster_test.hpp"

/// Voters whose own snapshot is replaced while they read it, or cannot be read, or is asked for by
/// everybody at once.
namespace rollcall::runtime {
namespace {

class VotersLogReadingTest : public VotersLogTest {};

TEST_F(VotersLogReadingTest, GoesOnFromTheSnapshotThatTookThePlaceOfTheOneItRead) {
  add_three(200);
  ASSERT_TRUE(until_three_vote());
  ASSERT_TRUE(until_log_is_cut(at("a"_host)));
  ASSERT_TRUE(until([&] { return at("c"_host).engine().snapshots().taken > 0; }));
  kill("c"_host);
  LogParty* leading = nullptr;
  ASSERT_TRUE(until([&] { return (leading = leader()) != nullptr; }));
  ASSERT_TRUE(until_log_is_cut(*leading, 5000));
  const auto is_readable = std::make_shared<std::atomic<bool>>(false);
  setups_.at("c"_host).before_read = [is_readable] {
    return *is_readable ? std::nullopt : std::optional(ByteVector());  // as if it was replaced
  };

  LogParty& behind = restart("c"_host);
  EXPECT_TRUE(until(
      [&] { return behind.engine().status().applied == leading->engine().status().applied; }));
  EXPECT_EQ(behind.restored, 0U) << "the leader's snapshot was installed, its own not yet read";
  *is_readable = true;

  ASSERT_TRUE(until_joined(*leading, "last"));
  EXPECT_GE(behind.restored, 1U);
  EXPECT_TRUE(registries_agree());
}

TEST_F(VotersLogReadingTest, FollowsNoMoreWhenTooMuchWaitsForASnapshotThatItCannotRead) {
  add({.name = "a"_host,
       .directory = scratch_.path() / "a"_host,
       .begins_alone = true,
       .snapshot_entries = 50});
  ASSERT_TRUE(until([&] { return leader() != nullptr; }));
  ASSERT_TRUE(until_log_is_cut(at("a"_host)));
  kill("a"_host);
  setups_.at("a"_host).waiting_bytes_max = std::size_t{32} << 10U;
  setups_.at("a"_host).before_read = [] {
    return std::unexpected(Error{ErrorCode::storage, "the disk says no", ""});
  };

  LogParty& back = restart("a"_host);
  ASSERT_TRUE(until([&] { return back.engine().status().role == "leader"; }));
  ASSERT_TRUE(until([&] { return !back.warnings.empty(); }));
  const std::uint64_t first = token_ + 1;
  EXPECT_NE(to_text(back.engine().status().trouble).find("the disk says no"), std::string::npos);
  const auto propose = [&] {
    ++token_;
    back.engine().propose(ProposalToken{token_}, join_command("h", std::to_string(token_)));
  };
  // More than may wait; then one now and then, so that the log gets on with them in any build.
  for (int i = 0; i < 500; ++i) propose();
  auto asked = std::chrono::steady_clock::now();
  ASSERT_TRUE(until([&] {
    if (std::chrono::steady_clock::now() > asked + 10ms) {
      asked = std::chrono::steady_clock::now();
      propose();
    }
    return !back.refusals.empty();
  }));

  EXPECT_TRUE(std::holds_alternative<consensus::ProposalRefused>(back.refusals.front()));
  EXPECT_NE(to_text(back.engine().status().trouble).find("stopped following"), std::string::npos);
  EXPECT_TRUE(to_text(back.engine().status().unready).contains("stopped following"));
  EXPECT_GT(back.engine().status().stale_for, 0ms);
  EXPECT_NE(back.warnings.back().find("the disk says no"), std::string::npos);
  EXPECT_FALSE(back.is_leading()) << "by a registry that it has not";
  EXPECT_EQ(back.committed + back.restored, 0U);
  back.engine().read(consensus::ReadToken{1});
  EXPECT_TRUE(
      until([&] { return std::holds_alternative<consensus::ReadFailed>(back.refusals.back()); }));

  kill("a"_host);
  setups_.at("a"_host).before_read = nullptr;
  LogParty& again = restart("a"_host);
  EXPECT_TRUE(until_joined(again, "last")) << "nothing is lost";
  EXPECT_TRUE(again.has("g", "0") && again.has("h", std::to_string(first)));
}

TEST_F(VotersLogReadingTest, FollowsNoMoreAfterItHasTriedToReadItsSnapshotTooOften) {
  add({.name = "a"_host,
       .directory = scratch_.path() / "a"_host,
       .begins_alone = true,
       .snapshot_entries = 50});
  ASSERT_TRUE(until([&] { return leader() != nullptr; }));
  ASSERT_TRUE(until_log_is_cut(at("a"_host)));
  kill("a"_host);
  setups_.at("a"_host).read_tries_max = 2;
  setups_.at("a"_host).before_read = [] {
    return std::unexpected(Error{ErrorCode::storage, "the disk says no", ""});
  };

  LogParty& back = restart("a"_host);

  EXPECT_TRUE(until([&] {
    return to_text(back.engine().status().trouble).find("all retries failed") != std::string::npos;
  }));
  EXPECT_TRUE(until([&] {
    return std::ranges::find(back.warnings, to_text(back.engine().status().trouble)) !=
           back.warnings.end();
  }));
}

/// One member that asks for far more than can be read, while others have to be served.
TEST_F(VotersLogReadingTest, ReadsNoMorePiecesOfSnapshotsAtOnceThanItMay) {
  constexpr std::size_t questions = 70'000;
  add({.name = "a"_host,
       .directory = scratch_.path() / "a"_host,
       .begins_alone = true,
       .snapshot_entries = 50});
  ASSERT_TRUE(until([&] { return leader() != nullptr; }));
  ASSERT_TRUE(until_log_is_cut(at("a"_host)));
  VotersLog& engine = at("a"_host).engine();
  ASSERT_TRUE(until([&] { return !engine.snapshots().is_under_way; }));
  const consensus::Fetch fetch{
      .log = {}, .token = 1, .after = {}, .patience_ms = 0, .snapshot = {}, .offset = 0};

  for (std::size_t i = 0; i < questions; ++i) engine.on_frame("x", fetch);
  engine.propose(ProposalToken{++token_}, join_command("g", "meanwhile"));

  EXPECT_TRUE(until([&] { return at("a"_host).has("g", "meanwhile"); }));
  EXPECT_TRUE(until_joined(at("a"_host), "last"));
}

}  // namespace
}  // namespace rollcall::runtime
