// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <charconv>

#include <gmock/gmock.h>

#include "daemon/raw_stream.hpp"
#include "daemon/sealed_machines.hpp"
#include "protocol/seal/identity.hpp"
#include "protocol/seal/stream_seal.hpp"
#include "protocol/wire/datagram.hpp"
#include "protocol/wire/stream.hpp"

/// Clusters whose members prove who they are.
namespace rollcall::test {
namespace {

using testing::HasSubstr;

class IdentitiesTest : public SealedMachinesTest {
 protected:
  std::string identity_of(const std::string& name, const std::string& authority) {
    const RunResult made = rollcall({"identity", "create", name, "--authority-file", authority});
    EXPECT_EQ(made.status, 0) << made.err;
    return write_key_file(name + ".identity", made.out);
  }
  std::string new_authority(const std::string& name = "authority") {
    return write_key_file(name, rollcall({"identity", "authority"}).out);
  }
  /// Each with its own identity and key file.
  Agents start_with_identities(std::size_t count) {
    const Agents machines = prepare_machines(count, {});
    for (AgentProcess* machine : machines) {
      machine->add_flags({"--key-file", write_key_file(machine->name() + ".key", key_),
                          "--identity-file", identity_of(machine->name(), authority_)});
      machine->start();
    }
    EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
    return machines;
  }
  /// One more that has the key.
  AgentProcess& start_stranger(const AgentProcess& seed, const std::vector<std::string>& flags) {
    AgentSetup setup{.name = "stranger", .join = {seed.bind()}, .flags = flags};
    setup.flags.insert(setup.flags.end(), {"--key-file", write_key_file("stranger.key", key_)});
    return start(setup);
  }

  enum class Opening : std::uint8_t { agreement, question };
  /// What a member answers when somebody who has the cluster's key opens a stream as the member
  /// `name`, with the proof of that identity, if any: "welcome" or "answer", or why not.
  [[nodiscard]] std::string answer_to(const AgentProcess& agent, const std::string& name,
                                      const seal::SharedIdentity& identity,
                                      Opening opening = Opening::agreement) const {
    const seal::KeyRing keys = seal::KeyRing::parse(key_, "default").value();
    seal::StreamSeal line;
    RawStream stream(agent.port());
    stream.send(line.greet(keys.first()));
    const std::string greeting = stream.read(seal::StreamSeal::greeting_bytes);
    seal::StreamSeal::Greeting theirs{};
    std::ranges::copy(as_bytes(greeting), theirs.begin());
    EXPECT_TRUE(line.take_answer(theirs, keys));

    const std::string id = agent.id_of(name);
    LifeId life;
    std::from_chars(id.data(), id.data() + 16, life.high, 16);
    std::from_chars(id.data() + 16, id.data() + id.size(), life.low, 16);
    const std::string proof = identity ? identity->prove("hello", line.greetings()) : "";
    wire::StreamMessage first = wire::AgreementHello{.name = name, .proof = proof};
    if (opening == Opening::question) {
      first = wire::Question{.asker = name, .name = "up", .payload = {}, .proof = proof};
    }
    ByteVector hello;
    wire::encode_frame({.cluster = wire::cluster_hash("default"), .sender = life}, first, hello);
    ByteVector sealed;
    line.seal(hello, sealed);
    stream.send(sealed);

    ByteVector heard;
    while (!stream.is_ended()) {
      const std::string length = stream.read(seal::StreamSeal::length_bytes);
      if (length.size() < seal::StreamSeal::length_bytes) break;
      const std::size_t size = static_cast<std::uint8_t>(length[0]) +
                               std::size_t{256} * static_cast<std::uint8_t>(length[1]);
      const std::string record = stream.read(size);
      ByteVector bytes(as_bytes(record).begin(), as_bytes(record).end());
      const auto text = line.open(bytes);
      if (!text) return "a forged record";
      heard.insert(heard.end(), text->begin(), text->end());
      if (heard.size() < wire::frame_head_bytes) continue;
      const auto message = wire::decode_frame_body(Bytes(heard).subspan(wire::frame_head_bytes));
      if (!message) continue;
      if (std::holds_alternative<wire::AgreementWelcome>(*message)) return "welcome";
      if (std::holds_alternative<wire::Answer>(*message)) return "answer";
      if (const auto* refused = std::get_if<wire::Refused>(&*message)) {
        return std::string(wire::to_text(refused->code));
      }
    }
    return "nothing";
  }
  static seal::SharedIdentity read_identity(const std::string& file, const std::string& name) {
    return seal::Identity::parse(read_file(file), "default", name).value();
  }

  std::string key_ = rollcall({"keygen"}).out;
  std::string authority_ = new_authority();
};

TEST_F(IdentitiesTest, MembersProveWhoTheyAreAndOthersStayOut) {
  const Agents machines = start_with_identities(3);
  EXPECT_TRUE(is_done(join(*machines[1], "db", "a")));
  const Json security = machines[0]->get("/v1/status")["security"];
  EXPECT_EQ(security["identities"], "required");
  EXPECT_EQ(security["without_identity"], Json::array());

  AgentProcess& stranger = start_stranger(*machines[0], {});
  EXPECT_TRUE(eventually([&] {
    return stranger.log().contains("your claim to be 'stranger' was rejected: no identity proves");
  })) << stranger.log();
  stranger.signal(SIGTERM);
  EXPECT_EQ(stranger.wait(), 0);

  const std::string other = identity_of("stranger", new_authority("other"));
  stranger.add_flags({"--identity-file", other});
  stranger.start();
  EXPECT_TRUE(eventually([&] {
    return stranger.log().contains("the identity does not prove it: it comes from an unknown CA");
  })) << stranger.log();
  for (const AgentProcess* machine : machines) {
    EXPECT_EQ(machine->get("/v1/members")["count"], 3);
  }

  machines[2]->kill();
  machines[2]->start();
  EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
}

/// A stolen machine has the cluster's key and an identity, but only its own.
TEST_F(IdentitiesTest, NobodyAgreesOrAsksInTheNameOfAnother) {
  use_ipv4();
  const Agents machines = start_with_identities(3);
  const std::string directory_of = directory().string() + "/";
  const auto own = read_identity(directory_of + host_name(3) + ".identity", host_name(3));
  const auto thief = read_identity(directory_of + host_name(2) + ".identity", host_name(2));

  EXPECT_EQ(answer_to(*machines[0], host_name(3), thief), "not proven");
  EXPECT_EQ(answer_to(*machines[0], host_name(3), nullptr), "not proven");
  EXPECT_EQ(answer_to(*machines[0], host_name(3), own), "welcome")
      << "the test says it as a member does";

  EXPECT_EQ(answer_to(*machines[0], host_name(3), thief, Opening::question), "not proven");
  EXPECT_EQ(answer_to(*machines[0], host_name(3), own, Opening::question), "answer");
  const RunResult asked = rollcall({"query", "up", "--http", machines[1]->http()});
  EXPECT_THAT(asked.err,
              HasSubstr("on " + host_name(1) + ", " + host_name(2) + ", " + host_name(3)))
      << "members believe one another";
}

/// A stolen machine has the cluster's key, and reads along while the others are given a new one.
TEST_F(IdentitiesTest, AnExpelledMemberIsOutForGood) {
  const Agents machines = start_with_identities(5);
  const Agents others(machines.begin(), machines.end() - 1);
  AgentProcess& stolen = *machines.back();

  const RunResult done =
      rollcall({"keys", "rotate", "--expel", stolen.name(), "--http", machines[0]->http()});

  EXPECT_EQ(done.status, 0) << done.err;
  EXPECT_THAT(done.out, HasSubstr("is now the only key on all 4 members"));
  EXPECT_TRUE(machines[0]->await_state(stolen.name(), "failed"));
  EXPECT_EQ(keys_of(stolen), key_);
  for (const AgentProcess* machine : others) {
    EXPECT_NE(keys_of(*machine), key_);
    EXPECT_EQ(keys_of(*machine), keys_of(*machines[0]));
  }
  stolen.kill();
  stolen.start();
  EXPECT_TRUE(eventually([&] { return stolen.log().contains("it has another key"); }));
  EXPECT_EQ(machines[0]->state_of(stolen.name()), "failed");
  EXPECT_EQ(failures(others), 0U);
  EXPECT_TRUE(is_done(join(*machines[1], "db", "a")));

  // The machine that takes its place has its name, the new key, and an identity of its own.
  stolen.kill();
  write_key_file(stolen.name() + ".key", keys_of(*machines[0]));
  identity_of(stolen.name(), authority_);
  stolen.start();
  EXPECT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
}

TEST_F(IdentitiesTest, ARunningClusterIsGivenIdentities) {
  const Agents machines = start_machines(3, key_);
  const auto restart_all = [&](const std::string& accepts) {
    for (AgentProcess* machine : machines) {
      machine->signal(SIGTERM);
      EXPECT_EQ(machine->wait(), 0);
      machine->set_environment(
          {"ROLLCALL_IDENTITY_FILE=" + identity_of(machine->name(), authority_),
           "ROLLCALL_ACCEPT_UNSIGNED=" + accepts});
      machine->start();
      ASSERT_TRUE(eventually([&] { return are_whole(machines); })) << state_of_all(machines);
    }
  };
  restart_all("true");
  Json security = machines[0]->get("/v1/status")["security"];
  EXPECT_EQ(security["identities"], "accepted");
  EXPECT_EQ(security["without_identity"], Json::array());
  restart_all("false");
  security = machines[0]->get("/v1/status")["security"];
  EXPECT_EQ(security["identities"], "required");
  EXPECT_EQ(failures(machines), 0U);
}

/// Told to begin a cluster if there is none, on a new disk: it must not take itself for the first.
TEST_F(IdentitiesTest, WhoIsShutOutBeginsNoClusterOfItsOwn) {
  const Agents machines = start_machines(3, key_);
  const std::vector<std::vector<std::string>> mistakes = {
      {"--key-file", new_key_file("other.key")},
      {"--key-file", write_key_file("key", key_), "--identity-file",
       identity_of("stranger", authority_)}};
  for (const std::vector<std::string>& flags : mistakes) {
    AgentSetup setup{.name = "stranger", .join = {machines[0]->bind()}, .flags = flags};
    setup.flags.insert(setup.flags.end(), {"--is-introducer", "--begin-after", "50ms"});
    AgentProcess& stranger = start(setup);

    ASSERT_TRUE(eventually(
        [&] { return stranger.get("/v1/status").value("/join_tries/seeds"_json_pointer, 0) > 3; }));
    const Json status = stranger.get("/v1/status");
    EXPECT_EQ(status["shut_out"], true);
    EXPECT_EQ(status["agreement"]["log"], "");
    EXPECT_EQ(stranger.status_of("/readyz"), 503);
    EXPECT_EQ(stranger.status_of("/readyz?for=membership"), 503);
    stranger.kill();
    std::filesystem::remove_all(stranger.data_directory());
  }
}

TEST_F(IdentitiesTest, AWrongFileIsRefusedAtTheStart) {
  const auto refusal = [&](const std::vector<std::string>& flags) {
    std::vector<std::string> words = {"agent",       "--name", host_name(1), "--bind",
                                      "127.0.0.1:0", "--http", "127.0.0.1:0"};
    words.insert(words.end(), flags.begin(), flags.end());
    const RunResult result = rollcall(words);
    EXPECT_EQ(result.status, 2) << result.out;
    return result.err;
  };
  const std::string own = identity_of(host_name(1), authority_);
  const std::string key = write_key_file("key", key_);
  EXPECT_THAT(refusal({"--identity-file", own}), HasSubstr("give all members a key first"));
  EXPECT_THAT(
      refusal({"--identity-file", identity_of(host_name(2), authority_), "--key-file", key}),
      HasSubstr("it was made for member '" + host_name(2) + "' of cluster 'default'"));
  std::filesystem::permissions(own, std::filesystem::perms(0644));
  EXPECT_THAT(refusal({"--identity-file", own, "--key-file", key}),
              HasSubstr("can be read by every user of this host"));
}

}  // namespace
}  // namespace rollcall::test
