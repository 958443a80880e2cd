// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>

#include "embedded/runtime/storage/database.hpp"
#include "embedded/runtime/storage/store_tables.hpp"

/// Brings the databases of every earlier release, and empty ones, into the current format. No other
/// code knows an earlier format of their tables.
///
/// A database's format is its `user_version`. Releases up to 0.4.0 ignore that number, and add a
/// fact `schema` to every file that they open. The migration deletes the fact, so a file that has
/// been back at such a release is migrated again.
///
/// Errors: storage. Damage is passed on to the ordinary readers, and never gets a valid checksum.
/// Source: ARCHITECTURE.md, "Stored formats".
namespace rollcall::runtime::migration {

inline constexpr std::uint64_t store_format = 2;  // of rollcall.db
inline constexpr std::uint64_t raft_format = 3;   // of raft.db

/// It is 0 for an empty database, and for one that a release up to 0.4.0 has opened last, unless it
/// is above `current`.
std::expected<std::uint64_t, Error> format_of(Database& database, std::uint64_t current);
Error later_format_error(const Database& database, std::uint64_t found, std::uint64_t current);

/// The tables of an earlier rollcall.db, converted in memory. It writes nothing, so it also works
/// on a full disk.
std::expected<StoreTables, Error> convert_store(Database& database);
/// Replaces the earlier tables with the result of convert_store(), but leaves out the rows of a
/// damaged table. Needs a transaction.
Database::Done write_store(Database& database, const StoreTables& tables);

/// Needs a transaction, in which the caller has added the missing tables, and then verifies the
/// checksum of the ids.
Database::Done migrate_raft(Database& database);

}  // namespace rollcall::runtime::migration
