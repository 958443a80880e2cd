// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iterator>
#include <sstream>

#include <gmock/gmock.h>

#include "daemon/sealed_machines.hpp"
#include "protocol/seal/key_ring.hpp"

/// Clusters that are given other keys while they run.
namespace rollcall::test {
namespace {

using testing::HasSubstr;

class KeysTest : public SealedMachinesTest {
 protected:
  static RunResult keys(const AgentProcess& agent, std::vector<std::string> words) {
    words.insert(words.begin(), "keys");
    words.insert(words.end(), {"--http", agent.http()});
    return rollcall(words);
  }
  static void change(const AgentProcess& agent, const std::vector<std::string>& words) {
    const RunResult result = keys(agent, words);
    EXPECT_EQ(result.status, 0) << words[0] << ": " << result.err;
  }
  /// Whether all members have the same keys, and in their files.
  static bool is_settled(const AgentProcess& agent) {
    const Json keys = agent.get("/v1/keys");
    return keys.value("agreed", false) && std::ranges::all_of(keys["members"], [](const Json& one) {
             return !one.value("running", false) || one.value("saved", false);
           });
  }
  static std::vector<std::string> split(const std::string& words) {
    std::istringstream stream(words);
    return {std::istream_iterator<std::string>(stream), std::istream_iterator<std::string>()};
  }
  /// The bytes of a key.
  static std::string raw(const std::string& key) {
    std::string bytes;
    const auto keys = seal::KeyRing::parse(key, "");
    for (const unsigned char byte : keys->first().itself) bytes += static_cast<char>(byte);
    return bytes;
  }
  /// Of the agent's keys, the first or a later one.
  static std::string id_at(const AgentProcess& agent, std::size_t place) {
    return agent.get("/v1/keys")["keys"].at(place);
  }
};

TEST_F(KeysTest, OneCommandGivesAllMembersANewKey) {
  const std::string before = rollcall({"keygen"}).out;
  const Agents machines = start_machines(3, "# ours\n" + before);

  const RunResult rotated = keys(*machines[1], {"rotate"});

  EXPECT_EQ(rotated.status, 0) << rotated.err;
  EXPECT_THAT(rotated.out, HasSubstr("is now the only key on all 3 members"));
  EXPECT_TRUE(eventually([&] { return keys_of(*machines[0]) == keys_of(*machines[2]); }));
  EXPECT_THAT(keys_of(*machines[0]), HasSubstr("# ours\n"));
  EXPECT_THAT(keys_of(*machines[0]), testing::Not(HasSubstr(before)));
  EXPECT_TRUE(is_done(join(*machines[1], "db", "a")));

  // Their files have it, too.
  for (AgentProcess* machine : machines) {
    machine->signal(SIGTERM);
    EXPECT_EQ(machine->wait(), 0);
    machine->start();
    ASSERT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
  }
  EXPECT_EQ(failures(machines), 0U);

  AgentProcess& late = start({.name = "late",
                              .join = {machines[0]->bind()},
                              .flags = {"--key-file", write_key_file("late.key", before)}});
  EXPECT_TRUE(eventually([&] { return late.log().contains("it has another key"); }));
}

TEST_F(KeysTest, AnyMemberWarnsOfAKeyFileThatWasReplaced) {
  const Agents machines = start_machines(3, rollcall({"keygen"}).out);
  EXPECT_EQ(keys(*machines[0], {"list"}).err, "");
  const std::string file = machines[1]->get("/v1/config")["key-file"];

  std::ofstream(file) << rollcall({"keygen"}).out;

  const std::string warning = "the key file of " + host_name(2);
  EXPECT_THAT(keys(*machines[0], {"list"}).err, HasSubstr(warning + " has "));
  EXPECT_THAT(rollcall({"doctor", "--http", machines[0]->http()}).out, HasSubstr(warning));
  std::filesystem::remove(file);
  EXPECT_THAT(keys(*machines[0], {"list"}).err, HasSubstr(warning + " is unusable"));
}

TEST_F(KeysTest, AMemberThatWasDownComesBackAndHoldsUpTheRemoval) {
  const Agents machines = start_machines(3, rollcall({"keygen"}).out);
  const std::string old = id_at(*machines[0], 0);
  machines[2]->kill();
  ASSERT_TRUE(machines[0]->await_state(host_name(3), "failed"));

  const RunResult at_once = keys(*machines[0], {"rotate"});
  EXPECT_EQ(at_once.status, 1);
  EXPECT_THAT(at_once.err, HasSubstr("could not rejoin with the key that they have: " +
                                     host_name(3) + "; nothing was changed"));
  EXPECT_THAT(at_once.err, HasSubstr("run 'rollcall keys add' and 'rollcall keys use ID'"));
  EXPECT_EQ(machines[0]->get("/v1/keys")["keys"], Json::array({old}));

  change(*machines[0], {"add"});
  const std::string next = id_at(*machines[0], 1);
  change(*machines[0], {"use", next});
  const RunResult refused = keys(*machines[0], {"remove", old});
  EXPECT_EQ(refused.status, 1);
  EXPECT_THAT(refused.err,
              HasSubstr("may come back with key " + old + " only: " + host_name(3) + ";"));

  // Those that know of the change are restarted before it hears of it.
  for (const std::size_t i : {0U, 1U}) {
    machines[i]->signal(SIGTERM);
    EXPECT_EQ(machines[i]->wait(), 0);
    machines[i]->start();
    ASSERT_TRUE(eventually([&] {
      return machines[0]->state_of(host_name(2)) == "alive" &&
             machines[1]->state_of(host_name(1)) == "alive";
    }));
  }
  machines[2]->start();
  ASSERT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
  EXPECT_TRUE(eventually([&] { return id_at(*machines[2], 0) == next; }))
      << machines[2]->get("/v1/keys");
  EXPECT_TRUE(eventually([&] { return is_settled(*machines[0]); }));
  change(*machines[0], {"remove", old});
  EXPECT_EQ(machines[2]->get("/v1/keys")["keys"], Json::array({next}));
  EXPECT_TRUE(is_done(join(*machines[2], "db", "a")));
}

TEST_F(KeysTest, ARunningClusterIsSealedAndOpenedAgain) {
  use_no_key();
  const std::string key = rollcall({"keygen"}).out;
  const Agents machines = prepare_machines(3, {});
  for (AgentProcess* machine : machines) machine->start();
  ASSERT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);

  for (AgentProcess* machine : machines) {
    machine->add_flags({"--key-file", (directory() / (machine->name() + ".key")).string()});
  }
  restart_one_by_one(machines, "open\n" + key);
  EXPECT_EQ(machines[0]->get("/v1/status")["security"]["sealed"], false);
  change(*machines[0], {"use", id_at(*machines[0], 1)});
  EXPECT_EQ(machines[2]->get("/v1/status")["security"]["sealed"], true);
  EXPECT_EQ(machines[2]->get("/v1/status")["security"]["accepts_open"], true);
  change(*machines[1], {"remove", "open"});
  EXPECT_EQ(machines[2]->get("/v1/status")["security"]["accepts_open"], false);
  EXPECT_TRUE(is_done(join(*machines[2], "db", "a")));

  change(*machines[0], {"add", "open"});
  change(*machines[0], {"use", "open"});
  change(*machines[0], {"remove", id_at(*machines[0], 1)});
  AgentProcess& open = start({.name = "open", .join = {machines[0]->bind()}});
  EXPECT_TRUE(eventually([&] { return open.get("/v1/members")["count"] == 4; }));
  EXPECT_EQ(ids(group(open, "db", "linearizable")), std::vector<std::string>{"a"});
  EXPECT_EQ(failures(machines), 0U);
}

/// Everything that an agent writes, says and shows, but its key file.
TEST_F(KeysTest, NoSecretIsFoundAnywhere) {
  const std::string first = rollcall({"keygen"}).out;
  const std::string second = rollcall({"keygen"}).out;
  const std::string token = rollcall({"token", "create", "operate"}).out;
  const std::string secret_token = token.substr(0, token.find('\n'));
  const std::string tokens = write_key_file("tokens", token.substr(token.find('\n') + 1));
  AgentProcess& agent = start({.name = "secretive",
                               .flags = {"--key-file", write_key_file("secretive.key", first),
                                         "--token-file", tokens, "--log-level", "trace"}});
  ASSERT_TRUE(eventually([&] { return agent.status_of("/healthz") == 200; }));
  const auto ask = [&](std::vector<std::string> words) {
    words.insert(words.end(), {"--http", agent.http()});
    const RunResult result = rollcall(words, {"ROLLCALL_TOKEN=" + secret_token});
    return result.out + result.err;
  };

  std::string said = ask({"keys", "add", "--file", write_key_file("second.key", second)});
  EXPECT_THAT(said, HasSubstr("is now known to the only member"));
  said += ask({"keys", "use", second}) + ask({"keys", "remove", "--file", tokens});
  for (const char* what :
       {"keys list", "status", "config get", "members", "protocol", "suspects"}) {
    said += ask(split(what)) + ask({"keys", "list", "--json"});
  }
  ASSERT_TRUE(eventually([&] { return keys_of(agent).contains(second); }));
  for (const auto& entry : std::filesystem::recursive_directory_iterator(agent.data_directory())) {
    if (entry.is_regular_file()) said += read_file(entry.path());
  }
  said += agent.log() + read_file("/proc/" + std::to_string(agent.pid()) + "/cmdline");

  const auto has = [](const std::string& text, const std::string& secret) {
    return text.contains(secret.substr(0, 8)) || text.contains(raw(secret).substr(0, 8));
  };
  EXPECT_TRUE(has(keys_of(agent), first)) << "the search finds what is there";
  EXPECT_FALSE(has(said, first));
  EXPECT_FALSE(has(said, second));
  EXPECT_FALSE(said.contains(secret_token.substr(secret_token.size() - 16)));
}

/// As on a full disk.
TEST_F(KeysTest, AKeyThatCannotBeSavedHoldsUpTheRemovalAndIsSavedLater) {
  const Agents machines = start_machines(3, rollcall({"keygen"}).out);
  const std::filesystem::path file = directory() / (host_name(2) + ".key");
  std::filesystem::rename(file, directory() / "away");

  const RunResult rotated = keys(*machines[0], {"rotate"});
  EXPECT_EQ(rotated.status, 1);
  EXPECT_THAT(rotated.err, HasSubstr(host_name(2) + " would be cut off by a restart"));
  EXPECT_THAT(rotated.err, HasSubstr("give 'rollcall keys add' a key that you know"));
  EXPECT_TRUE(machines[1]->log().contains("the new keys are not in the key file"));

  std::filesystem::rename(directory() / "away", file);
  EXPECT_TRUE(eventually([&] { return keys_of(*machines[1]) == keys_of(*machines[0]); }));
  EXPECT_TRUE(eventually([&] { return is_settled(*machines[0]); }));
  change(*machines[0], {"remove", id_at(*machines[0], 1)});
}

TEST_F(KeysTest, AMemberThatLeftChangesNoKeys) {
  const Agents machines = start_machines(3, rollcall({"keygen"}).out);
  ASSERT_EQ(rollcall({"leave", "--http", machines[1]->http()}).status, 0);

  const RunResult refused = keys(*machines[1], {"add"});

  EXPECT_EQ(refused.status, 1);
  EXPECT_THAT(refused.err, HasSubstr("its phase is left; nothing was changed"));
  EXPECT_EQ(keys(*machines[0], {"rotate"}).status, 1) << "it may be back soon";
  change(*machines[0], {"rotate", "--cut-off", host_name(2)});
}

TEST_F(KeysTest, WithoutAKeyTheCommandSaysHowToBegin) {
  AgentProcess& agent = start({.name = "open", .traffic = AgentSetup::Traffic::plain});
  ASSERT_TRUE(eventually([&] { return agent.phase() == "joined"; }));

  const RunResult listed = keys(agent, {"list"});

  EXPECT_EQ(listed.status, 1);
  EXPECT_THAT(listed.err, HasSubstr("this agent has no key"));
}

}  // namespace
}  // namespace rollcall::test
