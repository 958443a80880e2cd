// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <csignal>

#include <gmock/gmock.h>

#include "daemon/machines.hpp"

/// What every day brings: the same line on every machine, restarts, new disks, containers without
/// any, updates. One log goes on, with three voters, and nothing that was answered is lost.
namespace rollcall::test {
namespace {

class OneLogTest : public MachinesTest {};

TEST_F(OneLogTest, TheSameLineOnEveryMachineBeginsOneLog) {
  const Agents machines = prepare_machines(3, {"--begin-after", "3s"});
  for (AgentProcess* machine : machines) machine->start();
  EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
}

TEST_F(OneLogTest, ARestartedLeaderAnnouncesOnlyItsSuccessor) {
  const Agents machines = start_voters(3);
  const auto leader_at = [](const AgentProcess& at) {
    return at.get("/v1/leader").value("name", "");
  };
  AgentProcess& first = *machines[0];
  ASSERT_TRUE(eventually([&] { return are_whole(machines) && leader_at(first) == first.name(); }));
  first.signal(SIGKILL);
  first.wait();
  std::string successor;
  ASSERT_TRUE(eventually([&] {
    successor = leader_at(*machines[1]);
    return !successor.empty() && successor != first.name();
  }));

  first.start();

  std::vector<std::string> announced;
  ASSERT_TRUE(eventually([&] {
    announced.clear();
    for (const Json& event : first.events()) {
      if (event["type"] == "leader-changed") announced.push_back(event.dump());
    }
    return !announced.empty() && are_whole(machines);
  }));
  EXPECT_THAT(announced, testing::ElementsAre(testing::HasSubstr(successor + " leads")));
  for (const Json& event : first.events()) {
    EXPECT_TRUE(event["type"] != "view" || event["view"]["leader"] == successor) << event;
  }
}

/// Nobody else can have replaced it, so it catches up with a view that its dead process leads.
TEST_F(OneLogTest, TheOnlyMemberAnnouncesNoViewFromBeforeItsCrash) {
  AgentProcess& only = *start_voters(1).front();
  int before = 0;
  ASSERT_TRUE(eventually([&] {
    before = only.get("/v1/leader").value("view", 0);
    return before > 0;
  }));
  only.signal(SIGKILL);
  only.wait();

  only.start();

  std::vector<int> announced;
  ASSERT_TRUE(eventually([&] {
    for (const Json& event : only.events()) {
      if (event["type"] == "leader-changed") announced.push_back(event["view"].value("view", 0));
    }
    return !announced.empty();
  }));
  EXPECT_THAT(announced, testing::ElementsAre(testing::Gt(before)));
}

TEST_F(OneLogTest, AFounderWithANewDiskTakesItsOldPlaceAndBeginsNoSecondLog) {
  // It must be found while the others only suspect its old life.
  AgentProcess& first =
      start({.name = host_name(1), .flags = {"--begin-after", "3s", "--suspicion-time", "30s"}});
  Agents machines{&first};
  for (const std::string& name : {host_name(2), host_name(3)}) {
    machines.push_back(
        &start({.name = name, .join = {first.bind()}, .flags = {"--suspicion-time", "30s"}}));
  }
  ASSERT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
  const Json log = agreement(*machines[1])["log"];
  ASSERT_TRUE(is_done(join(*machines[1], "kept", client_a)));

  // It has no seeds: the others look for it.
  for (const int end : {SIGKILL, SIGTERM}) {
    first.signal(end);
    first.wait();
    replace_disk(first);
    first.start();

    ASSERT_TRUE(eventually([&] { return !agreement(first).value("log", "").empty(); }));
    EXPECT_EQ(agreement(first)["log"], log);
    ASSERT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
    EXPECT_EQ(ids(group(first, "kept")), std::vector<std::string>{client_a});
    const Json now = agreement(first);
    EXPECT_THAT(now["voters"], testing::Contains(host_name(1))) << now;
  }
}

/// As an orchestrator does it: one after the other, each when the one before says that it is ready.
TEST_F(OneLogTest, AnUpdateOfContainersWithoutDisksLosesNothing) {
  const Agents machines = prepare_machines(3, {"--bootstrap-expect", "3"}, AgentSetup::Data::none);
  for (AgentProcess* machine : machines) machine->start();
  ASSERT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
  const Json log = agreement(*machines[0])["log"];
  std::vector<std::string> joined;
  for (int round = 0; round < 3; ++round) {
    for (AgentProcess* machine : machines) {
      joined.push_back(std::to_string(joined.size()));
      ASSERT_TRUE(is_done(join(*machine, "kept", joined.back())));
      machine->signal(SIGTERM);
      ASSERT_EQ(machine->wait(), 0);
      machine->start();
      ASSERT_TRUE(eventually([&] { return machine->status_of("/readyz") == 200; }))
          << state_of_all(machines);
    }
  }
  EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
  EXPECT_EQ(agreement(*machines[0])["log"], log);
  EXPECT_EQ(ids(group(*machines[2], "kept", "linearizable")), joined);
}

/// As who cleans up temporary files does it.
TEST_F(OneLogTest, WhoseDirectoryIsRemovedWhileItRunsIsNotReady) {
  const Agents machines = start_voters(3);
  ASSERT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);

  replace_disk(*machines[0]);

  EXPECT_TRUE(eventually([&] { return machines[0]->status_of("/readyz") == 503; }));
  EXPECT_THAT(agreement(*machines[0])["unready"].dump(), testing::HasSubstr("was removed"));
  EXPECT_EQ(machines[1]->status_of("/readyz"), 200U);
  EXPECT_TRUE(is_done(join(*machines[0], "kept", client_a)));
  machines[0]->signal(SIGTERM);
  EXPECT_EQ(machines[0]->wait(), 0);
  machines[0]->start();
  EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
}

TEST_F(OneLogTest, WhoHasNotCaughtUpDoesNotDenyThatThereIsAGroup) {
  const Agents machines = start_voters(3);
  ASSERT_TRUE(is_done(join(*machines[0], "kept", client_a)));
  for (AgentProcess* machine : machines) machine->kill();
  machines[0]->start();
  ASSERT_TRUE(eventually([&] { return machines[0]->status_of("/healthz") == 200; }));
  for (const char* name : {"kept", "other"}) {
    const unsigned status = machines[0]->status_of(std::string("/v1/groups/") + name);
    EXPECT_TRUE(status == 503 || (status == 200 && name == std::string("kept"))) << status;
  }
  EXPECT_EQ(machines[0]->status_of("/readyz"), 503U);
  EXPECT_EQ(machines[0]->status_of("/readyz?for=membership"), 200U);
}

TEST_F(OneLogTest, AnOperatorChangesHowManyVote) {
  const Agents machines = start_voters(3);
  const auto voters_command = [&](const std::vector<std::string>& words) {
    std::vector<std::string> command{"voters", "--http", machines[2]->http()};
    command.insert(command.end(), words.begin(), words.end());
    return rollcall(command);
  };
  const RunResult one = voters_command({"1"});
  EXPECT_EQ(one.status, 0) << one.err;
  EXPECT_TRUE(eventually([&] { return voters(*machines[0]) == 1; }));
  EXPECT_EQ(voters_command({"3"}).status, 0);
  EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
  const RunResult shown = voters_command({});
  for (const std::string& name :
       {host_name(1), host_name(2), host_name(3), std::string("leader")}) {
    EXPECT_THAT(shown.out, testing::HasSubstr(name));
  }
  const RunResult even = voters_command({"2"});
  EXPECT_EQ(even.status, 2);
  EXPECT_THAT(even.err, testing::HasSubstr("1, 3 or 5"));
}

TEST_F(OneLogTest, ANumberOfVotersThatIsEditedLaterIsAWarning) {
  const Agents machines = start_voters(3);
  machines[0]->signal(SIGTERM);
  machines[0]->wait();
  machines[0]->add_flags({"--voters", "5"});
  machines[0]->start();
  EXPECT_TRUE(eventually([&] { return machines[0]->log().contains("run `rollcall voters 5`"); }))
      << machines[0]->log();
}

TEST_F(OneLogTest, WhoLeavesForGoodGivesItsVoteToAnother) {
  const Agents machines = start_voters(4);
  AgentProcess* const leader = log_leader(machines);
  ASSERT_NE(leader, nullptr);

  const RunResult left = rollcall({"leave", "--http", leader->http()});
  EXPECT_EQ(left.status, 0) << left.err;
  EXPECT_THAT(left.out, testing::Not(testing::HasSubstr("it is still a voter"))) << left.out;
  Agents others;
  std::ranges::copy_if(machines, std::back_inserter(others),
                       [&](const AgentProcess* machine) { return machine != leader; });
  ASSERT_TRUE(eventually([&] { return are_whole(others); })) << state_of_all(others);

  const RunResult next = rollcall({"leave", "--http", others[0]->http()});
  EXPECT_THAT(next.out, testing::HasSubstr("it is still a voter")) << next.out;
  EXPECT_TRUE(eventually([&] { return is_done(join(*others[1], "kept", client_a)); }));
}

TEST_F(OneLogTest, AVoterThatIsToldNeverToVoteIsReadyAndVotesUntilThereIsASpare) {
  const Agents machines = start_voters(3);
  machines[2]->kill();
  machines[2]->add_flags({"--vote", "never"});
  machines[2]->start();
  EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);

  start({.name = host_name(4), .join = {machines[0]->bind()}});

  EXPECT_TRUE(eventually([&] { return agreement(*machines[2])["role"] == "follower"; }));
}

TEST_F(OneLogTest, AnOperatorHandsLeadershipToAServerButNotToAWorker) {
  Agents machines = start_voters(3);
  machines.push_back(
      &start({.name = host_name(4), .join = {machines[0]->bind()}, .flags = {"--vote", "never"}}));
  ASSERT_TRUE(eventually([&] { return are_whole(machines) && agree(machines, 4); }));
  const auto transfer = [&](const std::string& to) {
    return rollcall({"leader", "--transfer-to", to, "--http", machines[3]->http()});
  };

  EXPECT_THAT(transfer(host_name(4)).err, testing::HasSubstr("vote: never"));
  EXPECT_THAT(transfer(host_name(5)).err, testing::HasSubstr("has no member"));
  const RunResult done = transfer(machines[2]->name());

  EXPECT_EQ(done.status, 0) << done.err;
  for (const AgentProcess* machine : machines) {
    EXPECT_TRUE(eventually(
        [&] { return machine->get("/v1/leader").value("name", "") == machines[2]->name(); }));
  }
}

TEST_F(OneLogTest, ClustersWithTheSameNameStayApartAfterARestartAndAJoin) {
  AgentProcess& first = start({.name = host_name(1)});
  AgentProcess& second = start({.name = host_name(2)});
  for (const AgentProcess* one : {&first, &second}) {
    ASSERT_TRUE(eventually([&] { return is_done(join(*one, "billing", client_id(1))); }));
    ASSERT_TRUE(eventually(
        [&] { return read_file(one->data_directory() / "rollcall.db-wal").contains("lineage"); }));
  }
  second.signal(SIGTERM);
  second.wait();
  second.add_flags({"--join", first.bind()});

  second.start();

  ASSERT_TRUE(eventually([&] { return Json(second.events()).dump().contains("stay apart"); }));
  EXPECT_EQ(first.get("/v1/members")["count"], 1);
  const RunResult joined = rollcall({"join", first.bind(), "--http", second.http()});
  const std::string first_id = first.get("/v1/status")["cluster_id"];
  EXPECT_EQ(joined.status, 1);
  EXPECT_THAT(joined.err + joined.out, testing::HasSubstr(first_id));
  EXPECT_EQ(first_id, agreement(first).value("log", ""));
  EXPECT_NE(second.get("/v1/status").value("cluster_id", first_id), first_id);
}

TEST_F(OneLogTest, LeaveFailsIfTheVotersThatStayAreNoMajority) {
  Agents machines = start_voters(3);
  ASSERT_TRUE(eventually([&] { return are_whole(machines); }));
  ASSERT_EQ(rollcall({"leave", "--http", machines[2]->http()}).status, 0);
  ASSERT_TRUE(eventually([&] { return agree({machines[0], machines[1]}, 2); }));

  const RunResult second = rollcall({"leave", "--http", machines[0]->http()});

  EXPECT_EQ(second.status, 1);
  EXPECT_THAT(second.err, testing::HasSubstr("no majority"));
}

}  // namespace
}  // namespace rollcall::test
