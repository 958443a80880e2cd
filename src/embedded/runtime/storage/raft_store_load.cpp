// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// RaftStore: opening the file, and reading what it kept.
#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include <unistd.h>

#include "base/check.hpp"
#include "base/numbers.hpp"
#include "base/schema/errors.hpp"
#include "embedded/runtime/storage/migration.hpp"
#include "embedded/runtime/storage/raft_store.hpp"
#include "embedded/runtime/storage/raft_store_parts.hpp"
#include "system/io/process/os_error.hpp"

namespace rollcall::runtime {
namespace {

/// Small checkpoints: each holds up one commit for as long as it takes.
constexpr int raft_wal_frames_max = 256;
constexpr const char* tuning =
    "PRAGMA cache_size = -1024;"
    "PRAGMA secure_delete = FAST;"  // or each freed page would be written once more

    "PRAGMA journal_size_limit = 4194304;";

constexpr const char* raft_schema =
    "CREATE TABLE IF NOT EXISTS fact (key TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;"
    "CREATE TABLE IF NOT EXISTS state (id INTEGER PRIMARY KEY CHECK (id = 1),"
    " term INTEGER NOT NULL, vote INTEGER NOT NULL, keep_from INTEGER NOT NULL,"
    " snapshot INTEGER NOT NULL, hash INTEGER NOT NULL);"
    "CREATE TABLE IF NOT EXISTS entry (place INTEGER PRIMARY KEY, term INTEGER NOT NULL,"
    " kind INTEGER NOT NULL, payload BLOB NOT NULL, hash INTEGER NOT NULL);"
    "CREATE TABLE IF NOT EXISTS snapshot (id INTEGER PRIMARY KEY CHECK (id = 1),"
    " number INTEGER NOT NULL, place INTEGER NOT NULL,"
    " term INTEGER NOT NULL, membership BLOB NOT NULL, size INTEGER NOT NULL,"
    " hash INTEGER NOT NULL);"
    "CREATE TABLE IF NOT EXISTS history (upto INTEGER PRIMARY KEY, above INTEGER NOT NULL,"
    " views INTEGER NOT NULL, hash INTEGER NOT NULL, deltas BLOB NOT NULL);"
    "CREATE TABLE IF NOT EXISTS piece (key INTEGER PRIMARY KEY, data BLOB NOT NULL,"
    " hash INTEGER NOT NULL);";

constexpr FileAdvice raft_advice = {
    .if_damaged =
        "stop the agent, and move it away with its -wal file: the member comes back as a new voter "
        "and copies everything from the others. "
        "Do this only while the other voters have a majority; otherwise recover one of them",
    .otherwise = "check the disk, or choose another --data-dir"};

/// SQLite would open such a file all the same, and fail later with less to say.
std::expected<void, Error> check_writable(const std::filesystem::path& file) {
  if (::access(file.c_str(), W_OK) == 0 || errno == ENOENT) return {};
  return std::unexpected(storage_error("cannot write " + file.string() + " (" + io::os_text(errno) +
                                       "); make it writable or choose another --data-dir"));
}

/// RaftStore::is_foreign() knows it by its code.
Error foreign(std::string message) {
  Error error = storage_error(std::move(message));
  error.code = ErrorCode::not_allowed;
  return error;
}

}  // namespace

std::unexpected<Error> RaftStore::damaged(const std::string& what) const {
  return std::unexpected(damage_error(database_.path(), what, raft_advice));
}

Error RaftStore::damage_of(const std::filesystem::path& directory, std::string_view what) {
  return damage_error(directory / file_name, what, raft_advice);
}

std::expected<RaftStore, Error> RaftStore::open(const std::filesystem::path& directory,
                                                const Owner& owner) {
  ROLLCALL_CHECK(owner.voter_if_new != raft::VoterId::nobody);
  if (auto made = make_data_directory(directory); !made) return std::unexpected(made.error());
  if (auto may = check_writable(directory / file_name); !may) return std::unexpected(may.error());
  return open_file(directory / file_name, owner);
}

std::expected<RaftStore, Error> RaftStore::open_in_memory(const Owner& owner) {
  ROLLCALL_CHECK(owner.voter_if_new != raft::VoterId::nobody);
  return open_file(":memory:", owner);
}

std::string RaftStore::cluster_in(const std::filesystem::path& directory) {
  std::error_code unknown;
  if (!std::filesystem::exists(directory / file_name, unknown)) return {};
  auto database = Database::open(directory / file_name);
  if (!database || !database->run(tuning)) return {};
  const auto cluster = database->fact("cluster");
  return cluster ? cluster->value_or("") : std::string();
}

std::expected<RaftStore, Error> RaftStore::open_file(const std::filesystem::path& file,
                                                     const Owner& owner) {
  auto database = Database::open(file, raft_advice);
  if (!database) return std::unexpected(database.error());
  RaftStore store(std::move(*database));
  if (auto ready = store.prepare(owner); !ready) {
    return std::unexpected(persist_damage(file, ready.error()));
  }
  return store;
}

RaftStore::Done RaftStore::prepare(const Owner& owner) {
  database_.checkpoint_at(raft_wal_frames_max);
  if (auto done = database_.run(tuning); !done) return done;
  // settle() ends this transaction. After an error, closing the file undoes it.
  if (auto done = database_.run("BEGIN IMMEDIATE"); !done) return done;
  if (auto done = take_format(); !done) return done;
  if (auto done = check_facts(); !done) return done;
  if (auto done = check_owner(owner); !done) return done;
  if (auto done = settle(); !done) return done;

  const auto texts = std::to_array<std::pair<Database::Statement*, std::string_view>>({
      {&statements_.begin, "BEGIN IMMEDIATE"},
      {&statements_.commit, "COMMIT"},
      {&statements_.write_row, "INSERT OR REPLACE INTO state VALUES (1, ?, ?, ?, ?, ?)"},
      {&statements_.add_entry, "INSERT INTO entry VALUES (?, ?, ?, ?, ?)"},
      {&statements_.cut_entries, "DELETE FROM entry WHERE place >= ?"},
      {&statements_.add_snapshot, "INSERT OR REPLACE INTO snapshot VALUES (1, ?, ?, ?, ?, ?, ?)"},
      {&statements_.add_piece, "INSERT INTO piece VALUES (?, ?, ?)"},
      {&statements_.sweep_entries,
       "DELETE FROM entry WHERE place < coalesce("
       "(SELECT place FROM entry WHERE place < ?1 ORDER BY place LIMIT 1 OFFSET ?2), ?1)"},
      {&statements_.sweep_pieces,
       "DELETE FROM piece WHERE key IN (SELECT key FROM piece WHERE key >> 32 NOT IN (?, ?, ?)"
       " ORDER BY key LIMIT ?)"},
  });
  for (const auto& [statement, sql] : texts) {
    auto prepared = database_.prepare(sql);
    if (!prepared) return std::unexpected(prepared.error());
    *statement = std::move(*prepared);
  }
  return {};
}

/// Ends what prepare() began. After a kill the file's log may hold commits that the system has but
/// the disk has not: they look stored, and the next loss of power takes them back, votes included.
/// So all of it is written out before anybody builds on it. This write also shows whether one can
/// write at all.
RaftStore::Done RaftStore::settle() {
  if (Done done = database_.run("INSERT INTO fact VALUES ('opened', '1') ON CONFLICT (key)"
                                " DO UPDATE SET value = CAST(value AS INTEGER) + 1");
      !done) {
    return done;
  }
  if (Done done = write_facts_checksum(); !done) return done;
  return database_.run("COMMIT; PRAGMA wal_checkpoint(TRUNCATE)");
}

RaftStore::Done RaftStore::check_facts() {
  const auto stored = database_.fact("checksum");
  const auto actual = ids_checksum(database_);
  if (!stored || !actual) return std::unexpected(stored ? actual.error() : stored.error());
  if (*stored != *actual) return damaged("the stored ids fail their checksum");
  return {};
}

RaftStore::Done RaftStore::write_facts_checksum() {
  const auto checksum = ids_checksum(database_);
  if (!checksum) return std::unexpected(checksum.error());
  return database_.set_fact("checksum", *checksum);
}

/// Needs a transaction.
RaftStore::Done RaftStore::set_checked_fact(std::string_view key, std::string_view value) {
  if (Done done = database_.set_fact(key, value); !done) return done;
  return write_facts_checksum();
}

/// The value kept, which is the given one if there was none.
std::expected<std::string, Error> RaftStore::fact(std::string_view key, const std::string& if_new) {
  const Done done = database_.query("INSERT OR IGNORE INTO fact VALUES (?, ?)", {key, if_new});
  if (!done) return std::unexpected(done.error());
  const auto value = database_.fact(key);
  if (!value) return std::unexpected(value.error());
  return value->value_or("");
}

RaftStore::Done RaftStore::take_format() {
  constexpr std::uint64_t current = migration::raft_format;
  const auto format = migration::format_of(database_, current);
  if (!format) return std::unexpected(format.error());
  if (*format == current) return {};
  if (*format > current) {
    return std::unexpected(
        foreign(migration::later_format_error(database_, *format, current).message));
  }
  const Done done = database_.run(raft_schema);
  return done ? migration::migrate_raft(database_) : done;
}

/// The first to open the file owns it from then on.
RaftStore::Done RaftStore::check_owner(const Owner& owner) {
  const std::array<std::pair<std::string_view, std::string>, 2> expected = {
      {{"cluster", owner.cluster}, {"name", owner.name}}};
  for (const auto& [key, value] : expected) {
    if (value.empty()) continue;
    const auto found = fact(key, value);
    if (!found) return std::unexpected(found.error());
    if (*found != value) {
      return std::unexpected(foreign(database_.path().string() + " belongs to " + std::string(key) +
                                     " '" + *found + "', not '" + value +
                                     "'; give each member a --data-dir of its own"));
    }
  }
  const auto voter = fact("voter", std::to_string(static_cast<std::uint64_t>(owner.voter_if_new)));
  if (!voter) return std::unexpected(voter.error());
  voter_ = raft::VoterId{leading_number<std::uint64_t>(*voter).value_or(0)};
  if (voter_ == raft::VoterId::nobody) return damaged("no voter id");
  return {};
}

std::expected<std::vector<consensus::EndedLog>, Error> RaftStore::ended() {
  const auto text = fact("ended", "");
  if (!text) return std::unexpected(text.error());
  std::vector<consensus::EndedLog> list;
  constexpr std::size_t id_digits = 32;
  for (std::size_t at = 0; at + 2 * id_digits <= text->size(); at += 2 * id_digits) {
    const auto log = parse_life_id(std::string_view(*text).substr(at, id_digits));
    const auto successor = parse_life_id(std::string_view(*text).substr(at + id_digits, id_digits));
    if (!log || !successor) return damaged("the list of ended logs cannot be read");
    list.push_back({.log = *log, .successor = *successor});
  }
  return list;
}

std::expected<void, Error> RaftStore::keep_ended(const std::vector<consensus::EndedLog>& ended) {
  std::string text;
  const std::size_t first = ended.size() - std::min(ended.size(), ended_max);
  for (std::size_t i = first; i < ended.size(); ++i) {
    text += to_text(ended[i].log) + to_text(ended[i].successor);
  }
  return database_.in_transaction([&] { return set_checked_fact("ended", text); });
}

std::expected<raft::Stored, Error> RaftStore::load() {
  now_ = {};
  raft::Stored stored;
  Done done = read_log();
  if (done) done = read_row(stored);
  if (done) done = read_meta(stored);
  if (done) done = check_pieces();
  if (done) done = read_entries(stored);
  if (done) done = look_for_garbage();
  if (done) done = database_.run("PRAGMA shrink_memory");
  if (!done) return std::unexpected(persist_damage(database_.path(), done.error()));
  is_loaded_ = true;
  return stored;
}

RaftStore::Done RaftStore::read_log() {
  const auto text = database_.fact("log");
  if (!text) return std::unexpected(text.error());
  if (!*text) return {};
  now_.log = parse_life_id(**text).value_or(consensus::LogId{});
  if (now_.log.is_nobody()) return damaged("the id of the Raft log cannot be read");
  const auto fork = database_.fact("fork");
  if (!fork) return std::unexpected(fork.error());
  if (const std::string evidence = fork->value_or(""); !evidence.empty()) {
    using Kind = consensus::Reason::Kind;
    now_.fork = {Kind::history_contradicted, evidence.substr(evidence.find(' ') + 1)};
    if (evidence.starts_with("leader ")) now_.fork.kind = Kind::second_leader;
    if (evidence.starts_with("reported ")) now_.fork.kind = Kind::fork_reported;
  }
  return {};
}

RaftStore::Done RaftStore::read_row(raft::Stored& stored) {
  const auto take = [&](const DatabaseRow& row) -> Done {
    now_.hard = {.term = raft::Term{row.number(0)}, .voted_for = raft::VoterId{row.number(1)}};
    now_.keep_from = raft::Index{row.number(2)};
    now_.snapshot.number = row.number(3);
    if (row.number(4) != row_hash(now_.hard, now_.keep_from, now_.snapshot.number)) {
      return damaged("the stored term and vote fail their checksum");
    }
    stored.hard = now_.hard;
    return {};
  };
  return database_.query("SELECT term, vote, keep_from, snapshot, hash FROM state", {}, take);
}

RaftStore::Done RaftStore::read_meta(raft::Stored& stored) {
  if (now_.snapshot.number == 0) return {};
  const auto take = [&](const DatabaseRow& row) -> Done {
    const raft::Position last = {.term = raft::Term{row.number(1)},
                                 .index = raft::Index{row.number(0)}};
    const std::uint64_t size = row.number(2);
    auto membership = raft::decode_membership(row.bytes(4));
    if (!membership || row.number(3) != meta_hash(last, size, row.bytes(4))) {
      return damaged("the stored snapshot fails its checksum");
    }
    now_.snapshot.last = last;
    now_.snapshot.size = size;
    now_.last = last.index;
    stored.snapshot = {.last = last, .membership = std::move(*membership), .size = size};
    return {};
  };
  Done done =
      database_.query("SELECT place, term, size, hash, membership FROM snapshot WHERE number = ?",
                      {now_.snapshot.number}, take);
  if (done && !stored.snapshot) return damaged("the snapshot is missing");
  return done;
}

RaftStore::Done RaftStore::check_pieces() {
  const std::uint64_t number = now_.snapshot.number;
  if (number == 0) return {};
  std::uint64_t size = 0;
  const auto check = [&](const DatabaseRow& row) -> Done {
    const std::uint64_t key = row.number(0);
    const Bytes data = row.bytes(1);
    if (key != piece_key(number, size) || row.number(2) != piece_hash(key, data)) {
      return damaged("the stored snapshot fails its checksum, from byte " + std::to_string(size));
    }
    size += data.size();
    return {};
  };
  Done done =
      database_.query("SELECT key, data, hash FROM piece WHERE key >= ? AND key < ? ORDER BY key",
                      {piece_key(number, 0), piece_key(number + 1, 0)}, check);
  if (!done || size == now_.snapshot.size) return done;
  return damaged("of the snapshot's " + std::to_string(now_.snapshot.size) + " bytes there are " +
                 std::to_string(size));
}

RaftStore::Done RaftStore::read_entries(raft::Stored& stored) {
  const auto take = [&](const DatabaseRow& row) -> Done {
    const Bytes payload = row.bytes(3);
    raft::Entry entry{.index = raft::Index{row.number(0)},
                      .term = raft::Term{row.number(1)},
                      .kind = static_cast<raft::EntryKind>(row.number(2)),
                      .payload = ByteVector(payload.begin(), payload.end())};
    const std::string name = "log entry " + std::to_string(raft::number(entry.index));
    if (row.number(4) != entry_hash(entry)) return damaged(name + " fails its checksum");
    if (!stored.entries.empty() && entry.index != raft::next(stored.entries.back().index)) {
      return damaged(name + " does not follow the one before");
    }
    now_.last = std::max(now_.last, entry.index);
    stored.entries.push_back(std::move(entry));
    return {};
  };
  return database_.query(
      "SELECT place, term, kind, payload, hash FROM entry WHERE place >= ? ORDER BY place",
      {raft::number(now_.keep_from)}, take);
}

/// Also of pieces that a snapshot never came of: it must begin anew.
RaftStore::Done RaftStore::look_for_garbage() {
  return database_.query(
      "SELECT (SELECT max(key) FROM piece), (SELECT max(number) FROM snapshot),"
      " (SELECT count(*) FROM piece WHERE key >> 32 <> ?1) +"
      " (SELECT count(*) FROM entry WHERE place < ?2)",
      {now_.snapshot.number, raft::number(now_.keep_from)}, [this](const DatabaseRow& row) {
        now_.newest_number = std::max(row.number(0) >> 32U, row.number(1));
        now_.has_garbage = row.number(2) > 0;
        return Done();
      });
}

std::expected<ByteVector, Error> RaftStore::read_snapshot(raft::Position last, std::uint64_t offset,
                                                          std::uint64_t size) {
  ByteVector found;
  const std::uint64_t number = now_.snapshot.number;
  if (number == 0 || now_.snapshot.last != last || offset >= now_.snapshot.size) return found;
  const std::uint64_t end = std::min(offset + size, now_.snapshot.size);
  const auto take = [&](const DatabaseRow& row) {
    const std::size_t wanted = static_cast<std::size_t>(end - offset) - found.size();
    if (wanted == 0) return Done();
    const std::uint64_t start = row.number(0) - piece_key(number, 0);
    const Bytes piece =
        row.bytes(1).subspan(static_cast<std::size_t>(offset + found.size() - start));
    const Bytes part = piece.first(std::min(wanted, piece.size()));
    found.insert(found.end(), part.begin(), part.end());
    return Done();
  };
  const Done done = database_.query(
      "SELECT key, data FROM piece WHERE key < ?2 AND key >="
      " (SELECT max(key) FROM piece WHERE key <= ?1) ORDER BY key",
      {piece_key(number, offset), piece_key(number, end)}, take);
  if (!done) return std::unexpected(done.error());
  if (found.size() < end - offset) return damaged("a chunk of the snapshot is missing");
  return found;
}

}  // namespace rollcall::runtime
