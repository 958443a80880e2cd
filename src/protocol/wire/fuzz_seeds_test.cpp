// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/// The inputs that the fuzzers start from are what the encoders of today write. After a change of
/// the wire, ROLLCALL_REWRITE=1 in the environment writes them anew.
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "protocol/wire/datagram.hpp"
#include "protocol/wire/facts.hpp"
#include "protocol/wire/stream.hpp"
#include "protocol/wire/tags.hpp"

namespace rollcall::wire {
namespace {

/// The name of a file, and what is in it.
using Seeds = std::vector<std::pair<std::string, ByteVector>>;

const std::filesystem::path corpora =
    std::filesystem::path(ROLLCALL_SOURCE_DIR) / "tests/fuzz/corpus";

ByteVector contents_of(const std::filesystem::path& file) {
  std::ifstream stream(file, std::ios::binary);
  const std::string text{std::istreambuf_iterator<char>(stream), {}};
  return {as_bytes(text).begin(), as_bytes(text).end()};
}

void write_file(const std::filesystem::path& file, Bytes bytes) {
  std::filesystem::create_directories(file.parent_path());
  std::ofstream stream(file, std::ios::binary);
  stream.write(as_text(bytes).data(), static_cast<std::streamsize>(bytes.size()));
}

void expect_seeds(const std::string& fuzzer, const Seeds& seeds) {
  for (const auto& [name, bytes] : seeds) {
    const auto file = corpora / fuzzer / ("seed-" + name);
    if (std::getenv("ROLLCALL_REWRITE") != nullptr) write_file(file, bytes);
    EXPECT_EQ(as_text(contents_of(file)), as_text(bytes)) << file;
  }
}

constexpr LifeId seed_a = {0x0102030405060708, 0x090a0b0c0d0e0f10};
constexpr LifeId seed_b = {0x1112131415161718, 0x191a1b1c1d1e1f20};
const Envelope seed_envelope = {.cluster = cluster_hash("default"), .sender = seed_a, .health = 1};

const ByteVector some_tags = encode_tags({{"role", "db"}, {"zone", "eu-1"}}).value();

Update plain() {
  return {.name = "db1",
          .life = {.boot = 1, .id = seed_b},
          .incarnation = 2,
          .address = Address::v4(10, 0, 0, 1, 7420)};
}

/// A failed member at an IPv6 address, with a witness, tags, and a name of some length.
Update full() {
  Update update = plain();
  update.name = "a-longer-name.with_all.kinds-of-letters.0123456789";
  update.state = State::failed;
  update.age = Age::history;
  update.address = *parse_address("[2001:db8::1]:7420");
  update.witness = seed_a;
  update.has_tags = true;
  update.tags = some_tags;
  return update;
}

const ByteVector some_values = [] {
  ByteVector values;
  append_values(SettingValues{1, 1, 2'000'000'000, 1'000'000'000, 500'000'000, 3, 200'000'000, 0, 0,
                              0, 0, 86'400'000'000'000, 50'000},
                values);
  return values;
}();

Settings some_settings() {
  return {.number = 3, .origin = seed_a, .by = "db1", .values = some_values};
}

const ByteVector some_facts = [] {
  ByteVector list;
  append_fact({8, "gone", std::nullopt}, list);
  append_fact({9, "role", "db"}, list);
  return list;
}();

Facts changed_facts() {
  return {
      .owner = seed_b, .topic = 1, .is_urgent = true, .since = 7, .upto = 9, .list = some_facts};
}

template <class... Messages>
ByteVector datagram(const Messages&... messages) {
  DatagramWriter writer(seed_envelope);  // NOLINT(misc-const-correctness): add() writes
  EXPECT_TRUE((writer.add(messages) && ...));
  return {writer.bytes().begin(), writer.bytes().end()};
}

ByteVector frame(const StreamMessage& message) {
  ByteVector bytes;
  encode_frame(seed_envelope, message, bytes);
  return bytes;
}

ByteVector text(std::string_view text) {
  return {as_bytes(text).begin(), as_bytes(text).end()};
}

TEST(FuzzSeedsTest, ForDatagrams) {
  const Ping ping{.sequence = 1, .target = seed_b, .digest = 3};
  const PingRequest request{.sequence = 1,
                            .target = seed_b,
                            .address = Address::v4(10, 0, 0, 1, 7420),
                            .patience_ms = 100};
  PingRequest request_v6 = request;
  request_v6.address = *parse_address("[2001:db8::1]:7420");
  ByteVector sealed = datagram(ping);
  sealed[3] = std::byte{1};

  ByteVector others;
  append_heartbeat({heartbeat_key(seed_b), 8}, others);
  append_heartbeat({heartbeat_key(seed_a), 0}, others);
  const Settings settings = some_settings();

  expect_seeds("datagram_fuzz",
               {{"empty", datagram()},
                {"heartbeats", datagram(ping, Heartbeats{5, false, others}, plain())},
                {"heartbeats-cast", datagram(Heartbeats{5, true, {}})},
                {"settings", datagram(settings)},
                {"seek", datagram(Seek{})},
                {"here", datagram(Here{})},
                {"facts", datagram(ping, changed_facts())},
                {"facts-version", datagram(Facts{seed_b, 2, false, 9, 9, {}})},
                {"ping", datagram(ping)},
                {"ack", datagram(Ack{.sequence = 1, .digest = 3, .stranger = true})},
                {"ping-request", datagram(request)},
                {"ping-request-v6", datagram(request_v6)},
                {"report", datagram(Report{1, Finding::other_life})},
                {"update", datagram(plain())},
                {"update-full", datagram(full())},
                {"ping-with-updates", datagram(ping, plain(), full(), plain())},
                {"sealed", sealed},
                {"http", text("GET / HTTP/1.1\r\n\r\n")}});
}

TEST(FuzzSeedsTest, ForStreams) {
  ByteVector of_later_version = frame(StreamAck{7});
  of_later_version.push_back(std::byte{1});
  expect_seeds(
      "stream_fuzz",
      {{"join-request", frame(JoinRequest{"default", plain(), seed_a})},
       {"join-reply", frame(JoinReply{JoinStatus::welcome, "default", {plain(), full()}})},
       {"join-reply-settings",
        frame(JoinReply{JoinStatus::welcome, "default", {plain()}, some_settings()})},
       {"sync-open", frame(SyncOpen{{1, 2, 3, 4}})},
       {"sync-open-settings", frame(SyncOpen{{1, 2}, some_settings()})},
       {"sync-entries", frame(SyncEntries{{1, 3}, {{1, 2}, {3, 4}}})},
       {"sync-records", frame(SyncRecords{{1, 2}, {full()}})},
       {"facts-open", frame(FactsOpen{{1, 2, 3, 4}})},
       {"facts-marks", frame(FactsMarks{{1, 3}, {{seed_a, 1, 7}, {seed_b, 2, 9}}})},
       {"batch", frame(Batch{.wait_ms = 250, .facts = {changed_facts()}})},
       {"facts-exchange", frame(FactsExchange{{{seed_a, 1, 0}}, {changed_facts()}})},
       {"stream-ping", frame(StreamPing{seed_b})},
       {"stream-ack", frame(StreamAck{7})},
       {"stream-ack-longer", of_later_version},
       {"watch", frame(Watch{seed_b})},
       {"watch-ack", frame(WatchAck{})},
       {"agreement-hello", frame(AgreementHello{"db1"})},
       {"agreement-welcome", frame(AgreementWelcome{"db2"})},
       {"question", frame(Question{.asker = "db1", .name = "up", .payload = "?"})},
       {"answer-wanted", frame(AnswerWanted{})},
       {"link-hello", frame(LinkHello{"[fd00:10:244::17]:7420"})},
       {"link-data", frame(LinkData{"RC\x01 and the rest of a datagram"})},
       {"answer", frame(Answer{AnswerState::failed, "no"})},
       {"agreement-hello-proof", frame(AgreementHello{.name = "db1", .proof = "I am"})},
       {"refused", frame(Refused{RefusalCode::wrong_cluster, "this is cluster 'default'"})}});
}

TEST(FuzzSeedsTest, ForTags) {
  expect_seeds("tags_fuzz", {{"none", {}},
                             {"two", some_tags},
                             {"empty-value", encode_tags({{"k", ""}}).value()},
                             {"large", encode_tags({{"k", std::string(500, 'v')}}).value()}});
}

TEST(FuzzSeedsTest, ForTexts) {
  expect_seeds("text_fuzz", {{"duration", text("1.5s")},
                             {"duration-long", text("9999h")},
                             {"v4", text("10.0.0.1:7420")},
                             {"v6", text("[2001:db8::1]:7420")},
                             {"v6-zone", text("[fe80::1%eth0]:7420")},
                             {"host", text("db1.example:7420")}});
}

}  // namespace
}  // namespace rollcall::wire
