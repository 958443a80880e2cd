// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/whole_log.hpp"

#include <string>
#include <utility>

#include "base/schema/errors.hpp"
#include "embedded/runtime/storage/backup.hpp"

namespace rollcall::runtime {
namespace {

std::expected<void, Error> add_entry(WholeLog& log, const raft::Entry& entry,
                                     const std::filesystem::path& directory) {
  if (entry.kind == raft::EntryKind::membership) {
    auto membership = raft::decode_membership(entry.payload);
    if (!membership) return std::unexpected(RaftStore::damage_of(directory, "a membership"));
    log.membership = std::move(*membership);
  }
  if (entry.kind != raft::EntryKind::command) return {};
  const auto applied = log.registry.apply({.term = raft::number(entry.term),
                                           .index = raft::number(entry.index),
                                           .command = entry.payload});
  if (applied) return {};
  return std::unexpected(storage_error("entry " + std::to_string(raft::number(entry.index)) +
                                       " of the Raft log in " + directory.string() +
                                       " is from a later version of rollcall; use that one"));
}

}  // namespace

std::expected<WholeLog, Error> read_whole_log(RaftStore& store, const std::string& cluster,
                                              const std::filesystem::path& directory) {
  auto stored = store.load();
  if (!stored) return std::unexpected(stored.error());
  const LifeId id = agreed_cluster_id(cluster);
  WholeLog log{
      .hard = stored->hard, .last = {}, .membership = {}, .registry = registry::Registry(id)};
  if (stored->snapshot) {
    log.last = stored->snapshot->last;
    log.membership = stored->snapshot->membership;
    const auto bytes = store.read_snapshot(log.last, 0, stored->snapshot->size);
    if (!bytes) return std::unexpected(bytes.error());
    auto registry = registry::Registry::restore(*bytes, id);
    if (!registry) {
      return std::unexpected(RaftStore::damage_of(directory, to_text(registry.error())));
    }
    log.registry = std::move(*registry);
  }
  for (const raft::Entry& entry : stored->entries) {
    if (entry.index <= log.last.index) continue;
    if (auto added = add_entry(log, entry, directory); !added) {
      return std::unexpected(added.error());
    }
    log.last = {.term = entry.term, .index = entry.index};
  }
  return log;
}

}  // namespace rollcall::runtime
