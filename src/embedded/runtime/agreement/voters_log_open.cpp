// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include "base/prng.hpp"
#include "base/schema/errors.hpp"
#include "embedded/runtime/agreement/voters_log_impl.hpp"
#include "system/io/process/clock.hpp"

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
  opened.is_full = is_disk_full(error);
  std::string until = opened.is_full ? "its disk has room" : "it is restarted";
  if (!damage_in(error).empty()) until = "a damaged file is moved away";
  opened.trouble = "this member follows without a vote until " + until + ": " + error.message;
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
  opened.stored = {.log = store->log(), .raft = std::move(*loaded), .fork = store->fork()};
  opened.store = std::move(*store);
  return opened;
}

std::expected<consensus::Replica, consensus::raft::RestoreError> make_replica(
    const VotersLogSetup& setup, OpenedDirectory& opened) {
  const consensus::ReplicaConfig config = member::replica_config(
      setup.config, {.voter = opened.store ? opened.store->voter() : raft::VoterId::nobody,
                     .stored_log = opened.stored.log,
                     .kept_log = setup.kept_log,
                     .ended = opened.store ? opened.ended : setup.ended});
  return consensus::Replica::create(config, std::move(opened.stored), io::current_instant());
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

void VotersLogImpl::open_again_later() {
  open_timer_.expires_after(std::chrono::seconds(1));
  open_timer_.async_wait([this, alive = alive_](const boost::system::error_code& error) {
    if (!error && *alive) open_again();
  });
}

/// The new replica begins with what the disk has; is_known() hides what the host was told already.
void VotersLogImpl::open_again() {
  if (when_left_) return open_again_later();
  ++setup_.config.seed;  // replies to the old replica must not fit
  auto opened = open_raft_store(setup_);
  if (!opened) opened = without_a_vote(opened.error());
  if (opened->is_full) return open_again_later();
  host_.want_turn();
  if (!opened->store) return use_directory(std::move(*opened));
  const consensus::LogId stored = opened->stored.log;
  if (!stored.is_nobody() && !replica_.log().is_nobody() && stored != replica_.log()) {
    return use_directory(
        without_a_vote(storage_error("its disk has another Raft log than the cluster")));
  }
  auto replica = make_replica(setup_, *opened);
  if (!replica) {
    return use_directory(
        without_a_vote(RaftStore::damage_of(setup_.directory, to_text(replica.error()))));
  }
  replica_ = std::move(*replica);
  use_directory(std::move(*opened));
  warnings_.emplace_back("the disk has room again, and this member can vote");
  tell_later(consensus::Leadership{});
  if (!peers_.empty()) on_peers(std::exchange(peers_, {}));
}

}  // namespace rollcall::runtime
