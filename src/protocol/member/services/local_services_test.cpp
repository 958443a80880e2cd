// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/services/local_services.hpp"

#include "protocol/member/local_member_test.hpp"

namespace rollcall::member {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;

// --- Services over restarts, drains and several checks ----------------------------------------

TEST_F(LocalMemberTest, ARestartIsNoReport) {
  for (const bool is_crash : {false, true}) {
    offer({.ttl = 60s});
    run_for(20s);
    give(ReportService{"checkout-api", Health::passing, "42 jobs"});
    restart_after(50s, is_crash);
    run_for(9s);
    EXPECT_EQ(health(), Health::passing);
    run_for(1s);
    EXPECT_EQ(health(), Health::critical);

    give(ReportService{"checkout-api", Health::passing, ""});
    restart_after(61s, is_crash);
    EXPECT_EQ(state(), "critical: no report from it for 1m");
  }
}

TEST_F(LocalMemberTest, AConfiguredServiceKeepsItsReportUntilItLeavesTheFile) {
  configured_ = {{"checkout-api", {.id = "checkout-api", .name = "checkout-api"}}};
  restart_after(1s);
  give(ReportService{"checkout-api", Health::critical, "disk replaced"});
  restart_after(1h, /*is_crash=*/true);
  EXPECT_EQ(state(), "critical: disk replaced");

  configured_.clear();
  restart_after(1s);
  EXPECT_FALSE(member_->services().contains("checkout-api"));
  EXPECT_EQ(disk_, ServiceRows());
}

TEST_F(LocalMemberTest, WhatACheckFoundCountsOnlyAfterAShortPlannedRestart) {
  offer({.port = 8443, .check = {.type = CheckType::tcp}});
  found(Health::passing, "accepts connections");
  give(PlanRestart{});
  restart_after(2s);
  EXPECT_EQ(state(), "passing: accepts connections");

  restart_after(2s);
  EXPECT_EQ(state(), "critical: not checked yet");
  EXPECT_FALSE(member_->has_checked_services());
  EXPECT_FALSE(seen<StartCheck>().back().has_failed) << "one success is enough";
  found(Health::passing, "");
  EXPECT_TRUE(member_->has_checked_services());

  give(PlanRestart{});
  restart_after(restart_time_max);
  EXPECT_EQ(health(), Health::critical);
  found(Health::critical, "Connection refused");
  restart_after(2s);
  EXPECT_TRUE(seen<StartCheck>().back().has_failed);
}

TEST_F(LocalMemberTest, ADrainIsStoredFirstAndOutlastsRegistrationsAndCrashes) {
  offer({.remove_after = 1min});
  end_write();
  const CommandId drain = give(Drain{"checkout-api", "deploy 4711"});
  EXPECT_EQ(outcome(drain), "waits");
  give(Drain{"", "new kernel"});
  offer({.port = 8443, .remove_after = 1min});
  restart_after(1h, /*is_crash=*/true);
  run_for(2min);
  EXPECT_EQ(state(), "critical: drained: deploy 4711");
  give(Resume{"checkout-api"});
  EXPECT_EQ(state(), "critical: its member is drained: new kernel");
  give(Resume{});
  EXPECT_EQ(state(), "passing: ");
}

TEST_F(LocalMemberTest, TheWorstCheckDecides) {
  offer({.port = 8443,
         .checks = {{.id = "port", .check = {.type = CheckType::tcp}},
                    {.id = "queue", .ttl = 1min}}});
  found(Health::passing, "open", "port");
  EXPECT_EQ(state(), "critical: queue");
  give(ReportCheck{"checkout-api", "queue", Health::warning, "900 jobs"});
  EXPECT_EQ(state(), "warning: queue: 900 jobs");
  give(RegisterCheck{"", {.id = "memory", .ttl = 1min}});
  EXPECT_EQ(state(), "critical: memory");
  give(DeregisterCheck{"", "memory"});
  give(DeregisterCheck{"checkout-api", "queue"});
  run_for(2min);
  EXPECT_EQ(state(), "passing: open");
  EXPECT_EQ(seen<StartCheck>().size(), 1U) << "it was never interrupted";
}

TEST_F(LocalMemberTest, ARepeatedRegistrationHurriesOnlyACheckThatFails) {
  const Service service{.port = 8443, .check = {.type = CheckType::tcp}};
  offer(service);
  found(Health::passing, "");
  offer(service);
  EXPECT_EQ(seen<StartCheck>().size(), 1U);

  found(Health::critical, "Connection refused");
  offer(service);

  EXPECT_TRUE(seen<StartCheck>().back().is_repeated);
}

TEST_F(LocalMemberTest, AReloadRenewsNoTtl) {
  const Service job{.id = "checkout-api", .name = "checkout-api", .ttl = 10s};
  give(ConfigureServices{{job}});
  run_for(9s);
  give(ConfigureServices{{job, {.id = "cache", .name = "cache"}}});
  run_for(1s);
  EXPECT_EQ(health(), Health::critical);
  give(ConfigureServices{{job}});
  EXPECT_EQ(health(), Health::critical);
  EXPECT_FALSE(member_->services().contains("cache"));
}

TEST_F(LocalMemberTest, AHeartbeatDoesNotWaitForTheDisk) {
  offer({.ttl = 10s});
  end_write();
  run_for(5s);
  EXPECT_EQ(outcome(give(ReportService{"checkout-api", Health::passing, ""})), "done");
  EXPECT_TRUE(writing_) << "its deadline";
}

TEST_F(LocalMemberTest, NotesNeverCrowdOutServices) {
  start(false);
  std::size_t count = 0;
  while (outcome(offer({.id = sample::client_id(count), .note = std::string(256, 'n')})) ==
         "done") {
    ++count;
  }
  const gossip::MemberTable& members = member_->node().members();
  const gossip::Slot self = *members.find("a"_host);
  EXPECT_GT(count, 500U);
  EXPECT_EQ(services_of(members, self).size(), count);
  EXPECT_LT(members.facts().bytes_of(self), 80'000U);
}

TEST_F(LocalMemberTest, AReportCountsForOneTtlOnly) {
  offer({.checks = {{.id = "import", .ttl = 1min}, {.id = "export", .ttl = 1min}}});
  EXPECT_THAT(outcome(give(ReportService{"checkout-api", Health::passing, ""})),
              HasSubstr("allowed: checkout-api:import, checkout-api:export"));
  give(ReportService{"checkout-api:import", Health::passing, ""});
  EXPECT_EQ(state(), "critical: export");
}

TEST_F(LocalMemberTest, AnEditedCheckKeepsItsResultUntilItsServiceMoves) {
  Service service{.id = "checkout-api",
                  .name = "checkout-api",
                  .port = 8443,
                  .check = {.type = CheckType::http, .target = "http:///health"}};
  give(ConfigureServices{{service}});
  found(Health::passing, "status 200");

  service.check.interval = 30s;
  give(ConfigureServices{{service}});
  EXPECT_EQ(state(), "passing: status 200");
  EXPECT_EQ(seen<StartCheck>().back().check, service.check);
  EXPECT_TRUE(seen<StartCheck>().back().has_passed) << "one miss is not enough";

  service.check.target = "http:///healthz";
  offer(service);
  EXPECT_EQ(state(), "passing: status 200");
  EXPECT_FALSE(seen<StartCheck>().back().has_passed) << "the new page decides at once";

  service.check.timeout = 9s;
  configured_ = {{service.id, service}};
  give(PlanRestart{});
  restart_after(2s);
  EXPECT_EQ(state(), "passing: status 200");

  service.port = 9443;
  offer(service);
  EXPECT_EQ(state(), "critical: not checked yet");
}

TEST_F(LocalMemberTest, AResultFollowsItsCheckWhenIdsShift) {
  offer({.port = 8443,
         .checks = {{.id = "1", .check = {.type = CheckType::http}},
                    {.id = "2", .check = {.type = CheckType::tcp}}}});
  found(Health::critical, "status 503", "1");
  found(Health::passing, "open", "2");

  offer(
      {.port = 8443, .checks = {{.id = "1", .check = {.type = CheckType::tcp, .interval = 1min}}}});

  EXPECT_EQ(state(), "passing: open");
}

TEST_F(LocalMemberTest, ALongerTtlCountsFromTheLastReport) {
  give(ConfigureServices{{{.id = "checkout-api", .name = "checkout-api", .ttl = 10s}}});
  run_for(9s);

  give(ConfigureServices{{{.id = "checkout-api", .name = "checkout-api", .ttl = 1min}}});

  run_for(50s);
  EXPECT_EQ(health(), Health::passing);
  run_for(1s);
  EXPECT_EQ(health(), Health::critical);
}

TEST_F(LocalMemberTest, ACheckWithoutATimeToRemovalRemovesNothing) {
  offer({.checks = {{.id = "live", .ttl = 1h, .health = Health::passing, .remove_after = 1min},
                    {.id = "ready", .ttl = 1h}}});
  run_for(100s);
  EXPECT_TRUE(is_offered());

  give(ReportCheck{"checkout-api", "live", Health::critical, ""});
  give(DeregisterCheck{"checkout-api", "live"});
  run_for(100s);
  EXPECT_TRUE(is_offered());
}

TEST_F(LocalMemberTest, ACheckRemovesItsServiceAtItsOwnTimeWhateverTheOthersDo) {
  offer({.checks = {{.id = "ready", .ttl = 1h, .health = Health::passing, .remove_after = 24h},
                    {.id = "live", .ttl = 1h, .note = "deadlock", .remove_after = 1min}}});
  restart_after(10min, /*is_crash=*/true);
  run_for(30s);
  give(ReportCheck{"checkout-api", "ready", Health::critical, "no database"});
  give(RegisterCheck{"checkout-api", {.id = "queue", .ttl = 1h}});

  run_for(30s - 1ms);
  EXPECT_TRUE(is_offered());
  run_for(1ms);
  EXPECT_FALSE(is_offered());
  EXPECT_THAT(warnings(),
              testing::Contains("the service 'checkout-api' was critical for 1m, so this member no "
                                "longer offers it (check 'live': deadlock)"));
}

TEST_F(LocalMemberTest, TheTimeToRemovalBeginsAgainAfterARecoveryARegistrationOrADrain) {
  const Service service{.checks = {{.id = "live", .ttl = 1h, .remove_after = 1min}}};
  offer(service);
  run_for(59s);
  give(ReportCheck{"checkout-api", "live", Health::warning, ""});
  give(ReportCheck{"checkout-api", "live", Health::critical, ""});
  run_for(59s);
  ASSERT_TRUE(is_offered());
  offer(service);
  run_for(59s);
  give(Drain{"checkout-api", "deploy"});
  run_for(5min);
  give(Resume{"checkout-api"});

  run_for(59s);
  EXPECT_TRUE(is_offered());
  run_for(1s);
  EXPECT_FALSE(is_offered());
}

TEST_F(LocalMemberTest, ServicesAboveTheLimitAtTheStartMayStayButNotGrow) {
  const Tags meta = {{"routes", std::string(3000, 'r')}};
  for (std::size_t i = 0; i < 19; ++i) offer({.id = sample::client_id(i), .meta = meta});
  ConfigureServices reload;
  for (const std::string id : {"cache", "mail", "search"}) {
    reload.services.push_back(configured_[id] = {.id = id, .name = id, .meta = meta});
  }

  restart_after(1s);

  EXPECT_THAT(warnings(), testing::Contains(HasSubstr("above the limit of 61440")));
  EXPECT_EQ(outcome(give(reload)), "done");
  EXPECT_EQ(outcome(offer({.id = sample::client_id(0), .meta = meta})), "done");
  EXPECT_THAT(outcome(offer()), HasSubstr("too long in total"));
}

// --- Drains of absent services ---------------------------------------------------------------

class WaitingDrainTest : public LocalMemberTest {
 protected:
  void drain_and_deregister(const std::string& id = "checkout-api",
                            const std::string& name = "checkout-api") {
    give(RegisterService{{.id = id, .name = name}});
    give(Drain{id, "deploy"});
    give(DeregisterService{id});
  }

  Service checkout_{.id = "checkout-api", .name = "checkout-api", .port = 8443};
};

TEST_F(WaitingDrainTest, AppliesAgainAfterACrashAndThenNoLongerExpires) {
  drain_and_deregister();
  restart_after(1h, /*is_crash=*/true);
  EXPECT_FALSE(is_offered());
  EXPECT_EQ(member_->drains().at(0).expires, WallTime((now_ + 167h).time_since_epoch()));

  offer();
  restart_after(200h, /*is_crash=*/true);

  EXPECT_EQ(state(), "critical: drained: deploy");
  ASSERT_EQ(member_->drains().size(), 1U);
  EXPECT_FALSE(member_->drains().front().expires);
}

TEST_F(WaitingDrainTest, OutlastsAFileThatIsMissingAtAReloadOrAStart) {
  give(ConfigureServices{{checkout_}});
  give(Drain{"checkout-api", "deploy"});
  give(ConfigureServices{});
  give(ConfigureServices{{checkout_}});
  EXPECT_EQ(state(), "critical: drained: deploy");

  restart_after(1s);
  EXPECT_FALSE(is_offered());
  configured_ = {{checkout_.id, checkout_}};
  restart_after(1s);
  restart_after(1s, /*is_crash=*/true);
  EXPECT_EQ(state(), "critical: drained: deploy");
}

TEST_F(WaitingDrainTest, OutlastsTheProgramThatServes) {
  for (const bool is_stored : {true, false}) {
    const HoldService hold{
        .holder = "worker", .key = "1", .service = checkout_, .outlasts_restart = is_stored};
    give(hold);
    give(Drain{"checkout-api", "deploy"});
    give(ReleaseService{"worker"});
    give(hold);
    restart_after(1s, /*is_crash=*/true);
    run_for(10s);
    EXPECT_FALSE(is_offered());
    give(hold);
    EXPECT_EQ(state(), "critical: drained: deploy");

    give(Resume{"checkout-api"});
    restart_after(1s, /*is_crash=*/true);
    EXPECT_TRUE(member_->drains().empty());
  }
}

TEST_F(WaitingDrainTest, AResumeEndsItAndIsAnsweredWhenThatIsStored) {
  drain_and_deregister();
  while (writing_) end_write();
  const CommandId first = give(Resume{"checkout-api"});
  fail_write();
  EXPECT_THAT(outcome(first), HasSubstr("not stored"));

  const CommandId again = give(Resume{"checkout-api"});
  EXPECT_EQ(outcome(again), "waits");
  end_write();

  EXPECT_EQ(outcome(again), "done");
  EXPECT_EQ(disk_, ServiceRows());
  EXPECT_THAT(outcome(give(Drain{"checkout-api", ""})), HasSubstr("offers no service"));
  offer();
  EXPECT_EQ(health(), Health::passing);
}

TEST_F(WaitingDrainTest, ExpiresAWeekAfterItWasLastAskedFor) {
  drain_and_deregister();
  restart_after(100h);
  give(Drain{"checkout-api", "new disk"});
  restart_after(168h - 2s);

  run_for(1s);
  EXPECT_EQ(member_->drains().at(0).reason, "new disk");
  run_for(1s);
  EXPECT_TRUE(member_->drains().empty());
  EXPECT_THAT(warnings(), testing::Contains(HasSubstr("'checkout-api' has ended, because")));
}

TEST_F(WaitingDrainTest, ManyIdsOfOneNameDoNotEndTheDrainOfAnother) {
  drain_and_deregister();
  for (std::size_t i = 0; i < WaitingDrains::count_max; ++i) {
    run_for(1ms);
    drain_and_deregister(sample::client_id(i), "importer");
    while (writing_) end_write();
  }

  EXPECT_EQ(disk_.size(), WaitingDrains::count_max);
  EXPECT_THAT(warnings(), testing::Contains(HasSubstr(sample::client_id(0) + "' has ended")));
  offer();
  EXPECT_EQ(state(), "critical: drained: deploy");
}

// --- Held services ---------------------------------------------------------------------------

class HeldServiceTest : public LocalMemberTest {
 protected:
  std::string hold(const std::string& holder, Service service = {.port = 8443, .ttl = 10s}) {
    service.id = service.name = "checkout-api";
    return outcome(give(HoldService{.holder = holder, .key = "1", .service = std::move(service)}));
  }
};

TEST_F(HeldServiceTest, LastsUntilItsLastHolderHasGoneAndNeverWaitsForTheDisk) {
  EXPECT_EQ(hold("worker-1"), "done");
  EXPECT_EQ(hold("worker-10"), "done");

  give(ReleaseService{"worker-1"});
  give(ReleaseService{"worker-10", "2"});
  EXPECT_TRUE(is_offered());
  EXPECT_EQ(outcome(give(ReleaseService{"worker-10", "1"})), "done");
  EXPECT_FALSE(is_offered());
  restart_after(1s);
  EXPECT_FALSE(is_offered());
}

TEST_F(HeldServiceTest, LapsesWithoutRenewalsAndReturnsWithTheNext) {
  hold("worker");
  run_for(9s);
  hold("worker");
  run_for(9s);
  EXPECT_TRUE(is_offered());

  run_for(1s);
  EXPECT_FALSE(is_offered());
  hold("worker");
  EXPECT_TRUE(is_offered());
}

TEST_F(HeldServiceTest, ReturnsFromALapseAsLastReported) {
  hold("worker-1");
  run_for(5s);
  hold("worker-2");
  run_for(6s);
  give(ReportService{"checkout-api", Health::critical, "database is down"});
  run_for(1min);
  EXPECT_FALSE(is_offered());

  hold("worker-1");
  EXPECT_EQ(state(), "critical: database is down");
  give(ReportService{"checkout-api", Health::passing, "recovered"});
  hold("worker-2");
  EXPECT_EQ(state(), "passing: recovered");
}

TEST_F(HeldServiceTest, ALapseIsNoReportToATtl) {
  const Service service{.ttl = 10s, .checks = {{.id = "queue", .ttl = 1min}}};
  hold("worker", service);
  give(ReportService{"checkout-api", Health::passing, ""});

  run_for(55s);
  hold("worker", service);
  EXPECT_EQ(health(), Health::passing);
  run_for(5s);
  EXPECT_EQ(health(), Health::critical);

  give(ReportService{"checkout-api", Health::passing, ""});
  run_for(61s);
  hold("worker", service);
  EXPECT_EQ(state(), "critical: no report from it for 1m");
}

TEST_F(HeldServiceTest, ANewProgramDoesNotInheritTheReportOfALapsedOne) {
  for (const bool has_ended : {false, true}) {
    hold("before");
    give(ReportService{"checkout-api", Health::passing, "warm"});
    run_for(1min);
    if (has_ended) give(ReleaseService{"before"});

    const std::string holder = has_ended ? "before" : "after";
    hold(holder, {.port = 8443, .health = Health::critical, .note = "loading"});

    EXPECT_EQ(state(), "critical: loading");
    give(ReleaseService{holder});
  }
}

TEST_F(HeldServiceTest, TakesAReturningHoldersReportUnlessItHasOne) {
  const auto reported = [](Health health, const std::string& note) {
    return Service{.port = 8443,
                   .health = health,
                   .note = note,
                   .annotations = {{reported_annotation, "true"}}};
  };
  hold("silent");

  hold("reporter", reported(Health::critical, "database is down"));
  EXPECT_EQ(state(), "critical: database is down");
  EXPECT_TRUE(member_->services().at("checkout-api").annotations.empty());

  give(ReportService{"checkout-api", Health::passing, "recovered"});
  restart_after(1s);
  hold("reporter", reported(Health::critical, "database is down"));
  EXPECT_EQ(state(), "passing: recovered");
}

TEST_F(HeldServiceTest, DoesNotLapseWhileItsAgentIsPaused) {
  hold("worker");

  now_ += 1min;
  run_for(9s);

  EXPECT_TRUE(is_offered());
  run_for(1s);
  EXPECT_FALSE(is_offered());
}

TEST_F(HeldServiceTest, KeepsItsDrainWhileItsProgramIsPaused) {
  hold("worker");
  give(Drain{"checkout-api", "gdb"});

  run_for(5min);

  EXPECT_EQ(state(), "critical: drained: gdb");
  give(Resume{"checkout-api"});
  run_for(10s);
  EXPECT_FALSE(is_offered());
}

TEST_F(HeldServiceTest, HasTheFieldsOfTheNewestHolderWhateverOthersRenew) {
  const Service older{.port = 8443, .tags = {"v1"}};
  hold("worker-1", older);
  hold("worker-2", {.port = 8443, .tags = {"v2"}});

  hold("worker-1", older);

  EXPECT_THAT(member_->services().at("checkout-api").tags, ElementsAre("v2"));
}

TEST_F(HeldServiceTest, GetsTheFieldsOfAnOlderHolderBackButKeepsItsHealth) {
  const auto tags = [this] { return member_->services().at("checkout-api").tags; };
  hold("worker-1", {.port = 8443, .tags = {"v1"}, .note = "starting"});
  hold("worker-2", {.port = 8443, .tags = {"v2"}, .ttl = 10s});
  hold("worker-3", {.port = 8443, .tags = {"v3"}});
  give(ReportService{"checkout-api", Health::warning, "slow"});

  give(ReleaseService{"worker-3"});
  EXPECT_THAT(tags(), ElementsAre("v2"));
  run_for(10s);
  EXPECT_THAT(tags(), ElementsAre("v1"));
  EXPECT_EQ(state(), "warning: slow");
}

TEST_F(HeldServiceTest, WaitsAWhileForItsHolderAfterARestart) {
  for (const bool is_crash : {false, true}) {
    hold("before", {.port = 8443});
    restart_after(1min, is_crash);
    run_for(4s);
    EXPECT_TRUE(is_offered());
    hold("after", {.port = 8443});
    run_for(1h);
    EXPECT_TRUE(is_offered());

    restart_after(1s, is_crash);
    run_for(5s);
    EXPECT_FALSE(is_offered());
  }
}

TEST_F(HeldServiceTest, WaitsAWhileForAHolderThatWasDisconnected) {
  hold("before", {.port = 8443});
  give(ReleaseService{.holder = "before", .may_return = true});
  run_for(4s);
  EXPECT_TRUE(is_offered());

  hold("after");
  give(ReleaseService{"after"});

  EXPECT_FALSE(is_offered()) << "the wait ended when the holder returned";
}

TEST_F(HeldServiceTest, OneThatItsOwnProcessHoldsIsNotStored) {
  offer({.port = 8443});
  give(HoldService{.holder = "self",
                   .key = "0",
                   .service = {.id = "checkout-api", .name = "checkout-api", .port = 8443},
                   .outlasts_restart = false});

  restart_after(1s);

  EXPECT_FALSE(is_offered());
}

TEST_F(HeldServiceTest, IsNeitherReplacedNorRemovedByOthers) {
  hold("worker");

  EXPECT_THAT(hold("other", {.port = 9000}), HasSubstr("belongs to 'checkout-api' at port 8443"));
  EXPECT_THAT(outcome(offer()), HasSubstr("a running program serves"));
  EXPECT_THAT(outcome(give(DeregisterService{"checkout-api"})), HasSubstr("drain it"));
  EXPECT_THAT(outcome(give(HoldService{"worker", "1", {.id = "cache", .name = "cache"}})),
              HasSubstr("holds 'checkout-api'"));
}

TEST_F(HeldServiceTest, YieldsToTheConfiguration) {
  hold("worker");

  give(ConfigureServices{{{.id = "checkout-api", .name = "checkout-api", .port = 8443}}});

  EXPECT_THAT(hold("worker"), HasSubstr("the configured service"));
  give(ReleaseService{"worker"});
  run_for(1min);
  EXPECT_TRUE(is_offered());
}

TEST_F(HeldServiceTest, HoldsAreLimitedButCanStillBeRenewed) {
  for (std::size_t i = 0; i < ServiceHolds::holds_max; ++i) hold(std::to_string(i));

  EXPECT_THAT(hold("another"), HasSubstr("allowed: 4096"));
  EXPECT_EQ(hold("0"), "done");
}

}  // namespace
}  // namespace rollcall::member
