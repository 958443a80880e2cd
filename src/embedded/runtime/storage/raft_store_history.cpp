// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// RaftStore: the older changes of groups, which snapshots leave out.
#include "embedded/runtime/storage/raft_store.hpp"
#include "embedded/runtime/storage/raft_store_parts.hpp"
#include "protocol/registry/limits.hpp"

namespace rollcall::runtime {

RaftStore::Done RaftStore::perform(const registry::HistoryPage& page) {
  constexpr std::uint64_t pages_between_prunings = 8;
  Done done = database_.query("INSERT OR REPLACE INTO history VALUES (?, ?, ?, ?, ?)",
                              {page.upto, page.after, std::uint64_t{page.views},
                               piece_hash(page.upto, page.deltas), Bytes(page.deltas)});
  if (!done || pages_added_++ % pages_between_prunings != 0) return done;
  return database_.query(
      "DELETE FROM history WHERE upto < (SELECT max(upto) FROM"
      " (SELECT upto, sum(views) OVER newer AS views, sum(size) OVER newer AS size"
      " FROM (SELECT upto, views, length(deltas) AS size FROM history)"
      " WINDOW newer AS (ORDER BY upto DESC)) WHERE views >= ? OR size >= ?)",
      {std::uint64_t{registry::history_views_max}, std::uint64_t{registry::history_bytes_max}});
}

std::expected<SharedBytes, Error> RaftStore::read_history(std::uint64_t index) {
  SharedBytes deltas;
  const Done done = database_.query(
      "SELECT upto, hash, deltas FROM history WHERE upto >= ?1 AND above < ?1 ORDER BY upto LIMIT "
      "1",
      {index}, [&deltas](const DatabaseRow& row) {
        const Bytes stored = row.bytes(2);
        if (row.number(1) == piece_hash(row.number(0), stored)) deltas = SharedBytes(stored);
        return Done();
      });
  if (!done) return std::unexpected(done.error());
  return deltas;
}

}  // namespace rollcall::runtime
