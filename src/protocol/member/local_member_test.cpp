// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/local_member_test.hpp"

#include "protocol/wire/stream.hpp"

namespace rollcall::member {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;

// --- Storing ---------------------------------------------------------------------------------

TEST_F(LocalMemberTest, AWriteAnswersTheCommandsBeforeItAndNotThoseAfter) {
  const CommandId first = offer({.id = "first"});
  const CommandId second = offer({.id = "second"});
  const CommandId third = offer({.id = "third"});
  EXPECT_EQ(outcome(first), "waits");

  end_write();
  EXPECT_EQ(outcome(first), "done");
  EXPECT_EQ(outcome(second), "waits");
  EXPECT_EQ(std::get<PersistServices>(writing_.value()).rows.size(), 3U);

  end_write();
  EXPECT_EQ(outcome(second), "done");
  EXPECT_EQ(outcome(third), "done");
  EXPECT_FALSE(writing_);
  offer({.id = "fourth"});
  EXPECT_EQ(std::get<PersistServices>(writing_.value()).rows.size(), 1U) << "only what is new";
}

TEST_F(LocalMemberTest, ARepeatedCommandIsNotAcknowledgedWhileItsWriteFails) {
  const CommandId first = offer();
  fail_write();
  EXPECT_THAT(outcome(first), HasSubstr("no space left; the change is in effect but not stored"));

  const CommandId again = offer();
  EXPECT_EQ(outcome(again), "waits");
  end_write();
  EXPECT_EQ(outcome(again), "done");
  EXPECT_EQ(outcome(offer()), "done") << "it is stored, so that costs no write";
}

TEST_F(LocalMemberTest, ARepeatedRemovalWaitsForTheDiskThatStillHasTheService) {
  offer();
  end_write();
  const CommandId first = give(DeregisterService{"checkout-api"});
  fail_write();
  EXPECT_THAT(outcome(first), HasSubstr("not stored"));

  const CommandId again = give(DeregisterService{"checkout-api"});
  EXPECT_EQ(outcome(again), "waits");
  end_write();

  EXPECT_EQ(outcome(again), "done");
  EXPECT_THAT(outcome(give(DeregisterService{"checkout-api"})), HasSubstr("offers no service"));
}

TEST_F(LocalMemberTest, ARemovedCheckIsNotCalledUnknownWhileTheDiskStillHasIt) {
  offer({.checks = {{.id = "queue", .ttl = 1h}}});
  end_write();
  const DeregisterCheck removal{"checkout-api", "queue"};
  give(removal);
  fail_write();

  const CommandId again = give(removal);
  EXPECT_EQ(outcome(again), "waits");
  end_write();
  EXPECT_EQ(outcome(again), "done");
  EXPECT_THAT(outcome(give(removal)), HasSubstr("there is no check"));
}

TEST_F(LocalMemberTest, RemovedIdsDoNotPileUpWhileTheDiskHangs) {
  for (std::size_t i = 0; i < ServiceStore::removals_max + 10; ++i) {
    const std::string id = "checkout-api-7d9f8b6c5-" + std::to_string(i);
    offer({.id = id});
    give(DeregisterService{id});
  }
  EXPECT_THAT(outcome(offer()), HasSubstr("not registered"));
  end_write();
  EXPECT_LE(std::get<PersistServices>(writing_.value()).rows.size(),
            ServiceStore::removals_max + 1);

  end_write();
  const CommandId later = offer();
  end_write();
  EXPECT_EQ(outcome(later), "done");
}

TEST_F(LocalMemberTest, AFailedWriteIsRepeatedAfterASecond) {
  offer();
  fail_write();

  run_for(Persister::retry_interval - 1ms);
  EXPECT_FALSE(writing_);
  run_for(1ms);
  EXPECT_EQ(std::get<PersistServices>(writing_.value()).rows.size(), 1U);
}

TEST_F(LocalMemberTest, WarnsOnceOfADiskThatFailsAndOnceOfItsRecovery) {
  effects_.clear();
  offer();
  for (int i = 0; i < 3; ++i) {
    fail_write();
    run_for(Persister::retry_interval);
  }
  while (writing_) end_write();

  EXPECT_EQ(warnings(),
            (std::vector<std::string>{"no space left", "the data directory accepts writes again"}));
}

TEST_F(LocalMemberTest, ADiskThatHangsIsATimeout) {
  const CommandId id = offer();

  run_for(Persister::wait_max - 1ms);
  EXPECT_EQ(outcome(id), "waits");
  run_for(1ms);
  end_write();

  EXPECT_EQ(outcomes_.at(id).error().code, ErrorCode::timeout);
}

TEST_F(LocalMemberTest, AStopFailsWhatWaitsAndWritesWhatIsNotStored) {
  offer({.id = "first"});
  const CommandId second = offer({.id = "second"});

  member_->stop(now_, effects_);
  collect();

  EXPECT_THAT(outcome(second), HasSubstr("closed before the change was stored"));
  EXPECT_EQ(std::get<PersistServices>(writing_.value()).rows.size(), 2U);
}

TEST_F(LocalMemberTest, WithoutADirectoryNothingWaitsForTheDisk) {
  start(false);

  EXPECT_EQ(outcome(offer()), "done");
  EXPECT_FALSE(writing_);
}

TEST_F(LocalMemberTest, AChangeOfSettingsIsAnsweredAfterItsWrite) {
  const CommandId id = give(gossip::ChangeSettingsCommand{{.indirect_probes = 5}, {}, {}});
  EXPECT_EQ(outcome(id), "waits");
  ASSERT_TRUE(std::holds_alternative<gossip::PersistSettings>(writing_.value()));

  fail_write();

  EXPECT_THAT(outcome(id), HasSubstr("no space left"));
}

TEST_F(LocalMemberTest, AChangeOfKeysIsAnsweredAfterTheFileAndTheRecordOfIt) {
  const CommandId id = give(KeyChange{.step = KeyStep::add, .key = seal::key_two});
  EXPECT_EQ(std::get<PersistKeyFile>(writing_.value()).keys->keys().size(), 2U);
  EXPECT_EQ(seen<UseKeys>().size(), 1U);

  end_write();
  EXPECT_EQ(outcome(id), "waits");
  ASSERT_TRUE(std::holds_alternative<PersistKeyChanges>(writing_.value()));
  end_write();

  ASSERT_EQ(outcome(id), "done");
  EXPECT_TRUE(std::get<KeyReport>(*outcomes_.at(id)).members.at(0).saved);
}

TEST_F(LocalMemberTest, AKeyFileThatCannotBeWrittenFailsTheChange) {
  const CommandId id = give(KeyChange{.step = KeyStep::add, .key = seal::key_two});

  fail_write();

  EXPECT_THAT(outcome(id), HasSubstr("not stored"));
  EXPECT_FALSE(member_->key_report()->members.at(0).saved);
}

// --- Time ------------------------------------------------------------------------------------

TEST_F(LocalMemberTest, AServiceIsCriticalExactlyOneTtlAfterItsLastReport) {
  offer({.ttl = 30s});
  run_for(20s);
  give(ReportService{"checkout-api", Health::passing, ""});

  run_for(30s - 1ms);
  EXPECT_EQ(health(), Health::passing);
  run_for(1ms);
  EXPECT_EQ(health(), Health::critical);
}

TEST_F(LocalMemberTest, ATtlBeginsAgainAfterTheProcessWasStopped) {
  offer({.ttl = 30s});

  now_ += 10min;
  run_for(30s - 1ms);
  EXPECT_EQ(health(), Health::passing);
  run_for(1ms);
  EXPECT_EQ(health(), Health::critical);
}

TEST_F(LocalMemberTest, AServiceIsRemovedWhenItHasBeenCriticalWithoutABreak) {
  offer({.health = Health::critical, .remove_after = 1min});
  run_for(50s);
  give(ReportService{"checkout-api", Health::passing, ""});
  give(ReportService{"checkout-api", Health::critical, ""});
  run_for(30s);
  give(ReportService{"checkout-api", Health::critical, "still down"});

  run_for(30s - 1ms);
  EXPECT_EQ(member_->services().size(), 1U);
  run_for(1ms);
  EXPECT_FALSE(member_->services().contains("checkout-api"));
}

TEST_F(LocalMemberTest, ALeaveWaitsUntilTheLastEventHasHadTimeToSpread) {
  give(UserEvent{.name = "deploy", .payload = "v2"});
  const CommandId leave = give(gossip::LeaveCommand{});

  run_for(UserEvents::leave_rest - 1ms);
  EXPECT_EQ(member_->node().phase(), Phase::joined);
  run_for(1ms);
  EXPECT_EQ(outcome(leave), "done");
}

// --- Queries ---------------------------------------------------------------------------------

TEST_F(LocalMemberTest, AQueryThatItsHandlerNeverAnswersEndsAtItsTimeout) {
  const CommandId query = give(StartQuery{{.name = "uptime", .timeout = 12s}});
  give(HandlerLookup{seen<CallHandler>().at(0).call, true});

  run_for(12s - 1ms);
  EXPECT_EQ(outcome(query), "waits");
  EXPECT_EQ(seen<QueryWaits>().size(), 3U) << "at once, and every five seconds";
  run_for(1ms);

  EXPECT_EQ(outcome(query), "done");
  std::vector<AnswerState> states;
  for (const QueryAnswered& one : seen<QueryAnswered>()) states.push_back(one.answer.state);
  EXPECT_THAT(states, ElementsAre(AnswerState::heard, AnswerState::silent));
}

/// A stream that was told to end is never heard of again.
TEST_F(LocalMemberTest, ASecondQuestionOnAStreamTakesNoPlaceForGood) {
  const std::string asker = "a"_host;
  ByteVector frame;
  wire::encode_frame(
      envelope_of(member_->node()),
      wire::Question{.asker = asker, .name = "never", .payload = "", .patience_ms = 1}, frame);

  for (std::size_t i = 0; i <= QueryServer::calls_max; ++i) {
    for (int twice = 0; twice < 2; ++twice) {
      member_->on_request(gossip::StreamId{i}, {}, frame, now_, effects_);
    }
  }
  collect();

  EXPECT_EQ(seen<CallHandler>().size(), QueryServer::calls_max + 1);
}

}  // namespace
}  // namespace rollcall::member
