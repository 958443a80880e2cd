// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/checked_table.hpp"

#include "base/ids.hpp"

namespace rollcall::runtime {
namespace {

constexpr int checksum_column = 2;

std::uint64_t row_checksum(std::string_view key, std::string_view value) {
  return hash_bytes(value, hash_bytes(key));
}

std::expected<CheckedTable::Content, Error> select_rows(Database& database,
                                                        const std::string& from) {
  CheckedTable::Content content;
  const auto done = database.query("SELECT * FROM " + from, {}, [&](const DatabaseRow& row) {
    const std::uint64_t stored =
        row.column_count() > checksum_column ? row.number(checksum_column) : 0;
    content.is_damaged |= stored != 0 && stored != row_checksum(row.text(0), row.text(1));
    content.rows.emplace(row.text(0), row.text(1));
    return Database::Done();
  });
  if (!done) return std::unexpected(done.error());
  return content;
}

}  // namespace

std::expected<CheckedTable::Content, Error> CheckedTable::read(Database& database) const {
  return select_rows(database, name);
}

Database::Done CheckedTable::add_checksums(Database& database) const {
  const std::string table = name;
  if (!database.prepare("SELECT checksum FROM " + table)) {
    auto added = database.query("ALTER TABLE " + table + " ADD COLUMN checksum INTEGER", {});
    if (!added) return added;
  }
  const auto unchecked = select_rows(database, table + " WHERE checksum IS NULL");
  if (!unchecked) return std::unexpected(unchecked.error());
  for (const auto& [key, value] : unchecked->rows) {
    if (auto done = put(database, key, value); !done) return done;
  }
  return {};
}

Database::Done CheckedTable::put(Database& database, std::string_view key,
                                 std::string_view value) const {
  return database.query(std::string("REPLACE INTO ") + name + " (" + key_column +
                            ", value, checksum) VALUES (?, CAST(? AS " + value_type + "), ?)",
                        {key, as_bytes(value), row_checksum(key, value)});
}

}  // namespace rollcall::runtime
