// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include <sqlite3.h>

#include "base/bytes.hpp"
#include "rollcall/error.hpp"

namespace rollcall::runtime {

/// What the operator can do about a file.
struct FileAdvice {
  std::string_view if_damaged;
  std::string_view otherwise;
};
/// Makes a data directory that only its owner may enter; one that exists keeps its mode.
/// Errors: storage, also for a path that is too long for SQLite.
std::expected<void, Error> make_data_directory(const std::filesystem::path& directory);

/// Tells the operator that the content of a file makes no sense.
Error damage_error(const std::filesystem::path& path, std::string_view what,
                   const FileAdvice& advice);

/// Passes on an error from opening or loading a database. If it reports damage, every later
/// Database::open() fails too, until the file has been moved away (see DamageMark).
Error persist_damage(const std::filesystem::path& path, Error error);

/// One row of a result, valid during the call that gets it.
class DatabaseRow {
 public:
  explicit DatabaseRow(sqlite3_stmt* statement) : statement_(statement) {}

  [[nodiscard]] int column_count() const { return sqlite3_column_count(statement_); }
  [[nodiscard]] std::string text(int column) const;
  /// SQLite's integers are signed; ours are bits.
  [[nodiscard]] std::uint64_t number(int column) const;
  [[nodiscard]] Bytes bytes(int column) const;

 private:
  sqlite3_stmt* statement_;
};

/// One SQLite file: write-ahead log, every commit on the disk before it returns.
///
/// Errors:  storage; the message names the file and says what to do.
/// Limits:  a page cache of cache_kilobytes.
/// Threads: one at a time.
class Database {
 public:
  static constexpr int cache_kilobytes = 64;

  /// Allocates pages one by one. For the whole process, before its first database.
  static void prefer_little_memory();

  using Done = std::expected<void, Error>;
  /// For the parameters of a statement, in their order.
  using Value = std::variant<std::string_view, std::uint64_t, Bytes>;
  using Values = std::initializer_list<Value>;
  /// An error ends the query, and is its result.
  using OnRow = std::function<Done(const DatabaseRow&)>;

  struct Finalize {
    void operator()(sqlite3_stmt* statement) const { sqlite3_finalize(statement); }
  };
  using Statement = std::unique_ptr<sqlite3_stmt, Finalize>;

  /// The texts of the advice must outlive the database.
  static std::expected<Database, Error> open(const std::filesystem::path& path,
                                             const FileAdvice& advice = {});

  /// A commit that leaves this many frames in the write-ahead log moves them into the database.
  void checkpoint_at(int frame_count) { *wal_frames_max_ = frame_count; }

  /// Commits all of the change, or nothing of it.
  Done in_transaction(const std::function<Done()>& change);
  /// Any number of statements without parameters.
  Done run(const char* sql);
  /// One statement.
  Done query(std::string_view sql, Values values, const OnRow& on_row = {});
  /// For a statement that is used often.
  std::expected<Statement, Error> prepare(std::string_view sql);
  Done query(const Statement& statement, Values values, const OnRow& on_row = {}) {
    return execute(statement, values, on_row);
  }
  Done execute(const Statement& statement, std::span<const Value> values, const OnRow& on_row = {});

  /// Each of our files has a table `fact` of keys and values. Nothing: the key is not there.
  std::expected<std::optional<std::string>, Error> fact(std::string_view key);
  Done set_fact(std::string_view key, std::string_view value);

  [[nodiscard]] const std::filesystem::path& path() const { return path_; }
  /// How many rows the last INSERT, UPDATE or DELETE touched.
  [[nodiscard]] int changes() const { return sqlite3_changes(database_.get()); }

 private:
  static void hide_from_others(const std::filesystem::path& path);
  struct Close {
    void operator()(sqlite3* database) const { sqlite3_close_v2(database); }
  };
  Database(std::filesystem::path path, const FileAdvice& advice)
      : path_(std::move(path)),
        advice_(advice) {}
  [[nodiscard]] std::unexpected<Error> last_error() const;

  std::filesystem::path path_;
  FileAdvice advice_;
  std::unique_ptr<int> wal_frames_max_ = std::make_unique<int>(64);  // SQLite has its address
  std::unique_ptr<sqlite3, Close> database_;
};

/// For an error of a Database.
bool is_disk_full(const Error& error);
/// The message of a damage_error() without its advice; empty for other errors.
std::string_view damage_in(const Error& error);

}  // namespace rollcall::runtime
