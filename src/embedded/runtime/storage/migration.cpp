// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/migration.hpp"

#include <chrono>
#include <string>
#include <string_view>
#include <utility>

#include "base/schema/cluster.hpp"
#include "base/schema/errors.hpp"
#include "base/schema/values.hpp"
#include "embedded/runtime/storage/raft_store_parts.hpp"
#include "protocol/member/services/own_service.hpp"
#include "protocol/member/services/service_facts.hpp"

namespace rollcall::runtime::migration {
namespace {

using Done = Database::Done;
using Rows = decltype(CheckedTable::Content::rows);

std::expected<std::uint64_t, Error> query_number(Database& database, std::string_view sql,
                                                 Database::Values values = {}) {
  std::uint64_t number = 0;
  const Done done = database.query(sql, values, [&number](const DatabaseRow& row) {
    number = row.number(0);
    return Done();
  });
  if (!done) return std::unexpected(done.error());
  return number;
}

std::expected<bool, Error> has_table(Database& database, std::string_view name) {
  return query_number(database, "SELECT count(*) FROM sqlite_master WHERE name = ?", {name})
      .transform([](std::uint64_t count) { return count > 0; });
}

Done set_format(Database& database, std::uint64_t format) {
  if (Done done = database.run("DELETE FROM fact WHERE key = 'schema'"); !done) return done;
  return database.query("PRAGMA user_version = " + std::to_string(format), {});
}

// --- rollcall.db -----------------------------------------------------------------------------

/// 0.1.0 has no table of services. Releases before 0.3.0 have no column for the checksum, and leave
/// it empty in the rows that they write to a later release's file.
std::expected<CheckedTable::Content, Error> read_earlier(Database& database,
                                                         const CheckedTable& table) {
  CheckedTable::Content content;
  const auto exists = has_table(database, table.name);
  if (!exists) return std::unexpected(exists.error());
  if (!*exists) return content;
  const auto take = [&content](const DatabaseRow& row) {
    if (row.column_count() > 2 && !row.text(2).empty()) {
      content.is_damaged |= row.number(2) != CheckedTable::checksum(row.text(0), row.text(1));
    }
    content.rows.emplace(row.text(0), row.text(1));
    return Done();
  };
  const Done done = database.query(std::string("SELECT * FROM ") + table.name, {}, take);
  if (!done) return std::unexpected(done.error());
  return content;
}

/// Releases up to 0.4.0 write a number where a configuration file has a word for zero.
void spell_zeros(Rows& settings) {
  for (const schema::Key* const key : schema::cluster_keys()) {
    const std::string_view word = schema::zero_word(*key);
    const auto row = settings.find(key->name);
    if (word.empty() || row == settings.end()) continue;
    if (row->second == "0" || row->second == "0s") row->second = word;
  }
}

/// The early 0.2.0 has one check for each service, and keeps the id that a client of Consul gave it
/// in the meta.
bool name_only_check(member::OwnService& own) {
  const member::OwnCheck& only = own.checks.front();
  const auto id = own.service.meta.find("consul-check-id");
  if (id == own.service.meta.end() || id->second.empty() || id->second.size() > 200) return false;
  if (own.checks.size() > 1 || !(only.is_active() || only.has_ttl())) return false;
  if (const auto due = own.service.annotations.extract("due.")) {
    own.service.annotations["due." + id->second] = due.mapped();
  }
  own.checks.front().id = id->second;
  own.checks.insert(own.checks.begin(), {{.health = Health::passing}});
  own.service.meta.erase(id);
  return true;
}

/// The early 0.2.0 stores no deadlines, so each TTL starts now.
bool add_deadlines(member::OwnService& own) {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  bool has_added = false;
  for (const member::OwnCheck& one : own.checks) {
    if (!one.has_ttl()) continue;
    const std::string due = std::to_string((now + one.ttl) / std::chrono::milliseconds(1));
    has_added |= own.service.annotations.try_emplace("due." + one.id, due).second;
  }
  return has_added;
}

/// The rows of drains and of configured services do not decode under their keys, and need no
/// change.
void convert_services(Rows& services) {
  for (auto& [id, encoded] : services) {
    auto service = member::decode_service(id, encoded);
    if (!service || !member::fits(*service)) continue;
    member::OwnService own(std::move(*service), false);
    const bool is_renamed = name_only_check(own);
    if (add_deadlines(own) || is_renamed) {
      encoded = member::encode_service(own.definition(), member::Reader::own_disk);
    }
  }
}

/// 0.2.0 does not know the row of a waiting drain, and leaves it when it registers that service.
void drop_outdated_drains(Rows& services) {
  constexpr std::string_view prefix = "rollcall.drained.";
  std::erase_if(services, [&](const auto& row) {
    if (!row.first.starts_with(prefix)) return false;
    const std::string id = row.first.substr(prefix.size());
    return services.contains(id) || services.contains("rollcall.configured." + id);
  });
}

Done replace_table(Database& database, const CheckedTable& table,
                   const CheckedTable::Content& content) {
  Done done = database.query(std::string("DROP TABLE IF EXISTS ") + table.name, {});
  if (done) done = table.create(database);
  if (content.is_damaged) return done;
  for (const auto& [key, value] : content.rows) {
    if (done) done = table.put(database, key, value);
  }
  return done;
}

// --- raft.db ---------------------------------------------------------------------------------

/// 0.3.0 and 0.4.0 store "OPENED:HASH". Earlier releases change the ids without it, but they too
/// count each opening. So the hash applies only if the count is still the same.
std::expected<std::string, Error> converted_ids_checksum(Database& database) {
  const auto stored = database.fact("checksum");
  if (!stored) return std::unexpected(stored.error());
  if (!*stored) return ids_checksum(database);
  const std::string& text = **stored;
  const std::size_t colon = text.find(':');
  if (colon == std::string::npos) return text;
  const auto opened = database.fact("opened");
  if (!opened) return std::unexpected(opened.error());
  if (*opened != text.substr(0, colon)) return ids_checksum(database);
  return text.substr(colon + 1);
}

}  // namespace

std::expected<std::uint64_t, Error> format_of(Database& database, std::uint64_t current) {
  auto format = query_number(database, "PRAGMA user_version");
  if (!format || *format == 0 || *format > current) return format;
  const auto schema = database.fact("schema");
  if (!schema) return std::unexpected(schema.error());
  return *schema ? 0 : *format;
}

Error later_format_error(const Database& database, std::uint64_t found, std::uint64_t current) {
  return storage_error(database.path().string() + " has format " + std::to_string(found) +
                       ", which a later version of rollcall wrote; this one reads formats up to " +
                       std::to_string(current) + "; start that later version");
}

std::expected<StoreTables, Error> convert_store(Database& database) {
  // Dropping a large table needs a temporary file otherwise, and a container may have no /tmp.
  if (Done done = database.run("PRAGMA temp_store = MEMORY"); !done) {
    return std::unexpected(done.error());
  }
  StoreTables tables;
  for (const auto& [table, into] : {std::pair{fact_table, &tables.facts},
                                    {setting_table, &tables.settings},
                                    {service_table, &tables.services}}) {
    auto content = read_earlier(database, table);
    if (!content) return std::unexpected(content.error());
    *into = std::move(*content);
  }
  const auto has_peers = has_table(database, "peer");
  if (!has_peers) return std::unexpected(has_peers.error());
  if (*has_peers) {
    auto peers = read_peer_table(database);
    if (!peers) return std::unexpected(peers.error());
    tables.peers = std::move(*peers);
  }
  spell_zeros(tables.settings.rows);
  convert_services(tables.services.rows);
  drop_outdated_drains(tables.services.rows);
  return tables;
}

Done write_store(Database& database, const StoreTables& tables) {
  Done done = replace_table(database, fact_table, tables.facts);
  if (done) done = replace_table(database, setting_table, tables.settings);
  if (done) done = replace_table(database, service_table, tables.services);
  if (done) done = database.run(peer_table_schema);
  return done ? set_format(database, store_format) : done;
}

/// The memberships of 0.1.0 have no notes. They are entries of the Raft log, so they stay as they
/// are.
Done migrate_raft(Database& database) {
  const auto checksum = converted_ids_checksum(database);
  if (!checksum) return std::unexpected(checksum.error());
  if (Done done = database.set_fact("checksum", *checksum); !done) return done;
  return set_format(database, raft_format);
}

}  // namespace rollcall::runtime::migration
