// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/raft_store.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "embedded/runtime/storage/raft_store_parts.hpp"

namespace rollcall::runtime {
namespace {

/// Each entry is stored with the head that it has in a table.
constexpr std::size_t stored_entry_bytes = 32;

std::size_t bytes_in(const raft::Store& store) {
  std::size_t bytes = stored_entry_bytes;
  for (const raft::Entry& entry : store.entries) bytes += stored_entry_bytes + entry.payload.size();
  return bytes;
}
std::size_t bytes_in(const raft::StoreChunk& chunk) {
  return chunk.data.size();
}
std::size_t bytes_in(const SaveSnapshotPiece& piece) {
  return piece.data.size();
}
std::size_t bytes_in(const registry::HistoryPage& page) {
  return page.deltas.size();
}
std::size_t bytes_in(const consensus::KeepLog&) {
  return stored_entry_bytes;
}

std::string fork_text(const consensus::Reason& fork) {
  if (!fork) return {};
  using Kind = consensus::Reason::Kind;
  if (fork.kind == Kind::fork_reported) return "reported " + fork.subject;
  return (fork.kind == Kind::second_leader ? "leader " : "entries ") + fork.subject;
}

}  // namespace

std::size_t bytes_of(const RaftWrite& write) {
  return std::visit([](const auto& kind) { return bytes_in(kind); }, write);
}

std::expected<void, Error> RaftStore::write(std::span<const RaftWrite> writes) {
  ROLLCALL_CHECK(is_loaded_);
  const Mirror before = now_;
  Done done = database_.query(statements_.begin, {});
  if (done) done = write_all(writes);
  if (done) done = database_.query(statements_.commit, {});
  if (done) return {};
  now_ = before;
  // Fails when SQLite has already rolled back by itself.
  static_cast<void>(database_.run("ROLLBACK"));
  return done;
}

RaftStore::Done RaftStore::write_all(std::span<const RaftWrite> writes) {
  now_.is_row_changed = false;
  for (const RaftWrite& write : writes) {
    if (Done done = std::visit([this](const auto& kind) { return perform(kind); }, write); !done) {
      return done;
    }
  }
  if (now_.is_row_changed) {
    if (Done done = write_row(); !done) return done;
  }
  return now_.has_garbage ? sweep_some() : Done();
}

RaftStore::Done RaftStore::perform(const raft::Store& store) {
  keep(store.hard);
  if (store.install) {
    if (Done done = install(*store.install); !done) return done;
  }
  if (store.keep_from > now_.keep_from) {
    now_.keep_from = store.keep_from;
    now_.is_row_changed = now_.has_garbage = true;
  }
  if (store.from != raft::Index::none && store.from <= now_.last) {
    if (Done done = cut(store.from); !done) return done;
  }
  ROLLCALL_CHECK(store.entries.empty() || store.entries.front().index == store.from);
  return append(store.entries);
}

/// The two promises that elections stand on: terms never fall, and a vote given stays given.
void RaftStore::keep(const raft::HardState& hard) {
  if (hard == now_.hard) return;
  ROLLCALL_CHECK(hard.term >= now_.hard.term);
  ROLLCALL_CHECK(hard.term > now_.hard.term || now_.hard.voted_for == raft::VoterId::nobody);
  now_.hard = hard;
  now_.is_row_changed = true;
}

/// The log goes with it: what it held is in the snapshot, or contradicts it.
RaftStore::Done RaftStore::install(const raft::SnapshotMeta& meta) {
  ROLLCALL_CHECK(now_.incoming.last == meta.last && now_.incoming.size == meta.size);
  if (Done done = cut(raft::Index{1}); !done) return done;
  now_.last = meta.last.index;
  return make_current(now_.incoming, meta);
}

RaftStore::Done RaftStore::cut(raft::Index from) {
  now_.last = raft::previous(from);
  return database_.query(statements_.cut_entries, {raft::number(from)});
}

/// A statement costs more than a row, so it takes several rows at a time.
RaftStore::Done RaftStore::append(std::span<const raft::Entry> entries) {
  constexpr std::size_t rows_at_once = 8;
  constexpr std::size_t columns = 5;
  if (entries.size() >= rows_at_once && !statements_.add_entries) {
    // OR FAIL needs no journal for the statement; write() rolls back after any error.
    std::string sql = "INSERT OR FAIL INTO entry VALUES (?, ?, ?, ?, ?)";
    for (std::size_t row = 1; row < rows_at_once; ++row) sql += ", (?, ?, ?, ?, ?)";
    auto prepared = database_.prepare(sql);
    if (!prepared) return std::unexpected(prepared.error());
    statements_.add_entries = std::move(*prepared);
  }
  std::vector<Database::Value> values;
  values.reserve(rows_at_once * columns);
  while (!entries.empty()) {
    const std::size_t rows = entries.size() >= rows_at_once ? rows_at_once : 1;
    values.clear();
    for (const raft::Entry& entry : entries.first(rows)) {
      ROLLCALL_CHECK(entry.index == raft::next(now_.last));
      now_.last = entry.index;
      values.insert(values.end(), {raft::number(entry.index), raft::number(entry.term),
                                   static_cast<std::uint64_t>(entry.kind), Bytes(entry.payload),
                                   entry_hash(entry)});
    }
    Done done =
        database_.execute(rows == 1 ? statements_.add_entry : statements_.add_entries, values);
    if (!done) return done;
    entries = entries.subspan(rows);
  }
  return {};
}

RaftStore::Done RaftStore::perform(const raft::StoreChunk& chunk) {
  return add_piece(now_.incoming, chunk.snapshot.last, chunk.offset, chunk.data);
}

RaftStore::Done RaftStore::perform(const SaveSnapshotPiece& piece) {
  if (Done done = add_piece(now_.own, piece.snapshot.last, piece.offset, piece.data); !done) {
    return done;
  }
  if (now_.own.size < piece.snapshot.size) return {};
  ROLLCALL_CHECK(now_.own.size == piece.snapshot.size);
  if (piece.snapshot.last > now_.snapshot.last) return make_current(now_.own, piece.snapshot);
  now_.own = {};
  now_.has_garbage = true;
  return {};
}

RaftStore::Done RaftStore::perform(const consensus::KeepLog& keep) {
  now_.log = keep.log;
  if (keep.fork || now_.fork) {
    now_.fork = {keep.fork.kind, keep.fork.subject};
    if (Done done = database_.set_fact("fork", fork_text(now_.fork)); !done) return done;
  }
  return set_checked_fact("log", to_text(keep.log));
}

RaftStore::Done RaftStore::add_piece(Pieces& pieces, raft::Position last, std::uint64_t offset,
                                     Bytes data) {
  if (offset == 0) {
    now_.has_garbage |= pieces.number != 0;
    pieces = {.number = ++now_.newest_number, .last = last, .size = 0};
  }
  ROLLCALL_CHECK(pieces.number != 0 && pieces.last == last && pieces.size == offset);
  ROLLCALL_CHECK(offset + data.size() < snapshot_bytes_max);
  // Only an empty snapshot has an empty piece; its row would stand in the next one's place.
  if (data.empty()) return {};
  const std::uint64_t key = piece_key(pieces.number, offset);
  pieces.size += data.size();
  return database_.query(statements_.add_piece, {key, data, piece_hash(key, data)});
}

RaftStore::Done RaftStore::make_current(Pieces& pieces, const raft::SnapshotMeta& meta) {
  const ByteVector membership = raft::encode(meta.membership);
  now_.has_garbage |= now_.snapshot.number != 0;
  now_.snapshot = std::exchange(pieces, {});
  now_.is_row_changed = true;
  return database_.query(
      statements_.add_snapshot,
      {now_.snapshot.number, raft::number(meta.last.index), raft::number(meta.last.term),
       Bytes(membership), meta.size, meta_hash(meta.last, meta.size, membership)});
}

RaftStore::Done RaftStore::write_row() {
  return database_.query(
      statements_.write_row,
      {raft::number(now_.hard.term), static_cast<std::uint64_t>(now_.hard.voted_for),
       raft::number(now_.keep_from), now_.snapshot.number,
       row_hash(now_.hard, now_.keep_from, now_.snapshot.number)});
}

RaftStore::Done RaftStore::sweep_some() {
  Done done = database_.query(statements_.sweep_entries,
                              {raft::number(now_.keep_from), std::uint64_t{sweep_rows_max}});
  if (!done) return done;
  const bool is_more = database_.changes() == sweep_rows_max;
  done =
      database_.query(statements_.sweep_pieces, {now_.snapshot.number, now_.incoming.number,
                                                 now_.own.number, std::uint64_t{sweep_pieces_max}});
  if (!done) return done;
  now_.has_garbage = is_more || database_.changes() == sweep_pieces_max;
  return {};
}

}  // namespace rollcall::runtime
