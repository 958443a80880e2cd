// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/doctor/judgement.hpp"

#include <algorithm>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/sample_names_test.hpp"

namespace rollcall::cli::doctor {
namespace {

using namespace std::chrono_literals;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

/// Three members on three machines, all well.
DoctorFacts healthy() {
  AgentFacts agent{
      .name = "n1"_host,
      .address = "10.0.0.1:7420",
      .version = "0.5.0",
      .sealed = true,
      .protocol_speaks = 2,
      .protocol_cluster = 2,
      .descriptors_max = 8192,
      .members = {{.name = "n1"_host, .address = "10.0.0.1:7420", .version = "0.5.0"},
                  {.name = "n2"_host, .address = "10.0.0.2:7420", .version = "0.5.0"},
                  {.name = "n3"_host, .address = "10.0.0.3:7420", .version = "0.5.0"}},
      .outlooks = {{.member = "n1"_host, .paths = {{.member = "n2"_host}, {.member = "n3"_host}}},
                   {.member = "n2"_host, .paths = {{.member = "n1"_host}, {.member = "n3"_host}}},
                   {.member = "n3"_host, .paths = {{.member = "n1"_host}, {.member = "n2"_host}}}}};
  return {.http = "127.0.0.1:7480",
          .agent = std::move(agent),
          .data = DirectoryFacts{.path = "/data", .user = "rollcall", .free_bytes = 5ULL << 30U},
          .interface = InterfaceFacts{.name = "eth0"},
          .clock_synchronised = true};
}

/// "warning MTU: 1400 on eth0 …" and its commands, of each check that found something.
std::string complaints(const DoctorFacts& facts) {
  std::string text;
  for (const Finding& finding : judge(facts)) {
    if (finding.verdict == Verdict::ok) continue;
    text +=
        std::string(to_text(finding.verdict)) + " " + finding.check + ": " + finding.text + "\n";
    for (const Advice& advice : finding.advice) {
      if (!advice.command.empty()) text += "  " + advice.command + "\n";
    }
  }
  return text;
}

PathFacts& path(DoctorFacts& facts, const std::string& from, const std::string& to) {
  auto& paths = std::ranges::find(facts.agent->outlooks, from, &OutlookFacts::member)->paths;
  return *std::ranges::find(paths, to, &PathFacts::member);
}

TEST(DoctorJudgement, HasNothingToSayWhereAllIsWell) {
  EXPECT_EQ(complaints(healthy()), "");
}

TEST(DoctorJudgement, MissesAShortLivedMemberOnlyWhileItVotes) {
  DoctorFacts facts = healthy();
  facts.agent->members.push_back({.name = "n4"_host, .state = "failed", .is_short_lived = true});
  EXPECT_EQ(complaints(facts), "");

  facts.agent->voters = {"n1"_host, "n2"_host, "n4"_host};
  EXPECT_THAT(complaints(facts), HasSubstr("wrong members: <n4> failed"_named));
}

TEST(DoctorJudgement, ObjectsToAVoterThatRunsButDoesNotWork) {
  DoctorFacts facts = healthy();
  facts.agent->not_to_restart = "db2 (runs, but stores nothing)";
  EXPECT_THAT(complaints(facts), AllOf(HasSubstr("wrong cluster: "), HasSubstr("stores nothing")));
}

TEST(DoctorJudgement, AdvisesToSaveBothHistoriesOfAFork) {
  DoctorFacts facts = healthy();
  facts.agent->fork = facts.agent->undecided = "the Raft log has forked";
  EXPECT_THAT(complaints(facts), AllOf(HasSubstr("wrong history: "), HasSubstr("backup --local"),
                                       Not(HasSubstr("rollcall voters"))));
}

TEST(DoctorJudgement, NamesVotersWithoutADiskBesideOneWithADisk) {
  DoctorFacts facts = healthy();
  facts.agent->voters = {"db1", "db2", "db3"};
  facts.agent->voters_in_memory = {"db2", "db3"};
  EXPECT_THAT(complaints(facts), AllOf(HasSubstr("wrong voters: "), HasSubstr("on no disk: db2")));

  facts.agent->voters_in_memory = facts.agent->voters;
  EXPECT_THAT(complaints(facts), Not(HasSubstr("on no disk")));
}

TEST(DoctorJudgement, SaysWhichOfTwoClustersIsTheCopy) {
  DoctorFacts facts = healthy();
  facts.agent->cluster_id = "1b";
  facts.agent->other_clusters = {{.id = "1c", .member = "db9", .is_copy = true}};
  EXPECT_THAT(complaints(facts), AllOf(HasSubstr("db9"), HasSubstr("that one is a restored")));

  facts.agent->other_clusters[0].id = "1a";
  EXPECT_THAT(complaints(facts), HasSubstr("this one is a restored"));
}

TEST(DoctorJudgement, WarnsBeforeALimitIsReached) {
  DoctorFacts facts = healthy();
  facts.agent->limits = {{"members", 199'999, 250'000}};
  EXPECT_EQ(complaints(facts), "");
  facts.agent->limits = {{"members", 200'000, 250'000}};
  EXPECT_THAT(complaints(facts), HasSubstr("warning limits: the limit 'members' is 250000"));
  facts.agent->limits = {{"groups", 10'000, 10'000}};
  EXPECT_THAT(complaints(facts), HasSubstr("wrong limits: "));
  const auto findings = judge(facts);
  EXPECT_THAT(std::ranges::find(findings, "limits", &Finding::check)->advice.back().what,
              HasSubstr("upgraded"));
}

TEST(DoctorJudgement, WarnsBeforeTheAgentReachesALimitOfItsOwn) {
  DoctorFacts facts = healthy();
  facts.agent->agent_limits = {{"watches", 12, 65'536}, {"open_files", 7000, 8192}};
  EXPECT_EQ(complaints(facts),
            "warning limits: this agent's limit 'open_files' is 8192, and 7000 are in use\n"
            "  systemctl edit rollcall\n");
}

TEST(DoctorJudgement, NamesUnownedShardsOfAGroupInUseBeforeThoseOfRetiredOnes) {
  DoctorFacts facts = healthy();
  facts.agent->shards = {{.group = "orders", .shards = 64, .workers = 2, .draining = 1}};
  EXPECT_EQ(complaints(facts), "");

  facts.agent->shards.resize(100, {.group = "old", .shards = 8, .unowned = 8});
  facts.agent->shards.push_back(
      {.group = "clicks", .shards = 4, .unowned = 4, .workers = 1, .draining = 1});
  EXPECT_THAT(complaints(facts),
              AllOf(HasSubstr("owner: clicks (4 of 4, all workers are drained), old (8 of 8, no "
                              "workers)"),
                    HasSubstr("and 95 more groups"), HasSubstr("group resume")));
}

TEST(DoctorJudgement, NamesAGroupWhoseShardsDoNotMove) {
  DoctorFacts facts = healthy();
  facts.agent->shards = {{.group = "orders", .shards = 64, .workers = 2, .stuck_for = 5s}};
  EXPECT_EQ(complaints(facts), "");
  facts.agent->shards[0].stuck_for = 25'500ms;
  EXPECT_THAT(complaints(facts), HasSubstr("not released in orders (25s)"));
  facts.agent->shards[0].condemned = 1;
  EXPECT_THAT(complaints(facts), HasSubstr("orders (1 condemned worker)"));
}

TEST(DoctorJudgement, NamesAMemberThatCannotApplyTheLog) {
  DoctorFacts facts = healthy();
  facts.agent->cannot_apply = {"db4"};
  EXPECT_THAT(complaints(facts), AllOf(HasSubstr("wrong raft-log: "), HasSubstr("db4")));
}

TEST(DoctorJudgement, NamesAMemberThatIsRefusedAsTooOld) {
  DoctorFacts facts = healthy();
  facts.agent->outdated_absent = {"db4"};
  EXPECT_THAT(complaints(facts), AllOf(HasSubstr("wrong versions: "), HasSubstr("db4")));
  facts.agent->shut_out = true;
  EXPECT_THAT(complaints(facts), testing::Not(HasSubstr("key-file")));
}

TEST(DoctorJudgement, SaysWhyALearnerIsStuck) {
  DoctorFacts facts = healthy();
  facts.agent->stuck_learners = {"db4 (runs, but stores nothing)"};
  EXPECT_THAT(complaints(facts), AllOf(HasSubstr("warning learners: "), HasSubstr("db4 (runs")));
}

TEST(DoctorJudgement, ComparesTheElectionTimeoutWithTheRoundTrips) {
  DoctorFacts facts = healthy();
  facts.agent->farthest_voters = {"n1"_host, "n3"_host, 300ms};
  facts.agent->election_timeout = 300ms;
  EXPECT_THAT(complaints(facts), HasSubstr("warning elections: "));

  facts.agent->election_timeout = 900ms;
  EXPECT_EQ(complaints(facts), "");
}

TEST(DoctorJudgement, SaysThatTheInterfaceIsDown) {
  DoctorFacts facts = healthy();
  facts.interface->is_running = false;
  EXPECT_EQ(complaints(facts), "wrong interface: eth0 is down\n  ip link set eth0 up\n");
}

TEST(DoctorJudgement, WarnsOfAnIntroducerThatWouldNotWait) {
  DoctorFacts facts = healthy();
  facts.agent->risks_second_log = true;
  EXPECT_THAT(complaints(facts), HasSubstr("warning founding: "));
}

TEST(DoctorJudgement, SaysWhatToStartWhereNoAgentAnswers) {
  const DoctorFacts facts{.http = "127.0.0.1:7480",
                          .agent_trouble = "no agent answers at 127.0.0.1:7480",
                          .agent_todo = "start one"};
  EXPECT_EQ(complaints(facts),
            "wrong agent: no agent answers at 127.0.0.1:7480\n"
            "  rollcall doctor --config /etc/rollcall/rollcall.yaml\n");
}

/// It is ready, and begins a cluster of its own.
TEST(DoctorJudgement, SaysThatAnIntroducerFoundNobody) {
  DoctorFacts facts = healthy();
  facts.agent->phase = "alone";
  EXPECT_EQ(complaints(facts), "") << "it was told to join nobody";
  facts.agent->seeds = {"10.0.0.1", "<n1>:7420"_named};
  EXPECT_EQ(complaints(facts), "") << "or only itself";
  facts.agent->seeds = {"10.0.0.1", "db1:7420", "db2:7420"};
  EXPECT_THAT(complaints(facts),
              HasSubstr("warning cluster: no other member was found at db1:7420"));
}

TEST(DoctorJudgement, UsesTheKeyThatIsThere) {
  DoctorFacts facts = healthy();
  facts.agent->sealed = false;
  EXPECT_THAT(complaints(facts), HasSubstr("  rollcall keygen\n"));
  facts.agent->has_key_file = true;
  EXPECT_THAT(complaints(facts), HasSubstr("  rollcall keys use ID\n"));
}

TEST(DoctorJudgement, TellsTheWayIntoTheCluster) {
  DoctorFacts facts = healthy();
  facts.agent->not_ready = "a voter is missing";
  EXPECT_EQ(complaints(facts), "wrong cluster: a voter is missing\n  rollcall voters\n");
  facts.agent->not_ready = facts.agent->not_member = "its phase is joining";
  EXPECT_EQ(complaints(facts), "wrong cluster: its phase is joining\n  rollcall join HOST:7420\n");
  facts.agent->phase = "aside";
  EXPECT_THAT(complaints(facts),
              AllOf(HasSubstr("  ip -s link\n"), Not(HasSubstr("rollcall join"))));
  facts.agent->phase = "conflict";
  EXPECT_THAT(complaints(facts), HasSubstr("  rollcall members\n"));
  facts.agent->faults = 1;
  EXPECT_THAT(complaints(facts), HasSubstr("/v1/faults\n"));
  facts.agent->shut_out = true;
  EXPECT_THAT(complaints(facts), HasSubstr("  rollcall config get key-file\n"));
}

TEST(DoctorJudgement, DoesNotJudgeMembersByTheListOfOneThatStandsAside) {
  DoctorFacts facts = healthy();
  facts.agent->phase = "aside";
  facts.agent->members[0].state = "failed";
  facts.agent->members[1].state = "suspect";
  EXPECT_EQ(complaints(facts),
            "warning members: not checked: this member stands aside, so its list is out of date\n"
            "warning reachability: not checked: this member stands aside\n");
}

TEST(DoctorJudgement, SuspectsItsOwnNetworkIfItHearsNobody) {
  DoctorFacts facts = healthy();
  facts.agent->outlooks.resize(1);
  facts.agent->members[1].state = "suspect";
  facts.agent->members[2].state = "failed";
  EXPECT_THAT(complaints(facts),
              HasSubstr("warning reachability: this member hears no other member\n  ip -s link\n"));

  facts.agent->members[1].state = facts.agent->members[2].state = "left";
  EXPECT_EQ(complaints(facts), "");
}

TEST(DoctorJudgement, NamesEachWayThatIsClosed) {
  DoctorFacts facts = healthy();
  path(facts, "n2"_host, "n3"_host).stream = false;
  path(facts, "n3"_host, "n2"_host).heard = false;  // what n2 sends does not arrive

  EXPECT_EQ(complaints(facts),
            "wrong reachability: <n2> does not reach <n3> over UDP and TCP\n"
            "  ufw allow from 10.0.0.2 to any port 7420\n"_named);

  path(facts, "n2"_host, "n3"_host).stream = true;
  path(facts, "n1"_host, "n2"_host).stream = false;
  EXPECT_THAT(complaints(facts),
              HasSubstr("<n1> does not reach <n2> over TCP, <n2> does not reach <n3> "
                        "over UDP\n"_named));
}

TEST(DoctorJudgement, ReportsADeadMemberOnceAndNotAsAFirewall) {
  DoctorFacts facts = healthy();
  facts.agent->members[2].state = "failed";
  facts.agent->outlooks.pop_back();
  for (const std::string& from : {"n1"_host, "n2"_host}) {
    path(facts, from, "n3"_host) = {
        .member = "n3"_host, .stream = false, .heard = false, .state = "failed"};
  }
  EXPECT_EQ(complaints(facts), "wrong members: <n3> failed\n  rollcall force-leave <n3>\n"_named);
}

TEST(DoctorJudgement, TellsWhenOthersHaveGivenAMemberUp) {
  DoctorFacts facts = healthy();
  path(facts, "n2"_host, "n3"_host).state = "failed";
  EXPECT_EQ(complaints(facts),
            "wrong reachability: <n3> is alive for this agent, but failed for others\n"_named);
}

TEST(DoctorJudgement, AnOpenClusterIsFineOnOneMachineOnly) {
  DoctorFacts facts = healthy();
  facts.agent->sealed = false;
  EXPECT_EQ(complaints(facts),
            "warning encryption: none: anyone who can reach 10.0.0.1:7420 can read the traffic and "
            "become a member\n"
            "  rollcall keygen\n");

  facts.agent->address = "127.0.0.1:7420";
  EXPECT_EQ(complaints(facts), "");
}

TEST(DoctorJudgement, AnApiForEverybodyIsWrong) {
  DoctorFacts facts = healthy();
  facts.agent->http = "0.0.0.0:7480";
  EXPECT_THAT(complaints(facts),
              HasSubstr("wrong API: anyone who can reach 0.0.0.0:7480 can do what"));

  facts.agent->http_asks = true;
  EXPECT_THAT(complaints(facts), HasSubstr("warning API: it does not use TLS"));

  facts.agent->http_tls = true;
  EXPECT_EQ(complaints(facts), "");
}

TEST(DoctorJudgement, AdvisesGoingBackOnlyIfTheClusterHasSkippedARelease) {
  DoctorFacts facts = healthy();
  const auto step = [&facts] {
    const std::vector<Finding> all = judge(facts);
    return std::ranges::find(all, "versions", &Finding::check)->advice.at(0).what;
  };
  facts.agent->members[0].version = "0.3.0";
  EXPECT_THAT(step(), HasSubstr("to the version of the others"));
  facts.agent->members[1].version = "0.3.0";
  EXPECT_THAT(step(), HasSubstr("install 0.4.0"));

  facts = healthy();
  facts.agent->outdated_absent = {"db4", "db5", "db6", "db7"};
  EXPECT_THAT(step(), HasSubstr("to the version of the others"));
  facts.agent->shut_out = true;
  EXPECT_THAT(step(), HasSubstr("install 0.4.0"));

  facts = healthy();
  facts.agent->awaits_switch = true;
  EXPECT_THAT(step(), HasSubstr("upgrade and start them"));
}

TEST(DoctorJudgement, SaysWhoRunsWhichVersion) {
  DoctorFacts facts = healthy();
  facts.agent->members[1].version = "";
  facts.agent->protocol_cluster = 1;
  EXPECT_THAT(complaints(facts),
              HasSubstr("warning versions: 0.5.0 on <n1>, <n3>; unknown on <n2>; the cluster uses "
                        "protocol 1 until all members support 2\n"_named));
}

TEST(DoctorJudgement, FindsWhoseClockIsWrong) {
  DoctorFacts facts = healthy();
  facts.agent->outlooks[2].clock_ahead = -90s;
  facts.agent->outlooks.push_back({.member = "n4"_host});
  EXPECT_EQ(complaints(facts),
            "warning clock: the clock of <n3> differs from the others by 1m30s\n"
            "  timedatectl set-ntp true\n"_named);
  facts.agent->outlooks.pop_back();
  facts.agent->outlooks[2].clock_ahead = 5s;
  EXPECT_THAT(complaints(facts), HasSubstr("the clock of <n3> differs"_named))
      << "n2 agrees with this one";

  for (OutlookFacts& outlook : facts.agent->outlooks) outlook.clock_ahead = 5s;
  EXPECT_THAT(complaints(facts), HasSubstr("the clock of this machine differs from the others by"));
}

TEST(DoctorJudgement, DoesNotTakeALateAnswerForAWrongClock) {
  DoctorFacts facts = healthy();
  facts.agent->outlooks[2].clock_ahead = -1500ms;
  facts.agent->outlooks[2].answer_time = 1600ms;
  EXPECT_EQ(complaints(facts), "");

  facts.agent->outlooks[2].clock_ahead = -6600ms;
  EXPECT_THAT(complaints(facts), HasSubstr("<n3> differs from the others by 5.0s"_named));
}

TEST(DoctorJudgement, LooksAtThisMachine) {
  DoctorFacts facts = healthy();
  facts.agent->descriptors_max = 64;
  facts.data->denied = "/data/raft.db";
  facts.interface->mtu = 1400;
  facts.lacks_pidfd = true;
  const std::string found = complaints(facts);
  EXPECT_THAT(found, HasSubstr("warning witness: pidfd_open is not available"));
  EXPECT_THAT(found,
              HasSubstr("wrong open files: the agent may open 64, and 3 members need up to"));
  EXPECT_THAT(found, HasSubstr("the agent's user rollcall may not write to /data/raft.db"));
  EXPECT_THAT(found, HasSubstr("  chown -R rollcall /data && chmod -R u+rwX /data\n"));
  EXPECT_THAT(found, HasSubstr("  ip link set eth0 mtu 1500\n"));

  facts = healthy();
  facts.data->free_bytes = 50ULL << 20U;
  EXPECT_THAT(complaints(facts), HasSubstr("wrong data directory: /data has only 50 MiB left"));
  facts.data->free_bytes = 500ULL << 20U;
  EXPECT_THAT(complaints(facts), HasSubstr("warning data directory: /data has only 500 MiB left"));
  facts.data->damaged = "/data/raft.db";
  EXPECT_THAT(complaints(facts), HasSubstr("wrong data directory: /data/raft.db is damaged"));
  facts.data->trouble = "No such file or directory";
  EXPECT_THAT(complaints(facts), HasSubstr("  install -d -m 700 -o USER /data\n"));
}

TEST(DoctorJudgement, NamesLeasesThatWereLostLatelyButNoPlannedDrain) {
  DoctorFacts facts = healthy();
  facts.agent->losses = {{"scheduler", "drained", 10s}, {"backup", "not-renewed", 2h}};
  EXPECT_EQ(complaints(facts), "");

  facts.agent->losses.insert(facts.agent->losses.begin(), {"billing-export", "not-renewed", 12s});
  EXPECT_THAT(complaints(facts),
              HasSubstr("warning leases: lately lost: billing-export (not-renewed, 12s ago)\n"));
}

TEST(DoctorJudgement, TellsWhatAnAgentWouldMeetAtItsStart) {
  DoctorFacts facts{.http = "127.0.0.1:7480",
                    .start = StartFacts{.address = "10.0.0.1:7420",
                                        .seeds = {{.address = "10.0.0.2:7420"}},
                                        .sealed = true,
                                        .http = "127.0.0.1:7480"}};
  EXPECT_EQ(complaints(facts), "");

  facts.start->port_troubles = {"bind: in use"};
  facts.start->is_own_address = false;
  facts.start->seeds = {{.address = "10.0.0.2:7420", .trouble = "no answer"}};
  EXPECT_EQ(complaints(facts),
            "wrong ports: bind: in use\n"
            "  ss -lntup\n"
            "warning address: 10.0.0.1:7420 is not an address of this machine\n"
            "  ip -brief address\n"
            "wrong seeds: 10.0.0.2:7420: no answer\n");

  facts.start->begins_alone = true;
  EXPECT_THAT(complaints(facts), HasSubstr("warning seeds"));
}

}  // namespace
}  // namespace rollcall::cli::doctor
