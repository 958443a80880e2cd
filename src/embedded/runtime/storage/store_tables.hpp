// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <vector>

#include "base/address.hpp"
#include "embedded/runtime/storage/checked_table.hpp"

/// The tables of rollcall.db.
namespace rollcall::runtime {

/// These rows spread to other members. A peer's address does not: it is only tried.
inline constexpr CheckedTable fact_table{.name = "fact", .key_column = "key", .value_type = "TEXT"};
inline constexpr CheckedTable setting_table{
    .name = "setting", .key_column = "name", .value_type = "TEXT"};
inline constexpr CheckedTable service_table{
    .name = "service", .key_column = "id", .value_type = "BLOB"};
inline constexpr const char* peer_table_schema =
    "CREATE TABLE IF NOT EXISTS peer (address TEXT PRIMARY KEY) WITHOUT ROWID";

struct StoreTables {
  CheckedTable::Content facts;
  CheckedTable::Content settings;
  CheckedTable::Content services;
  std::vector<Address> peers;
};

std::expected<StoreTables, Error> read_store_tables(Database& database);
std::expected<std::vector<Address>, Error> read_peer_table(Database& database);

}  // namespace rollcall::runtime
