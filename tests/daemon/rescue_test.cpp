// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <csignal>
#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>

#include "daemon/machines.hpp"
#include "embedded/runtime/storage/backup.hpp"

/// When disks are lost, and when two clusters meet: every command of docs/operations.md.
namespace rollcall::test {
namespace {

using testing::HasSubstr;

class RescueTest : public MachinesTest {
 protected:
  static void stop(const Agents& machines) {
    for (AgentProcess* machine : machines) machine->signal(SIGTERM);
    for (AgentProcess* machine : machines) EXPECT_EQ(machine->wait(), 0);
  }
  static std::uint64_t view_of(const AgentProcess& agent, const std::string& name) {
    return group(agent, name).value("view", std::uint64_t{0});
  }
  /// With the key, which recover and restore need to ask who still runs.
  [[nodiscard]] RunResult rescue(std::vector<std::string> words) const {
    words.insert(words.end(), {"--key-file", key_file()});
    return rollcall(words);
  }
  [[nodiscard]] std::string path(const std::string& name) const {
    return (directory() / name).string();
  }
};

TEST_F(RescueTest, OneSurvivorOfThreeGoesOnWithAllThatWasAnswered) {
  const Agents machines = start_voters(3);
  AgentProcess& survivor = *machines[1];
  for (const std::string& id : {client_a, client_b})
    ASSERT_TRUE(is_done(join(*machines[0], "kept", id)));
  const std::uint64_t before = view_of(*machines[0], "kept");
  const Json old_log = agreement(survivor)["log"];
  const std::vector<std::string> recover = {"recover", "--data-dir",
                                            survivor.data_directory().string()};

  const RunResult in_use = rescue(recover);
  EXPECT_EQ(in_use.status, 1);
  EXPECT_THAT(in_use.err, HasSubstr("in use by another agent"));

  survivor.signal(SIGTERM);
  survivor.wait();
  const RunResult needless = rescue(recover);
  EXPECT_EQ(needless.status, 1) << needless.out;
  EXPECT_THAT(needless.err, HasSubstr(host_name(1) + " and " + host_name(3) +
                                      " answer, and can form a majority with " + host_name(2)));

  stop({machines[0], machines[2]});
  for (AgentProcess* lost : {machines[0], machines[2]}) replace_disk(*lost);
  const RunResult recovered = rescue(recover);
  ASSERT_EQ(recovered.status, 0) << recovered.err;
  EXPECT_THAT(recovered.out, HasSubstr("1 group with 2 members"));

  survivor.start();
  ASSERT_TRUE(eventually([&] { return is_done(join(survivor, "kept", client_c)); }));
  EXPECT_EQ(ids(group(survivor, "kept", "linearizable")),
            (std::vector<std::string>{client_a, client_b, client_c}));
  EXPECT_GT(view_of(survivor, "kept"), before + (1U << 20U)) << "no token is given twice";
  EXPECT_NE(agreement(survivor)["log"], old_log);
  EXPECT_TRUE(eventually([&] { return survivor.status_of("/readyz?for=membership") == 200; }));
  // The first is an introducer without seeds, which founds a log at once. The survivor looks for
  // it.
  machines[0]->start();
  ASSERT_TRUE(
      eventually([&] { return agreement(*machines[0])["log"] == agreement(survivor)["log"]; }));
  machines[2]->start();
  EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
}

/// They run, and yet nobody can be elected.
TEST_F(RescueTest, TwoVotersWithNewDisksAreCalledMissing) {
  const Agents machines = start_voters(3);
  for (const std::size_t i : {1U, 2U}) machines[i]->kill();
  for (const std::size_t i : {1U, 2U}) replace_disk(*machines[i]);
  for (const std::size_t i : {1U, 2U}) machines[i]->start();
  const auto trouble = [&] { return agreement(*machines[0]).value("trouble", ""); };
  EXPECT_TRUE(eventually([&] {
    return trouble().contains(host_name(2) + " (runs without its data), " + host_name(3) +
                              " (runs without its data)") &&
           trouble().contains("'rollcall recover'");
  })) << trouble();
  EXPECT_THAT(rollcall({"voters", "--http", machines[0]->http()}).out,
              testing::ContainsRegex(host_name(2) + " +alive +cannot vote +lost"));
}

/// The others were only out of reach: both go on, and nothing of theirs is lost.
TEST_F(RescueTest, VotersThatWereTakenForLostStayApartAndNameTheRecoveredCopy) {
  const Agents machines = start_voters(3);
  ASSERT_TRUE(is_done(join(*machines[0], "kept", client_a)));
  stop(machines);
  AgentProcess& survivor = *machines[1];
  ASSERT_EQ(rescue({"recover", "--data-dir", survivor.data_directory().string()}).status, 0);
  for (AgentProcess* other : {machines[0], machines[2]}) other->start();
  ASSERT_TRUE(eventually([&] { return is_done(join(*machines[0], "kept", client_b)); }));

  survivor.start();
  ASSERT_TRUE(eventually([&] { return is_done(join(survivor, "kept", client_c)); }));
  const std::string copy = survivor.get("/v1/status")["cluster_id"];
  ASSERT_TRUE(eventually([&] { return machines[0]->log().contains(copy); })) << machines[0]->log();
  EXPECT_EQ(ids(group(*machines[0], "kept", "linearizable")), (std::vector{client_a, client_b}));
  EXPECT_EQ(ids(group(survivor, "kept")), (std::vector{client_a, client_c}));
  const RunResult doctor = rollcall({"doctor", "--http", machines[0]->http()});
  EXPECT_EQ(doctor.status, 1);
  EXPECT_THAT(doctor.out, HasSubstr(copy));
}

TEST_F(RescueTest, RestoreDoesNotTakeMembersThatDropItForStopped) {
  AgentProcess& strict =
      start({.name = host_name(1), .flags = {"--allow", "127.0.0.11"}, .bind_ip = "127.0.0.11"});
  ASSERT_TRUE(eventually([&] { return is_done(join(strict, "kept", client_id(1))); }));
  ASSERT_TRUE(eventually([&] { return agree({&strict}, 1); }));
  ASSERT_EQ(rollcall({"backup", path("night.backup"), "--http", strict.http()}).status, 0);

  const RunResult beside = rescue({"restore", path("night.backup"), "--data-dir", path("new")});

  EXPECT_EQ(beside.status, 1);
  EXPECT_THAT(beside.err, HasSubstr("cannot tell whether a member runs at " + strict.bind()));
  EXPECT_FALSE(std::filesystem::exists(path("new")));
}

TEST_F(RescueTest, AMemberThatNeverVotesSavesItsCopyAfterAllVotersAreLost) {
  AgentProcess& server = *start_voters(1)[0];
  AgentProcess& worker =
      start({.name = host_name(2), .join = {server.bind()}, .flags = {"--vote", "never"}});
  ASSERT_TRUE(eventually([&] { return is_done(join(worker, "kept", client_a)); }));
  ASSERT_TRUE(eventually([&] { return are_whole({&server, &worker}, 1); }));
  stop({&server});

  const RunResult plain = rollcall({"backup", path("rescue"), "--http", worker.http()});
  const RunResult local = rollcall({"backup", path("rescue"), "--local", "--http", worker.http()});

  EXPECT_EQ(plain.status, 1);
  EXPECT_THAT(plain.err, HasSubstr("--local"));
  EXPECT_THAT(local.out, HasSubstr("possibly old")) << local.err;
  EXPECT_THAT(rollcall({"backup", "--show", path("rescue")}).out, HasSubstr("possibly old"));
  stop({&worker});
  replace_disk(server);
  ASSERT_EQ(
      rescue({"restore", path("rescue"), "--data-dir", server.data_directory().string()}).status,
      0);
  server.start();
  worker.start();
  ASSERT_TRUE(eventually([&] { return is_done(join(worker, "kept", client_b)); }));
  EXPECT_EQ(ids(group(server, "kept")), (std::vector<std::string>{client_a, client_b}));
}

TEST_F(RescueTest, TokensAfterARestoreAreAboveAFloorThatTheClockHasNotReached) {
  constexpr std::uint64_t floor = 5'000'000'000'000'000;
  AgentProcess& server = *start_voters(1)[0];
  ASSERT_TRUE(eventually([&] { return is_done(join(server, "kept", client_a)); }));
  ASSERT_EQ(rollcall({"backup", path("night"), "--http", server.http()}).status, 0);
  stop({&server});
  replace_disk(server);

  const RunResult restored =
      rescue({"restore", path("night"), "--token-floor", std::to_string(floor), "--data-dir",
              server.data_directory().string()});

  ASSERT_EQ(restored.status, 0) << restored.err;
  EXPECT_THAT(restored.out, testing::Not(HasSubstr("possibly old")));
  server.start();
  ASSERT_TRUE(eventually([&] { return is_done(join(server, "new", client_b)); }));
  EXPECT_GT(view_of(server, "new"), floor);
  EXPECT_GT(view_of(server, "kept"), floor);
}

TEST_F(RescueTest, AClockBeforeTheBackupIsRefused) {
  const registry::Registry nothing(runtime::agreed_cluster_id("default"));
  const auto tomorrow = std::chrono::system_clock::now().time_since_epoch() + std::chrono::days(1);
  const runtime::BackupHead head{.cluster = "default",
                                 .log = {.high = 1, .low = 1},
                                 .taken = std::chrono::floor<std::chrono::seconds>(tomorrow)};
  std::ofstream(path("night")) << as_text(runtime::encode_backup(head, nothing));

  const RunResult refused = rescue({"restore", path("night"), "--data-dir", path("new")});

  EXPECT_EQ(refused.status, 1);
  EXPECT_THAT(refused.err, HasSubstr("--token-floor"));
  EXPECT_FALSE(std::filesystem::exists(path("new")));
  EXPECT_EQ(
      rescue({"restore", path("night"), "--data-dir", path("new"), "--token-floor", "7"}).status,
      0);
}

TEST_F(RescueTest, ABackupBeginsAnotherCluster) {
  const Agents machines = start_voters(3);
  for (const std::string& id : {client_a, client_b})
    ASSERT_TRUE(is_done(join(*machines[0], "kept", id)));
  const std::uint64_t before = view_of(*machines[0], "kept");
  const RunResult saved = rollcall({"backup", path("night.backup"), "--http", machines[2]->http()});
  ASSERT_EQ(saved.status, 0) << saved.err;
  EXPECT_THAT(saved.out, HasSubstr("1 group with 2 members"));

  const RunResult beside = rescue({"restore", path("night.backup"), "--data-dir", path("new")});
  EXPECT_EQ(beside.status, 1);
  EXPECT_THAT(beside.err, HasSubstr("are running"));
  EXPECT_FALSE(std::filesystem::exists(path("new")));
  AgentProcess& next = prepare({.name = "next", .flags = {"--cluster", "trial"}});
  const std::string data = next.data_directory().string();
  const RunResult restored =
      rescue({"restore", path("night.backup"), "--data-dir", data, "--cluster", "trial"});
  ASSERT_EQ(restored.status, 0) << restored.err;
  const RunResult again = rescue({"restore", path("night.backup"), "--data-dir", data});
  EXPECT_EQ(again.status, 1);
  const RunResult unnamed =
      rollcall({"agent", "--data-dir", data, "--bind", "127.0.0.1:0", "--http", "off"});
  EXPECT_THAT(unnamed.err, HasSubstr("give --cluster trial"));

  next.start();
  ASSERT_TRUE(eventually([&] { return is_done(join(next, "kept", client_c)); }));
  EXPECT_EQ(ids(group(next, "kept")), (std::vector<std::string>{client_a, client_b, client_c}));
  EXPECT_GT(view_of(next, "kept"), before + (1U << 20U));
}

TEST_F(RescueTest, AnIntroducerThatNoClientHasUsedJoinsACluster) {
  const Agents old = start_voters(3);
  ASSERT_TRUE(is_done(join(*old[0], "kept", client_a)));
  AgentProcess& young = start({.name = "young"});
  ASSERT_TRUE(eventually([&] { return agree({&young}, 1); }));
  const Json young_log = agreement(young)["log"];

  ASSERT_EQ(rollcall({"join", old[0]->bind(), "--http", young.http()}).status, 0);
  Agents all = old;
  all.push_back(&young);
  ASSERT_TRUE(eventually([&] { return are_whole(all); })) << state_of_all(all);
  const Json given_up = agreement(young)["given_up"];
  ASSERT_EQ(given_up.size(), 1U) << given_up;
  EXPECT_EQ(given_up[0]["log"], young_log);
  EXPECT_EQ(ids(group(young, "kept")), std::vector{client_a});
}

TEST_F(RescueTest, SaysWhatIsWrongWithWhatItIsGiven) {
  const RunResult nothing = rescue({"recover", "--data-dir", path("nowhere")});
  EXPECT_EQ(nothing.status, 1);
  EXPECT_THAT(nothing.err, HasSubstr("there is no agent data in"));
  EXPECT_FALSE(std::filesystem::exists(path("nowhere")));
  const RunResult no_backup = rescue({"restore", "/proc/self/status", "--data-dir", path("new")});
  EXPECT_EQ(no_backup.status, 1);
  EXPECT_THAT(no_backup.err, HasSubstr("is not a backup that rollcall wrote"));
  EXPECT_FALSE(std::filesystem::exists(path("new")));
}

}  // namespace
}  // namespace rollcall::test
