// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "base/sample_names_test.hpp"
#include "protocol/consensus/replica/replica.hpp"

/// One replica and every word to and from it: how members without a vote follow, and are served.
namespace rollcall::consensus {
namespace {

using namespace std::chrono_literals;

constexpr LogId fetched_log{.high = 1, .low = 2};

raft::Entry command(std::uint64_t index) {
  return {.index = raft::Index{index}, .term = raft::Term{2}, .payload = ByteVector(1)};
}

class Driven {
 public:
  explicit Driven(std::uint64_t voter, std::size_t held_max = 8, std::uint64_t seed = 0,
                  std::size_t members = 3) {
    ReplicaConfig config;
    config.seed = seed;
    config.self = "a"_host;
    config.raft.self = raft::VoterId{voter};
    config.begins_alone = voter != 0;
    config.fetches_held_max = held_max;
    replica_.emplace(std::move(*Replica::create(config, {}, now)));
    std::vector<Peer> peers(3);
    for (std::size_t i = 0; i < peers.size(); ++i) {
      peers[i].name = host_lettered(i);
      if (i > 0 && voter == 0) peers[i].voter = i + 1;
      if (i > 0 && voter == 0) peers[i].log = fetched_log;
    }
    for (std::size_t i = peers.size(); i < members; ++i) {
      peers.emplace_back().name = "payments-api-7c9d8f6b5d-" + std::to_string(i);
    }
    replica_->on_peers(peers, now, effects_);
    settle();
    if (voter != 0) wait(1ms);  // the only voter is soon elected
  }

  Instant now{};
  std::vector<SendFrame> sent;
  std::vector<std::uint64_t> given;     // indexes of commands
  std::vector<std::uint64_t> restored;  // indexes of snapshots

  std::vector<LogRefusal> refused;  // of proposals and reads

  Replica& replica() { return *replica_; }
  void hear(const std::string& from, Frame frame) {
    replica_->on_frame(from, std::move(frame), now, effects_);
    settle();
  }
  void wait(Duration duration) {
    const Instant end = now + duration;
    while (replica_->next_deadline() <= end) {
      now = std::max(now, replica_->next_deadline());
      replica_->on_deadline(now, effects_);
      settle();
    }
    now = end;
  }
  void propose(std::size_t bytes = 1) {
    const Proposal proposal{ProposalToken{1}, ByteVector(bytes)};
    replica_->propose({&proposal, 1}, now, effects_);
    settle();
  }
  void read() {
    replica_->read(ReadToken{1}, now, effects_);
    settle();
  }
  /// The only frame since the last one of these.
  template <class Wanted>
  Wanted only(std::string* to = nullptr) {
    EXPECT_EQ(sent.size(), 1U);
    const SendFrame one = sent.empty() ? SendFrame() : sent.back();
    sent.clear();
    if (to != nullptr) *to = one.to;
    const auto* wanted = std::get_if<Wanted>(&one.frame);
    EXPECT_NE(wanted, nullptr);
    return wanted == nullptr ? Wanted() : *wanted;
  }

 private:
  void settle() {
    while (!effects_.empty()) {
      for (ReplicaEffect& effect : std::exchange(effects_, {})) {
        if (auto* send = std::get_if<SendFrame>(&effect)) sent.push_back(std::move(*send));
        if (auto* store = std::get_if<raft::Store>(&effect)) {
          replica_->on_stored(store->id, now, effects_);
        }
        if (auto* event = std::get_if<LogEvent>(&effect)) note(*event);
      }
    }
  }
  void note(const LogEvent& event) {
    if (const auto* one = std::get_if<Committed>(&event)) given.push_back(one->index);
    if (const auto* one = std::get_if<Restored>(&event)) restored.push_back(one->index);
    if (const auto* one = std::get_if<ProposalRefused>(&event)) refused.push_back(one->why);
    if (const auto* one = std::get_if<ReadFailed>(&event)) refused.push_back(one->why);
  }

  std::optional<Replica> replica_;
  ReplicaEffects effects_;
};

FetchReply reply_to(const Fetch& fetch, std::uint64_t upto, std::vector<raft::Entry> entries) {
  return {
      .log = fetched_log,
      .token = fetch.token,
      .term = raft::Term{2},
      .leader = "b"_host,
      .voters = {"b"_host, "c"_host},
      .stale_ms = 0,
      .what = FetchedEntries{
          .entries = std::move(entries), .upto = raft::Index{upto}, .applied = raft::Index{upto}}};
}

// --- the follower --------------------------------------------------------------------------------
TEST(ReplicaFollowTest, GivesUpEachCommandOnce) {
  Driven follower(0);
  std::string voter;
  auto fetch = follower.only<Fetch>(&voter);
  EXPECT_EQ(fetch.after, raft::Index{0});

  follower.hear(voter, reply_to(fetch, 3, {command(2), command(3)}));
  fetch = follower.only<Fetch>();
  EXPECT_EQ(fetch.after, raft::Index{3});
  EXPECT_EQ(fetch.log, fetched_log);

  follower.hear(voter, reply_to(fetch, 5, {command(2), command(3), command(5)}));
  EXPECT_EQ(follower.given, (std::vector<std::uint64_t>{2, 3, 5}));
}

TEST(ReplicaFollowTest, HedgesLessOftenAmongManyButBeforeItIsStale) {
  for (const auto& [members, hedges] : {std::pair{3U, 4U}, {1000U, 1U}}) {
    Driven follower(0, 8, 0, members);
    std::string voter;
    const auto fetch = follower.only<Fetch>(&voter);
    follower.hear(voter, reply_to(fetch, 2, {command(2)}));
    follower.only<Fetch>();

    follower.wait(1750ms);
    EXPECT_FALSE(follower.sent.empty()) << members;
    follower.wait(1200ms);
    EXPECT_EQ(follower.sent.size(), hedges) << members;
  }
}

/// That process had come farther, so the answer would leave out entries.
TEST(ReplicaFollowTest, BelievesNoAnswerToAnEarlierProcess) {
  Driven earlier(0, 8, 1);
  Driven follower(0, 8, 2);
  std::string voter;
  follower.only<Fetch>(&voter);

  follower.hear(voter, reply_to(earlier.only<Fetch>(), 99, {command(99)}));

  EXPECT_EQ(follower.given, std::vector<std::uint64_t>());
}

TEST(ReplicaFollowTest, BelievesNoAnswerToWhatItDidNotAsk) {
  Driven follower(0);
  std::string voter;
  const auto fetch = follower.only<Fetch>(&voter);

  Fetch other = fetch;
  ++other.token;
  follower.hear(voter, reply_to(other, 3, {command(3)}));
  follower.hear(voter == "b"_host ? "c"_host : "b"_host, reply_to(fetch, 3, {command(3)}));
  follower.hear(voter, reply_to(fetch, 3, {command(3)}));
  follower.hear(voter, reply_to(fetch, 4, {command(4)}));

  EXPECT_EQ(follower.given, (std::vector<std::uint64_t>{3}));
  EXPECT_EQ(follower.replica().counters().frames_late, 3U);
}

TEST(ReplicaFollowTest, AsksTheNextOneWhenNobodyAnswers) {
  Driven follower(0);
  std::string first;
  (void)follower.only<Fetch>(&first);
  follower.wait(2999ms);
  EXPECT_TRUE(follower.sent.empty());
  follower.wait(21ms);
  std::string second;
  (void)follower.only<Fetch>(&second);
  EXPECT_NE(first, second);
}

TEST(ReplicaFollowTest, DoesNotHurryAVoterThatDoesNotWait) {
  Driven follower(0);
  std::string voter;
  auto fetch = follower.only<Fetch>(&voter);
  int asked = 0;
  for (int i = 0; i < 1000; ++i) {
    follower.hear(voter, reply_to(fetch, 0, {}));
    follower.wait(1ms);
    if (follower.sent.empty()) continue;
    ++asked;
    fetch = follower.only<Fetch>();
  }
  EXPECT_LE(asked, 50);
}

TEST(ReplicaFollowTest, PutsASnapshotTogetherAndBeginsAnewWithAnother) {
  Driven follower(0);
  std::string voter;
  auto fetch = follower.only<Fetch>(&voter);
  const auto piece = [&](std::uint64_t index, std::uint64_t offset, std::size_t size) {
    FetchReply reply = reply_to(fetch, 0, {});
    reply.what = FetchedPiece{.snapshot = {.term = raft::Term{2}, .index = raft::Index{index}},
                              .size = 10,
                              .offset = offset,
                              .data = ByteVector(size)};
    follower.hear(voter, reply);
  };
  piece(20, 0, 4);
  fetch = follower.only<Fetch>();
  EXPECT_EQ(fetch.snapshot.index, raft::Index{20});
  EXPECT_EQ(fetch.offset, 4U);
  piece(30, 0, 4);
  fetch = follower.only<Fetch>();
  EXPECT_EQ(fetch.offset, 4U);
  EXPECT_TRUE(follower.restored.empty());
  piece(30, 4, 6);
  fetch = follower.only<Fetch>();
  EXPECT_EQ(fetch.after, raft::Index{30});
  EXPECT_EQ(follower.restored, (std::vector<std::uint64_t>{30}));
}

TEST(ReplicaFollowTest, TakesNothingOfAnotherLog) {
  Driven follower(0);
  std::string voter;
  auto fetch = follower.only<Fetch>(&voter);
  follower.hear(voter, reply_to(fetch, 1, {command(1)}));
  fetch = follower.only<Fetch>();
  FetchReply other = reply_to(fetch, 2, {command(2)});
  other.log = {.high = 8, .low = 8};
  follower.hear(voter, other);
  EXPECT_EQ(follower.given, (std::vector<std::uint64_t>{1}));
  EXPECT_EQ(follower.replica().counters().frames_of_another_log, 1U);
}

TEST(ReplicaFollowTest, RefusesAtOnceWithoutALeader) {
  Driven follower(0);

  follower.propose();
  follower.read();

  EXPECT_EQ(follower.refused, (std::vector{LogRefusal::no_leader, LogRefusal::no_leader}));
}

TEST(ReplicaFollowTest, RefusesWhatIsTooLargeOrTheLeaderRefusesOrNobodyAnswers) {
  Driven follower(0);
  std::string voter;
  const auto fetch = follower.only<Fetch>(&voter);
  follower.hear(voter, reply_to(fetch, 1, {}));

  follower.propose(raft::Config::payload_bytes_max + 1);
  follower.hear("b"_host, ProposeRefused{ProposalToken{7}, LogRefusal::overloaded});
  follower.read();
  EXPECT_EQ(follower.refused, (std::vector{LogRefusal::too_large, LogRefusal::overloaded}));

  follower.wait(Timing::forward_timeout);
  EXPECT_EQ(follower.refused.size(), 3U);
}

TEST(ReplicaFollowTest, ForgetsALeaderThatOnlyOtherFollowersSpeakOf) {
  Driven follower(0);
  std::string source;
  auto fetch = follower.only<Fetch>(&source);
  follower.hear(source, reply_to(fetch, 1, {command(1)}));
  ASSERT_EQ(follower.replica().status(follower.now).leader, "b"_host);

  for (int i = 0; i < 1000; ++i) {
    follower.wait(10ms);
    if (follower.sent.empty()) continue;
    fetch = follower.only<Fetch>(&source);
    FetchReply hearsay = reply_to(fetch, 1, {});
    hearsay.what = FetchElsewhere{};
    follower.hear(source, hearsay);
  }

  EXPECT_EQ(follower.replica().status(follower.now).leader, "");
}

// --- the voter -----------------------------------------------------------------------------------
/// Whoever speaks for a voter that nobody knows is answered, but not for as many as it likes.
TEST(ReplicaServeTest, RemembersNotMoreStrangersThanItMay) {
  constexpr std::uint64_t strangers = 2000;
  constexpr std::size_t known_max = 300;  // 3 peers, and 256 besides
  Driven voter(1);
  voter.propose();
  voter.sent.clear();
  const LogId own = voter.replica().log();
  for (std::uint64_t id = 100; id < 100 + strangers; ++id) {
    const raft::VoteRequest request{
        .term = raft::Term{1}, .kind = raft::VoteKind::vote, .cause = {}, .last = {}};
    voter.hear(
        "b"_host,
        RaftFrame{
            .log = own, .from = raft::VoterId{id}, .to = raft::VoterId{1}, .message = request});
  }
  EXPECT_GT(voter.sent.size(), 0U);
  EXPECT_LT(voter.sent.size(), known_max);
  EXPECT_EQ(voter.sent.size() + voter.replica().counters().sends_without_name, strangers);
}

Fetch question(std::uint64_t after, std::uint32_t patience_ms = 100) {
  return {.log = {}, .token = after + 1, .after = raft::Index{after}, .patience_ms = patience_ms};
}

TEST(ReplicaServeTest, AnswersAtOnceWhatItHasAndHoldsWhatItHasNot) {
  Driven voter(1);
  voter.propose();
  voter.hear("x"_host, question(0));
  const auto first = voter.only<FetchReply>();
  const auto& entries = std::get<FetchedEntries>(first.what);
  ASSERT_EQ(entries.entries.size(), 2U) << "the log begins with its version";
  EXPECT_EQ(first.leader, "a"_host);
  EXPECT_EQ(first.voters, std::vector<std::string>{"a"_host});

  voter.hear("x"_host, question(raft::number(entries.upto)));
  EXPECT_TRUE(voter.sent.empty());
  voter.propose();
  const auto second = voter.only<FetchReply>();
  EXPECT_EQ(std::get<FetchedEntries>(second.what).entries.size(), 1U);
  EXPECT_EQ(second.token, raft::number(entries.upto) + 1);
}

TEST(ReplicaServeTest, AnswersWithNothingWhenThePatienceIsOver) {
  Driven voter(1);
  voter.hear("x"_host, question(50));
  voter.wait(99ms);
  EXPECT_TRUE(voter.sent.empty());
  voter.wait(1ms);
  const auto reply = voter.only<FetchReply>();
  EXPECT_TRUE(std::get<FetchedEntries>(reply.what).entries.empty());
  EXPECT_EQ(std::get<FetchedEntries>(reply.what).upto, raft::Index{50});
}

TEST(ReplicaServeTest, GivesEachOfManyFollowersLessAtATime) {
  for (const auto& [members, count] : {std::pair{100U, 100U}, {1000U, 32U}}) {
    Driven voter(1, 8, 0, members);
    for (int i = 0; i < 100; ++i) voter.propose(1000);
    voter.sent.clear();
    voter.hear("x"_host, question(0));
    const auto fetched = std::get<FetchedEntries>(voter.only<FetchReply>().what);
    EXPECT_EQ(fetched.entries.size(), 1 + count) << "the log begins with its version";
    EXPECT_EQ(fetched.upto == fetched.applied, count == 100);
  }
}

TEST(ReplicaServeTest, HoldsNoMoreThanItMay) {
  Driven voter(1, 2);
  for (const std::string& name : {"x"_host, "y"_host, "x"_host, "z"_host}) {
    voter.hear(name, question(50));
  }
  std::string to;
  (void)voter.only<FetchReply>(&to);
  EXPECT_EQ(to, "z"_host);
}

TEST(ReplicaServeTest, WhoHasNoVoteSaysWhoHas) {
  Driven follower(0);
  std::string voter;
  const auto fetch = follower.only<Fetch>(&voter);
  follower.hear(voter, reply_to(fetch, 1, {}));
  follower.sent.clear();
  follower.hear("x"_host, question(0));
  const auto reply = follower.only<FetchReply>();
  EXPECT_TRUE(std::holds_alternative<FetchElsewhere>(reply.what));
  EXPECT_EQ(reply.voters, (std::vector<std::string>{"b"_host, "c"_host}));
}

/// Answers the follower's next fetch with one command.
void serve(Driven& follower, const std::string& leader, std::uint64_t term, std::uint64_t index) {
  std::string source;
  FetchReply reply;
  reply.token = follower.only<Fetch>(&source).token;
  reply.log = fetched_log;
  reply.term = raft::Term{term};
  reply.leader = leader;
  raft::Entry entry = command(index);
  entry.term = reply.term;
  reply.what = FetchedEntries{{entry}, entry.index, entry.index};
  follower.hear(source, reply);
}

TEST(ReplicaFork, AFollowerHaltsWhenATermHasTwoLeaders) {
  Driven follower(0);
  serve(follower, "b"_host, 2, 2);  // it learns the log's id
  serve(follower, "b"_host, 2, 3);
  serve(follower, "c"_host, 2, 4);
  EXPECT_EQ(follower.replica().status(follower.now).fork.kind, Reason::Kind::second_leader);
  EXPECT_EQ(follower.given.size(), 2U);
}

TEST(ReplicaFork, AFollowerHaltsWhenTermsGoBack) {
  Driven follower(0);
  serve(follower, "b"_host, 3, 3);
  serve(follower, "c"_host, 2, 4);
  EXPECT_TRUE(follower.replica().has_seen_fork());
  EXPECT_EQ(follower.given.size(), 1U);
}

TEST(ReplicaFork, TheOnlyVoterRefusesAllRequestsOnceItMeetsASecondLeader) {
  Driven voter(1);
  raft::Append append;
  append.term = voter.replica().raft()->term();
  voter.hear("b"_host,
             RaftFrame{voter.replica().log(), raft::VoterId{2}, raft::VoterId{1}, append});
  voter.propose();
  voter.read();
  EXPECT_EQ(voter.replica().status(voter.now).unready.kind, Reason::Kind::second_leader);
  EXPECT_EQ(voter.refused.size(), 2U);
}

}  // namespace
}  // namespace rollcall::consensus
