// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include "base/prng.hpp"
#include "runtime/agreement/voters_log_impl.hpp"
#include "runtime/system/clock.hpp"

/// What a data directory gives a member: a vote, none, or no start.
namespace rollcall::runtime {
namespace {

RaftStore::Owner owner_of(const VotersLogSetup& setup) {
  Prng chance(setup.config.seed);
  const std::uint64_t drawn = std::max<std::uint64_t>(1, chance.next());
  return {
      .cluster = setup.cluster, .name = setup.config.self, .voter_if_new = raft::VoterId{drawn}};
}

/// The directory's file stays as it is.
OpenedDirectory without_a_vote(const Error& error) {
  OpenedDirectory opened;
  opened.trouble = "this member follows without a vote until it is restarted: " + error.message;
  return opened;
}

std::expected<std::vector<consensus::EndedLog>, Error> settle_ended(const VotersLogSetup& setup,
                                                                    RaftStore& store) {
  auto ended = store.ended();
  if (!ended || setup.ended.empty()) return ended;
  for (const consensus::EndedLog& one : setup.ended) {
    if (std::ranges::find(*ended, one) == ended->end()) ended->push_back(one);
  }
  if (auto kept = store.keep_ended(*ended); !kept) return std::unexpected(kept.error());
  return ended;
}

std::expected<OpenedDirectory, Error> open_raft_store(const VotersLogSetup& setup) {
  auto store = setup.directory.empty() ? RaftStore::open_in_memory(owner_of(setup))
                                       : RaftStore::open(setup.directory, owner_of(setup));
  if (!store && RaftStore::is_foreign(store.error())) {
    return std::unexpected(Error{ErrorCode::storage, store.error().message, store.error().field});
  }
  if (!store) return without_a_vote(store.error());
  auto loaded = store->load();
  if (!loaded) return without_a_vote(loaded.error());
  auto ended = settle_ended(setup, *store);
  if (!ended) return without_a_vote(ended.error());
  OpenedDirectory opened;
  opened.ended = std::move(*ended);
  opened.stored = {.log = store->log(), .raft = std::move(*loaded)};
  opened.store = std::move(*store);
  return opened;
}

std::expected<consensus::Replica, consensus::raft::RestoreError> make_replica(
    const VotersLogSetup& setup, OpenedDirectory& opened) {
  const consensus::ReplicaConfig config = member::replica_config(
      setup.config, {.voter = opened.store ? opened.store->voter() : raft::VoterId::nobody,
                     .stored_log = opened.stored.log,
                     .kept_log = setup.kept_log,
                     .ended = opened.ended,
                     .has_left_a_log = !setup.ended.empty()});
  return consensus::Replica::create(config, std::move(opened.stored), current_instant());
}

}  // namespace

std::expected<std::unique_ptr<VotersLog>, Error> VotersLog::open(boost::asio::io_context& io,
                                                                 const VotersLogSetup& setup,
                                                                 LogHost& host) {
  auto opened = open_raft_store(setup);
  if (!opened) return std::unexpected(opened.error());
  auto replica = make_replica(setup, *opened);
  if (!replica && opened->store && replica.error() != raft::RestoreError::config) {
    const Error damage = RaftStore::damage_of(setup.directory, to_text(replica.error()));
    *opened = without_a_vote(damage);
    replica = make_replica(setup, *opened);
  }
  if (!replica) {
    return std::unexpected(Error{ErrorCode::invalid_option,
                                 "the agreement cannot run with these settings (" +
                                     std::string(to_text(replica.error())) + ")",
                                 "agreement"});
  }
  return std::make_unique<VotersLogImpl>(io, std::move(*replica), setup, std::move(*opened), host);
}

}  // namespace rollcall::runtime
