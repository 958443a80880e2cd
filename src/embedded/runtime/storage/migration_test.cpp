// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/migration.hpp"

#include "embedded/runtime/storage/raft_store_test_support.hpp"
#include "embedded/runtime/storage/small_disk_test_support.hpp"
#include "embedded/runtime/storage/store.hpp"
#include "embedded/runtime/test_support.hpp"
#include "protocol/member/services/service_facts.hpp"
#include "protocol/wire/tags.hpp"
#include "system/io/process/clock.hpp"

/// The facts and their checksums are those of tests/data/60cb6325.
namespace rollcall::runtime {
namespace {

class StoreMigrationTest : public testing::Test {
 protected:
  [[nodiscard]] std::filesystem::path path() const { return scratch_.path() / "member"; }
  [[nodiscard]] std::filesystem::path file() const { return path() / "rollcall.db"; }
  [[nodiscard]] auto open() const { return Store::open(path(), {"shop", "n1"}); }
  [[nodiscard]] std::string refusal() const {
    const auto store = open();
    return store ? "opened" : store.error().message;
  }
  void edit(const char* sql) const { ASSERT_TRUE(Database::open(file())->run(sql)) << sql; }
  [[nodiscard]] std::uint64_t format() const {
    auto database = Database::open(file());
    return migration::format_of(database.value(), migration::store_format).value();
  }
  /// As an agent starts.
  void migrate() const {
    ASSERT_TRUE(open().value().save_boot(2));
    ASSERT_EQ(format(), migration::store_format);
  }

  void create_as_version_02() const {
    std::filesystem::create_directories(path());
    edit(
        "CREATE TABLE fact (key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;"
        "CREATE TABLE peer (address TEXT PRIMARY KEY) WITHOUT ROWID;"
        "CREATE TABLE setting (name TEXT PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID;"
        "CREATE TABLE service (id TEXT PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID;"
        "INSERT INTO fact VALUES ('schema', '1'), ('cluster', 'shop'), ('name', 'n1'),"
        " ('boot', '1');"
        "INSERT INTO peer VALUES ('10.0.0.8:7420')");
  }
  void create_as_version_04() const {
    create_as_version_02();
    edit(
        "ALTER TABLE fact ADD COLUMN checksum INTEGER;"
        "ALTER TABLE setting ADD COLUMN checksum INTEGER;"
        "ALTER TABLE service ADD COLUMN checksum INTEGER;"
        "REPLACE INTO fact VALUES ('schema', '1', 6635215813302951314),"
        " ('cluster', 'shop', -8133865394000291339), ('name', 'n1', -5396891702421658358),"
        " ('boot', '1', 1508575664596266833)");
    put(service_table, "web", "10.0.0.33");
    put(setting_table, "drop-rate", "0.25");
  }
  void put(const CheckedTable& table, std::string_view key, std::string_view value) const {
    auto database = Database::open(file());
    ASSERT_TRUE(table.put(database.value(), key, value));
  }
  void register_as_version_02(std::string_view id, const wire::Tags& tags) const {
    const ByteVector row = wire::encode_tags(tags).value();
    ASSERT_TRUE(Database::open(file())->query("REPLACE INTO service (id, value) VALUES (?, ?)",
                                              {id, Bytes(row)}));
  }
  [[nodiscard]] Service stored_service(const std::string& id) const {
    return member::decode_service(id, open().value().services().at(id)).value();
  }
  /// The boot counter, if the rest is as create_as_version_04() left it.
  static std::string boot_if_whole(const std::expected<Store, Error>& store) {
    if (!store) return store.error().message;
    const bool is_whole = store->services() == Store::ServiceRows{{"web", "10.0.0.33"}} &&
                          store->peers().size() == 1 && store->settings() &&
                          store->settings()->settings.drop_rate == 0.25;
    return is_whole ? "boot " + std::to_string(store->boot()) : "not whole";
  }

  ScratchDirectory scratch_;
};

TEST_F(StoreMigrationTest, KeepsEverythingOfVersion04) {
  create_as_version_04();

  migrate();

  EXPECT_EQ(boot_if_whole(open()), "boot 2");
}

TEST_F(StoreMigrationTest, TrustsARowWithoutAChecksumOnce) {
  create_as_version_04();
  edit("REPLACE INTO service (id, value) VALUES ('web', 'written by 0.2.0')");

  migrate();

  EXPECT_EQ(open().value().services().at("web"), "written by 0.2.0");
  EXPECT_FALSE(Database::open(file())->run("REPLACE INTO fact (key, value) VALUES ('boot', '3')"))
      << "0.2.0 does not start any more";
  edit("UPDATE service SET value = 'decayed'");
  EXPECT_TRUE(refusal().contains("a stored service fails its checksum"));
}

TEST_F(StoreMigrationTest, RefusesAServiceOrFactThatDecayedBefore) {
  for (const char* const decay : {"UPDATE service SET value = '10.0.0.37'",
                                  "UPDATE fact SET value = '0' WHERE key = 'boot'"}) {
    std::filesystem::remove_all(path());
    create_as_version_04();
    edit(decay);
    const std::string before = content_of(file());

    EXPECT_TRUE(refusal().contains("fails its checksum")) << decay;
    EXPECT_TRUE(content_of(file()) == before);
  }
}

TEST_F(StoreMigrationTest, NeverUsesSettingsThatDecayedBefore) {
  create_as_version_04();
  edit("UPDATE setting SET value = '0.5'");
  EXPECT_EQ(open().value().settings_trouble(), "they fail their checksum");

  migrate();

  EXPECT_FALSE(open().value().settings());
}

TEST_F(StoreMigrationTest, ChangesNothingWithoutAWrite) {
  create_as_version_04();
  const std::string before = content_of(file());

  EXPECT_EQ(boot_if_whole(Store::open_stopped(path())), "boot 1");
  EXPECT_EQ(Store::peers_in(path()).size(), 1U);
  EXPECT_FALSE(Store::open(path(), {"shop", "n2"}));

  EXPECT_TRUE(content_of(file()) == before);
}

TEST_F(StoreMigrationTest, ReadsZeroAsANumberAlsoAfterAReturnToVersion04) {
  create_as_version_04();
  for (int round = 0; round < 2; ++round) {
    put(fact_table, "schema", "1");
    put(setting_table, "suspicion-time", "0s");
    put(setting_table, "gossip-fanout", "0");

    migrate();

    EXPECT_EQ(open().value().settings_trouble(), "");
    EXPECT_EQ(boot_if_whole(open()), "boot 2");
  }
}

TEST_F(StoreMigrationTest, GivesACheckOfVersion02ItsIdAndADeadline) {
  create_as_version_02();
  register_as_version_02("job", {{"name", "job"},
                                 {"ttl", "1h"},
                                 {"health", "warning"},
                                 {"meta.consul-check-id", "heartbeat"}});
  register_as_version_02("mail", {{"name", "mail"}, {"ttl", "1h"}});
  register_as_version_02("queue", {{"name", "queue"}, {"ttl", "1h"}, {"x.due.", "17"}});
  const std::uint64_t earliest = (io::unix_seconds() + 3600) * 1000;

  migrate();

  const Service job = stored_service("job");
  ASSERT_EQ(job.checks.size(), 1U);
  EXPECT_EQ(job.checks.front().id, "heartbeat");
  EXPECT_EQ(job.checks.front().health, Health::warning);
  EXPECT_EQ(job.checks.front().ttl, std::chrono::hours(1));
  EXPECT_EQ(job.ttl, Duration::zero());
  EXPECT_EQ(job.meta, Tags());
  for (const std::string& due :
       {job.annotations.at("due.heartbeat"), stored_service("mail").annotations.at("due.")}) {
    EXPECT_GE(std::stoull(due), earliest);
    EXPECT_LE(std::stoull(due), (io::unix_seconds() + 3601) * 1000);
  }
  EXPECT_EQ(stored_service("queue").annotations.at("due."), "17");
}

TEST_F(StoreMigrationTest, DropsTheWaitingDrainOfAServiceThatVersion02Registered) {
  create_as_version_04();
  for (const char* const key : {"rollcall.drained.web", "rollcall.drained.absent",
                                "rollcall.drained.mail", "rollcall.configured.mail"}) {
    put(service_table, key, "row");
  }

  migrate();

  EXPECT_EQ(open().value().services(), (Store::ServiceRows{{"rollcall.configured.mail", "row"},
                                                           {"rollcall.drained.absent", "row"},
                                                           {"web", "10.0.0.33"}}));
}

TEST_F(StoreMigrationTest, IsAllOrNothingWhereverThePowerFails) {
  create_as_version_04();
  const std::string database = content_of(file());
  const std::filesystem::path wal = file().string() + "-wal";
  std::string written;
  {
    auto store = open();
    ASSERT_TRUE(store && store->save_boot(2));
    written = content_of(wal);
  }
  ASSERT_FALSE(written.empty());

  for (std::size_t cut = written.size() % 1021; cut <= written.size(); cut += 1021) {
    write_file(file(), database);
    write_file(wal, written.substr(0, cut));
    const bool is_committed = cut == written.size();

    ASSERT_EQ(boot_if_whole(open()), is_committed ? "boot 2" : "boot 1") << "cut at " << cut;
    ASSERT_EQ(format(), is_committed ? migration::store_format : 0) << "cut at " << cut;
  }
}

TEST_F(StoreMigrationTest, WaitsUntilAFullDiskHasRoom) {
  const std::string told = told_by_child([this]() -> std::string {
    if (!mount_disk(path(), "size=1m")) return "cannot mount";
    create_as_version_04();
    write_file(path() / "filler", std::string(2'000'000, 'x'));
    {
      auto store = open();
      if (boot_if_whole(store) != "boot 1") return "when full: " + boot_if_whole(store);
      const auto refused = store->save_boot(2);
      if (refused || !is_disk_full(refused.error())) return "not refused as full";
      std::filesystem::remove(path() / "filler");
      if (const auto saved = store->save_boot(2); !saved) return saved.error().message;
    }
    return format() == migration::store_format ? boot_if_whole(open()) : "not migrated";
  });

  if (told == "cannot mount") GTEST_SKIP() << cannot_mount;
  EXPECT_EQ(told, "boot 2");
}

class RaftMigrationTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(RaftStore::open(scratch_.path(), owner_));
    edit(
        "PRAGMA user_version = 0; DELETE FROM fact;"
        "INSERT INTO fact VALUES ('checksum', '1:7207e1a2c37a10d8'), ('cluster', 'shop'),"
        " ('ended', ''), ('log', '1ad055cd92d6a89d652056f5147c5347'), ('name', 'n1'),"
        " ('opened', '1'), ('schema', '2'), ('voter', '14438860442626511657')");
  }
  [[nodiscard]] std::filesystem::path file() const { return scratch_.path() / "raft.db"; }
  void edit(const char* sql) const { ASSERT_TRUE(Database::open(file())->run(sql)) << sql; }
  /// The voter's id, or why the file does not open.
  [[nodiscard]] std::string voter() const {
    const auto store = RaftStore::open(scratch_.path(), owner_);
    return store ? std::to_string(raft::number(store->voter())) : store.error().message;
  }

  ScratchDirectory scratch_;
  RaftStore::Owner owner_{"shop", "n1", raft::VoterId{7}};
};

TEST_F(RaftMigrationTest, KeepsTheIdsOfVersion04) {
  EXPECT_EQ(voter(), "14438860442626511657");

  auto database = Database::open(file());
  EXPECT_EQ(migration::format_of(database.value(), migration::raft_format), migration::raft_format);
}

TEST_F(RaftMigrationTest, RefusesAnIdThatDecayedBefore) {
  edit("UPDATE fact SET value = '6' WHERE key = 'voter'");
  const std::string before = content_of(file());

  EXPECT_TRUE(voter().contains("the stored ids fail their checksum")) << voter();
  EXPECT_TRUE(content_of(file()) == before);
}

TEST_F(RaftMigrationTest, TrustsAnIdThatVersion02ChangedOnce) {
  edit("REPLACE INTO fact VALUES ('opened', '2'), ('voter', '6')");

  EXPECT_EQ(voter(), "6");

  edit("REPLACE INTO fact VALUES ('opened', '9'), ('voter', '5')");
  EXPECT_TRUE(voter().contains("the stored ids fail their checksum")) << voter();
}

TEST_F(RaftMigrationTest, RunsAgainAfterAReturnToVersion04) {
  ASSERT_EQ(voter(), "14438860442626511657");
  edit(
      "REPLACE INTO fact VALUES ('schema', '2'), ('opened', '3'),"
      " ('checksum', '3:7207e1a2c37a10d8')");

  EXPECT_EQ(voter(), "14438860442626511657");
}

/// The sqlite3 shell's .dump leaves the format's number out.
TEST_F(RaftMigrationTest, VerifiesTheIdsOfAFileThatLostItsFormat) {
  ASSERT_EQ(voter(), "14438860442626511657");
  edit("PRAGMA user_version = 0");
  EXPECT_EQ(voter(), "14438860442626511657");

  edit("PRAGMA user_version = 0; UPDATE fact SET value = '6' WHERE key = 'voter'");
  EXPECT_TRUE(voter().contains("the stored ids fail their checksum")) << voter();
}

TEST_F(RaftMigrationTest, WaitsUntilAFullDiskHasRoom) {
  const std::string earlier = content_of(file());
  const std::string told = told_by_child([&]() -> std::string {
    if (!mount_disk(scratch_.path(), "size=1m")) return "cannot mount";
    write_file(file(), earlier);
    write_file(scratch_.path() / "filler", std::string(2'000'000, 'x'));
    if (!voter().starts_with("no space left")) return "when full: " + voter();
    std::filesystem::remove(scratch_.path() / "filler");
    return voter();
  });

  if (told == "cannot mount") GTEST_SKIP() << cannot_mount;
  EXPECT_EQ(told, "14438860442626511657");
}

}  // namespace
}  // namespace rollcall::runtime
