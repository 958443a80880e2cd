// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

/// The inputs that the fuzzers start from are what the encoders of today write. After a change of
/// the layout, ROLLCALL_REWRITE=1 in the environment writes them anew.
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "protocol/registry/frozen/old_commands.hpp"
#include "protocol/registry/registry.hpp"
#include "protocol/registry/test_commands.hpp"

namespace rollcall::registry {
namespace {

void expect_seed(const std::string& fuzzer, const std::string& name, Bytes bytes) {
  const auto file =
      std::filesystem::path(ROLLCALL_SOURCE_DIR) / "tests/fuzz/corpus" / fuzzer / ("seed-" + name);
  if (std::getenv("ROLLCALL_REWRITE") != nullptr) {
    std::filesystem::create_directories(file.parent_path());
    std::ofstream stream(file, std::ios::binary);
    stream.write(as_text(bytes).data(), static_cast<std::streamsize>(bytes.size()));
  }
  std::ifstream stream(file, std::ios::binary);
  const std::string text{std::istreambuf_iterator<char>(stream), {}};
  EXPECT_EQ(text, as_text(bytes)) << file;
}

std::vector<std::pair<std::string, Command>> commands() {
  const RequestId request{.client = {1, 2}, .sequence = 4, .answered_below = 1};
  ChangeCluster change;
  change.removed = {{"m1", life(1), Cause::failed}, {"m2", life(2), Cause::left}};
  change.joined = {server("m1", 2), server("m3", 1)};
  return {{"join", {.request = request, .action = Join{"jobs", whole_spec()}, .is_narrow = true}},
          {"join-auto", {{}, Join{"auto", client("b")}}},
          {"leave", {request, Leave{"jobs", "a", {}}}},
          {"leave-life", {{}, Leave{"jobs", "worker-1", life(3)}}},
          {"evict", {{}, Evict{Cause::expired, {{"jobs", "a", 1}, {"jobs", "b", 2}}}}},
          {"change-cluster", {.action = change, .is_narrow = true}},
          {"renumber", {{}, Renumber{5'000'000, {1, 2}, true}}}};
}

TEST(FuzzSeedsTest, CommandsAndSnapshotsOfVersion5AreWhatIsWritten) {
  const Terms terms{.shards = 4, .hand_over_time = 30s, .balance_after = 10s};
  const std::vector<std::pair<std::string, Action>> actions = {
      {"join-limit", Join{"user:7", client("a"), {.limit = 3}}},
      {"join-shards", Join{"orders/42", client("a", 10s), terms}},
      {"set-worker", SetWorker{{"orders/42", "a", 1}, WorkerState::draining}},
      {"release-shards", ReleaseShards{"orders/42", "a", {{2, 1}}}},
      {"rebalance", Rebalance{"orders/42"}}};
  Registry registry(LifeId{7, 7});
  for (const auto& [name, action] : actions) {
    const ByteVector bytes = upgrade::encode_old(
        {.action = action, .keeps_old_placement = frozen::wants_version_6(action)});
    expect_seed("registry_command_fuzz", name, bytes);
    ASSERT_TRUE(
        registry.apply({.term = 2, .index = registry.index() + 1, .command = bytes}).has_value());
  }
  expect_seed("registry_snapshot_fuzz", "shards", registry.snapshot());
}

TEST(FuzzSeedsTest, CommandsAndSnapshotsOfVersion6AreWhatIsWritten) {
  const Terms terms{.shards = 4, .hand_over_time = 30s, .balance_after = 10s};
  const std::vector<std::pair<std::string, Action>> actions = {
      {"join-shards-6", Join{"orders/42", client("a", 10s), terms}},
      {"release-shards-6", ReleaseShards{"orders/42", "a", {{2, 1}}}}};
  Registry registry(LifeId{7, 7});
  for (const auto& [name, action] : actions) {
    const ByteVector bytes = upgrade::encode_old({.action = action});
    expect_seed("registry_command_fuzz", name, bytes);
    ASSERT_TRUE(
        registry.apply({.term = 2, .index = registry.index() + 1, .command = bytes}).has_value());
  }
  expect_seed("registry_snapshot_fuzz", "shards-6", registry.snapshot());
}

TEST(FuzzSeedsTest, CommandsAndSnapshotsOfVersion7AreWhatIsWritten) {
  MemberSpec leader = candidate("a", "first");
  leader.agent = leader.ends_with = "db1";
  leader.token_name = "billing";
  const std::vector<std::pair<std::string, Action>> actions = {
      {"set-version", SetVersion()},
      {"join-7", Join{"ann@example.com", leader}},
      {"join-waiter", Join{"ann@example.com", candidate("b", "")}},
      {"set-meta", SetMeta{{"ann@example.com", "a", 1}, {{"offset", "7"}}}},
      {"report-lapse", ReportLapse{{"ann@example.com", "a", 1}}},
      {"drain", Drain{{"ann@example.com", "a"}, "b"}},
      {"dismiss", Dismiss{{"jobs", "a"}, Dismiss::Reason::leave}}};
  Registry registry(LifeId{7, 7});
  for (const auto& [name, action] : actions) {
    const ByteVector bytes = encode({.action = action, .time = WallTime(1'799'020'800'123ms)});
    expect_seed("registry_command_fuzz", name, bytes);
    ASSERT_TRUE(
        registry.apply({.term = 2, .index = registry.index() + 1, .command = bytes}).has_value());
  }
  expect_seed("registry_snapshot_fuzz", "leases-7", registry.snapshot());
}

TEST(FuzzSeedsTest, CommandsAreWhatTheEncoderWrites) {
  for (const auto& [name, command] : commands()) {
    expect_seed("registry_command_fuzz", name, upgrade::encode_old(command));
  }
}

TEST(FuzzSeedsTest, SnapshotsAreWhatTheRegistryWrites) {
  Registry registry(LifeId{7, 7});
  expect_seed("registry_snapshot_fuzz", "empty", registry.snapshot());
  for (const auto& [name, command] : commands()) {
    const ByteVector bytes = upgrade::encode_old(command);
    ASSERT_TRUE(
        registry.apply({.term = 2, .index = registry.index() + 1, .command = bytes}).has_value());
  }
  expect_seed("registry_snapshot_fuzz", "several", registry.snapshot());
}

}  // namespace
}  // namespace rollcall::registry
