// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/database.hpp"

#include <array>
#include <cerrno>
#include <utility>

#include "base/schema/errors.hpp"
#include "embedded/runtime/storage/damage_mark.hpp"
#include "embedded/runtime/storage/wal_check.hpp"
#include "system/io/process/durable_file.hpp"
#include "system/io/process/os_error.hpp"
#include "system/os/durable.hpp"

namespace rollcall::runtime {
namespace {

/// Synchronous FULL, so that a commit survives the loss of power. Exclusive, because one agent has
/// the file to itself; then the log's index needs no shared memory.
constexpr const char* setup =
    "PRAGMA locking_mode = EXCLUSIVE;"
    "PRAGMA journal_mode = WAL;"
    "PRAGMA synchronous = FULL;"
    "PRAGMA cache_size = -64;";
static_assert(Database::cache_kilobytes == 64, "as in the setup above");

constexpr std::string_view damaged_text = " is damaged (";
constexpr std::string_view disk_full_text = "no space left on the disk for ";

Error database_error(const std::filesystem::path& path, int code, const std::string& message,
                     const FileAdvice& advice) {
  const std::string file = path.string();
  switch (code & 0xFF) {  // the primary code; the rest is detail
    case SQLITE_NOTADB:
    case SQLITE_CORRUPT:
      return storage_error(file + std::string(damaged_text) + message + "); " +
                           std::string(advice.if_damaged));
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
      return storage_error(file + " is in use by another program; close that first");
    case SQLITE_READONLY:
    case SQLITE_CANTOPEN:
    case SQLITE_PERM:
      return storage_error("cannot write " + file + " (" + message +
                           "); make it writable or choose another --data-dir");
    case SQLITE_FULL:
      return storage_error(std::string(disk_full_text) + file + "; free some space there");
    default:
      return storage_error("cannot use " + file + " (" + message + "); " +
                           std::string(advice.otherwise));
  }
}

void bind_value(sqlite3_stmt* statement, int place, std::string_view text) {
  sqlite3_bind_text64(statement, place, text.data(), text.size(), SQLITE_TRANSIENT, SQLITE_UTF8);
}

void bind_value(sqlite3_stmt* statement, int place, std::uint64_t number) {
  sqlite3_bind_int64(statement, place, static_cast<std::int64_t>(number));
}

void bind_value(sqlite3_stmt* statement, int place, Bytes bytes) {
  if (bytes.empty()) {  // without an address it would be no value at all
    sqlite3_bind_zeroblob(statement, place, 0);
  } else {
    sqlite3_bind_blob64(statement, place, bytes.data(), bytes.size(), SQLITE_STATIC);
  }
}

Database::Done check_damage_mark(const std::filesystem::path& path, const FileAdvice& advice) {
  const DamageMark mark(path);
  const auto found = mark.check();
  if (!found) {
    const int cause = found.error().value();
    return std::unexpected(database_error(path, cause == EACCES ? SQLITE_PERM : SQLITE_IOERR,
                                          io::os_text(cause), advice));
  }
  if (!*found) return {};
  const std::string source = "according to " + mark.path().filename().string();
  return std::unexpected(
      damage_error(path, (*found)->empty() ? source : **found + ", " + source, advice));
}

/// Runs before SQLite sees the log, which it would cut at the damage.
Database::Done check_wal(const std::filesystem::path& path, const FileAdvice& advice) {
  std::error_code error;
  // SQLite keeps the log beside the target of a link, and discards it if the database is gone.
  const std::filesystem::path file = std::filesystem::canonical(path, error).concat("-wal");
  if (error || !std::filesystem::is_regular_file(file, error)) return {};
  const auto log = io::read_file(file, SIZE_MAX);
  if (!log) {
    const int cause = errno;
    return std::unexpected(database_error(path, cause == EACCES ? SQLITE_PERM : SQLITE_IOERR,
                                          io::os_text(cause), advice));
  }
  if (const wal::Damage damage = wal::find_damage(*log); damage != wal::Damage::none) {
    return std::unexpected(damage_error(path, wal::to_text(damage), advice));
  }
  // A killed process may have left a commit unsynced, and the next frame will vouch for it.
  error = os::sync_path(file);
  if (!error) return {};
  return std::unexpected(database_error(path, SQLITE_IOERR, io::os_text(error.value()), advice));
}

/// Best effort: without the mark, damage to the latest commit looks like a torn write.
void write_sync_mark(sqlite3* database, int frame_count) {
  sqlite3_file* log = nullptr;
  sqlite3_file_control(database, "main", SQLITE_FCNTL_JOURNAL_POINTER, static_cast<void*>(&log));
  if (log == nullptr || log->pMethods == nullptr) return;
  std::array<std::byte, wal::header_bytes> header{};
  if (log->pMethods->xRead(log, header.data(), int{wal::header_bytes}, 0) != SQLITE_OK) return;
  const wal::SyncMark mark = wal::sync_mark(header, static_cast<std::size_t>(frame_count));
  log->pMethods->xWrite(log, mark.bytes.data(), static_cast<int>(mark.bytes.size()),
                        static_cast<sqlite3_int64>(mark.offset));
}

/// SQLite has one hook for commits, so this replaces its automatic checkpoints.
int after_commit(void* frames_max, sqlite3* database, const char* name, int frame_count) noexcept {
  if (frame_count >= *static_cast<const int*>(frames_max)) sqlite3_wal_checkpoint(database, name);
  write_sync_mark(database, frame_count);
  return SQLITE_OK;
}

}  // namespace

std::expected<void, Error> make_data_directory(const std::filesystem::path& directory) {
  // SQLite allows 512 bytes, with "/rollcall.db-journal".
  constexpr std::size_t path_bytes_max = 492;
  std::error_code error;
  const std::size_t length =
      (std::filesystem::weakly_canonical(std::filesystem::absolute(directory, error), error) / "")
          .native()
          .size();
  if (length > path_bytes_max + 1) {
    return std::unexpected(storage_error("the path of the data directory has " +
                                         std::to_string(length - 1) + " bytes; allowed: at most " +
                                         std::to_string(path_bytes_max) +
                                         "; choose a shorter --data-dir"));
  }
  error = os::create_directories_durably(directory, 0700);
  if (!error) return {};
  return std::unexpected(storage_error("cannot create the data directory " + directory.string() +
                                       ": " + io::os_text(error.value()) +
                                       "; choose another --data-dir"));
}

bool is_disk_full(const Error& error) {
  return error.message.starts_with(disk_full_text);
}

std::string_view damage_in(const Error& error) {
  const std::string_view message = error.message;
  return message.contains(damaged_text) ? message.substr(0, message.rfind("); ") + 1) : "";
}

Error damage_error(const std::filesystem::path& path, std::string_view what,
                   const FileAdvice& advice) {
  return database_error(path, SQLITE_CORRUPT, std::string(what), advice);
}

Error persist_damage(const std::filesystem::path& path, Error error) {
  std::string_view what = damage_in(error);
  if (what.empty()) return error;
  what.remove_prefix(what.find(damaged_text) + damaged_text.size());
  what.remove_suffix(1);
  const DamageMark mark(path);
  if (const std::error_code failure = mark.set(what)) {
    error.message += ". Do not open it with sqlite3, which can hide the damage: cannot write " +
                     mark.path().string() + ": " + io::os_text(failure.value());
  }
  return error;
}

std::string DatabaseRow::text(int column) const {
  const unsigned char* const bytes = sqlite3_column_text(statement_, column);
  const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement_, column));
  return bytes == nullptr ? std::string() : std::string(reinterpret_cast<const char*>(bytes), size);
}

std::uint64_t DatabaseRow::number(int column) const {
  return static_cast<std::uint64_t>(sqlite3_column_int64(statement_, column));
}

Bytes DatabaseRow::bytes(int column) const {
  const void* const data = sqlite3_column_blob(statement_, column);
  const auto size = static_cast<std::size_t>(sqlite3_column_bytes(statement_, column));
  return {static_cast<const std::byte*>(data), size};
}

/// The files may hold secrets, such as the URL of a check. SQLite gives new files beside the
/// database its mode. A file system without modes is no reason not to start.
void Database::hide_from_others(const std::filesystem::path& path) {
  using std::filesystem::perms;
  if (path == ":memory:") return;
  for (const char* const suffix : {"", "-wal", "-shm"}) {
    std::error_code ignored;
    std::filesystem::permissions(path.string() + suffix, perms::others_all | perms::group_write,
                                 std::filesystem::perm_options::remove, ignored);
  }
}

std::expected<Database, Error> Database::open(const std::filesystem::path& path,
                                              const FileAdvice& advice) {
  if (auto done = check_damage_mark(path, advice); !done) return std::unexpected(done.error());
  if (auto done = check_wal(path, advice); !done) {
    return std::unexpected(persist_damage(path, done.error()));
  }
  Database database(path, advice);
  sqlite3* raw = nullptr;
  const int code = sqlite3_open_v2(
      path.c_str(), &raw,
      SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_EXRESCODE | SQLITE_OPEN_NOMUTEX,
      nullptr);
  database.database_.reset(raw);
  if (code != SQLITE_OK) return database.last_error();
  hide_from_others(path);
  sqlite3_wal_hook(raw, after_commit, database.wal_frames_max_.get());
  if (auto done = database.run(setup); !done) {
    return std::unexpected(persist_damage(path, done.error()));
  }
  return database;
}

Database::Done Database::run(const char* sql) {
  if (sqlite3_exec(database_.get(), sql, nullptr, nullptr, nullptr) != SQLITE_OK) {
    return last_error();
  }
  sqlite3_db_release_memory(database_.get());  // such statements are rare
  return {};
}

Database::Done Database::in_transaction(const std::function<Done()>& change) {
  Done done = run("BEGIN IMMEDIATE");
  if (done) done = change();
  if (done) done = run("COMMIT");
  if (!done) static_cast<void>(run("ROLLBACK"));
  return done;
}

void Database::prefer_little_memory() {
  sqlite3_config(SQLITE_CONFIG_PAGECACHE, nullptr, 0, 0);
  sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
}

std::expected<Database::Statement, Error> Database::prepare(std::string_view sql) {
  sqlite3_stmt* raw = nullptr;
  const int code =
      sqlite3_prepare_v2(database_.get(), sql.data(), static_cast<int>(sql.size()), &raw, nullptr);
  if (code != SQLITE_OK) return last_error();
  return Statement(raw);
}

Database::Done Database::query(std::string_view sql, Values values, const OnRow& on_row) {
  const auto statement = prepare(sql);
  if (!statement) return std::unexpected(statement.error());
  return query(*statement, values, on_row);
}

Database::Done Database::execute(const Statement& statement, std::span<const Value> values,
                                 const OnRow& on_row) {
  int place = 0;
  for (const auto& value : values) {
    std::visit([&](auto one) { bind_value(statement.get(), ++place, one); }, value);
  }
  Done done;
  while (done) {
    const int code = sqlite3_step(statement.get());
    if (code == SQLITE_DONE) break;
    if (code != SQLITE_ROW) {
      done = last_error();
    } else if (on_row) {
      done = on_row(DatabaseRow(statement.get()));
    }
  }
  sqlite3_reset(statement.get());
  return done;
}

std::expected<std::optional<std::string>, Error> Database::fact(std::string_view key) {
  std::optional<std::string> value;
  const Done done =
      query("SELECT value FROM fact WHERE key = ?", {key}, [&value](const DatabaseRow& row) {
        value = row.text(0);
        return Done();
      });
  if (!done) return std::unexpected(done.error());
  return value;
}

Database::Done Database::set_fact(std::string_view key, std::string_view value) {
  return query("INSERT OR REPLACE INTO fact (key, value) VALUES (?, ?)", {key, value});
}

std::unexpected<Error> Database::last_error() const {
  // Without a connection, SQLite answers that it is out of memory.
  return std::unexpected(database_error(path_, sqlite3_extended_errcode(database_.get()),
                                        sqlite3_errmsg(database_.get()), advice_));
}

}  // namespace rollcall::runtime
