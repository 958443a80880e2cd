// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/checked_table.hpp"

#include "base/ids.hpp"

namespace rollcall::runtime {

std::uint64_t CheckedTable::checksum(std::string_view key, std::string_view value) {
  return hash_bytes(value, hash_bytes(key));
}

Database::Done CheckedTable::create(Database& database) const {
  return database.query(std::string("CREATE TABLE ") + name + " (" + key_column +
                            " TEXT PRIMARY KEY, value " + value_type +
                            " NOT NULL, checksum INTEGER NOT NULL) WITHOUT ROWID",
                        {});
}

std::expected<CheckedTable::Content, Error> CheckedTable::read(Database& database) const {
  Content content;
  const auto take = [&content](const DatabaseRow& row) {
    content.is_damaged |= row.number(2) != checksum(row.text(0), row.text(1));
    content.rows.emplace(row.text(0), row.text(1));
    return Database::Done();
  };
  const auto done = database.query(
      std::string("SELECT ") + key_column + ", value, checksum FROM " + name, {}, take);
  if (!done) return std::unexpected(done.error());
  return content;
}

Database::Done CheckedTable::put(Database& database, std::string_view key,
                                 std::string_view value) const {
  return database.query(std::string("REPLACE INTO ") + name + " (" + key_column +
                            ", value, checksum) VALUES (?, CAST(? AS " + value_type + "), ?)",
                        {key, as_bytes(value), checksum(key, value)});
}

}  // namespace rollcall::runtime
