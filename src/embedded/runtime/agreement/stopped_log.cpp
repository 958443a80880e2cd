// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/agreement/stopped_log.hpp"

#include <algorithm>
#include <system_error>
#include <utility>

#include "base/check.hpp"
#include "base/schema/errors.hpp"
#include "embedded/runtime/agreement/vote_probe.hpp"
#include "protocol/consensus/replica/log_id.hpp"
#include "protocol/registry/commands.hpp"
#include "protocol/registry/limits.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/random_seed.hpp"
#include "system/os/durable.hpp"

namespace rollcall::runtime {
namespace {

/// Of a large cluster some are enough to see that it runs.
constexpr std::size_t asked_max = 32;
constexpr std::uint64_t snapshot_piece_bytes = std::uint64_t{256} << 10U;

/// `earlier` is nobody for a cluster with a new name, which is not related to the original.
consensus::LogId draw_log(const consensus::LogId& earlier, raft::VoterId voter,
                          std::chrono::seconds since_1970) {
  const auto seconds = static_cast<std::uint64_t>(since_1970.count());
  return earlier.is_nobody() ? consensus::new_log_id(voter, seconds, random_seed())
                             : consensus::next_log_id(earlier, voter, seconds);
}

/// That the numbers of `lost` are not given again, as a command. Two copies that are made in the
/// same second do not get the same numbers either. It also switches an older registry to the
/// present version, whose drains and ages outlast the new numbers.
ByteVector renumber_after(const consensus::LogId& lost, std::chrono::seconds since_1970) {
  const std::uint64_t apart = random_seed() % (registry::renumber_step / 2);
  const registry::Renumber renumber{
      .floor = std::min(registry::renumber_floor(since_1970) + apart, registry::renumber_floor_max),
      .log = lost,
      .is_led = false};
  return registry::encode(
      {.request = {}, .action = renumber, .time = std::chrono::system_clock::now()});
}

std::vector<Address> addresses_of(const registry::Registry& registry, const std::string& name,
                                  const std::vector<Address>& saved) {
  std::vector<Address> addresses = saved;
  const registry::Member* const member = registry.cluster().find(name);
  const auto agreed = member == nullptr ? std::nullopt : parse_address(member->spec.address());
  if (agreed && std::ranges::find(addresses, *agreed) == addresses.end()) {
    addresses.push_back(*agreed);
  }
  return addresses;
}

Error no_log_error(const std::filesystem::path& directory) {
  return storage_error(
      "no Raft log was created in " + directory.string() +
      ", so there is nothing to recover: start the agent, and it follows the others. With "
      "--registry etcd://…, etcd keeps the Raft log: use 'etcdctl snapshot restore'");
}

/// What is left of a damaged log may name former voters, so it cannot show that the majority is
/// lost.
Error with_recovery_advice(const Error& error) {
  if (damage_in(error).empty()) return error;
  return storage_error(std::string(damage_in(error)) +
                       "; recover another voter, or restore a backup");
}

}  // namespace

StoppedLog::StoppedLog(std::filesystem::path directory, Store store, RaftStore raft_store,
                       WholeLog whole)
    : directory_(std::move(directory)),
      store_(std::move(store)),
      raft_store_(std::move(raft_store)),
      whole_(std::move(whole)) {}

std::expected<StoppedLog, Error> StoppedLog::open(const std::filesystem::path& directory) {
  auto store = Store::open_stopped(directory);
  if (!store) return std::unexpected(store.error());
  std::error_code ignored;
  if (!std::filesystem::exists(directory / RaftStore::file_name, ignored)) {
    return std::unexpected(no_log_error(directory));
  }
  auto raft_store = RaftStore::open(directory, {.cluster = store->owner().cluster,
                                                .name = store->owner().name,
                                                .voter_if_new = raft::VoterId{random_seed() | 1U}});
  if (!raft_store) return std::unexpected(with_recovery_advice(raft_store.error()));
  auto whole = read_whole_log(*raft_store, store->owner().cluster, directory);
  if (!whole) return std::unexpected(with_recovery_advice(whole.error()));
  if (whole->last == raft::Position{}) return std::unexpected(no_log_error(directory));
  return StoppedLog(directory, std::move(*store), std::move(*raft_store), std::move(*whole));
}

std::expected<std::vector<StoppedLog::OtherVoter>, Error> StoppedLog::find_others(
    const KeySource& keys, Duration timeout) const {
  auto read = read_keys(keys, cluster());
  if (!read) return std::unexpected(read.error());
  std::vector<VoteQuestion> questions;
  std::vector<raft::VoterId> ids;
  for (const raft::VoterId id : whole_.membership.voters) {
    if (id == raft_store_.voter()) continue;
    const auto name = whole_.membership.names.find(id);
    ids.push_back(id);
    VoteQuestion& question = questions.emplace_back();
    if (name == whole_.membership.names.end()) continue;
    question = {.name = name->second,
                .addresses = addresses_of(whole_.registry, name->second, store_.peers())};
  }
  const auto asked = ask_for_votes(
      {.cluster = cluster(), .keys = std::move(*read), .timeout = timeout}, questions);
  if (!asked) return std::unexpected(asked.error());
  const auto& votes = *asked;
  std::vector<OtherVoter> others;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const bool answers =
        votes[i] && votes[i]->voter == raft::number(ids[i]) && votes[i]->log == log();
    others.push_back({.name = questions[i].name, .answers = answers});
  }
  return others;
}

std::expected<std::filesystem::path, Error> StoppedLog::go_on_alone(
    std::chrono::seconds since_1970) {
  const consensus::LogId old = log();
  const std::filesystem::path file = directory_ / RaftStore::file_name;
  std::filesystem::path before = file.string() + ".before-" + to_text(old);
  // Opening has written all of it into this one file.
  if (const std::error_code error = os::copy_durably(file, before)) {
    return std::unexpected(storage_error("cannot keep a copy of " + file.string() + ": " +
                                         error.message() + "; nothing was changed"));
  }
  const raft::VoterId self = raft_store_.voter();
  raft::Membership alone = whole_.membership;
  alone.voters = {self};
  alone.learners = {};
  alone.names = {{self, member()}};
  const raft::Term term = raft::next(std::max(whole_.hard.term, whole_.last.term));
  raft::Store store{.id = {},
                    .hard = {.term = term, .voted_for = self},
                    .install = std::nullopt,
                    .keep_from = {},
                    .from = raft::next(whole_.last.index),
                    .entries = {}};
  store.entries = {{.index = raft::next(whole_.last.index),
                    .term = term,
                    .kind = raft::EntryKind::membership,
                    .payload = raft::encode(alone)}};
  store.entries.push_back({.index = raft::next(store.entries.back().index),
                           .term = term,
                           .kind = raft::EntryKind::command,
                           .payload = renumber_after(old, since_1970)});
  const std::vector<RaftWrite> writes = {std::move(store),
                                         consensus::KeepLog{draw_log(old, self, since_1970)}};
  if (auto written = raft_store_.write(writes); !written) return std::unexpected(written.error());
  if (auto kept = store_.save_log(log()); !kept) return std::unexpected(kept.error());
  if (auto kept = store_.save_clone(false); !kept) return std::unexpected(kept.error());
  return before;
}

std::expected<std::vector<std::string>, Error> running_members(const registry::Registry& registry,
                                                               const std::string& cluster,
                                                               const KeySource& keys,
                                                               Duration timeout) {
  auto read = read_keys(keys, cluster);
  if (!read) return std::unexpected(read.error());
  std::vector<VoteQuestion> questions;
  for (const auto& [standing, member] : registry.cluster().members()) {
    if (questions.size() >= asked_max) break;
    questions.push_back({.name = std::string(member.spec.id()),
                         .addresses = addresses_of(registry, std::string(member.spec.id()), {})});
  }
  const auto asked =
      ask_for_votes({.cluster = cluster, .keys = std::move(*read), .timeout = timeout}, questions);
  if (!asked) return std::unexpected(asked.error());
  const auto& answers = *asked;
  std::vector<std::string> running;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (answers[i]) running.push_back(questions[i].name);
  }
  std::ranges::sort(running);
  return running;
}

std::expected<void, Error> restore_log(const Backup& backup, const std::filesystem::path& directory,
                                       const std::string& cluster,
                                       std::chrono::seconds since_1970) {
  const auto lock = Store::lock(directory);
  if (!lock) return std::unexpected(lock.error());
  auto store = RaftStore::open(
      directory,
      {.cluster = cluster, .name = "", .voter_if_new = raft::VoterId{random_seed() | 1U}});
  if (!store) return std::unexpected(store.error());
  const auto before = store->load();
  if (!before) return std::unexpected(before.error());
  if (!store->log().is_nobody()) {
    return std::unexpected(storage_error(
        directory.string() + " has a Raft log already, " + to_text(store->log()) +
        "; choose an empty directory, or move raft.db out of this one to give that log up"));
  }
  auto registry = registry::Registry::restore(backup.registry.snapshot(),
                                              agreed_cluster_id(backup.head.cluster));
  if (!registry) return std::unexpected(storage_error("the backup is damaged"));
  registry->set_cluster(agreed_cluster_id(cluster));
  const raft::VoterId self = store->voter();
  const ByteVector renumber = renumber_after(backup.head.log, since_1970);
  const auto applied = registry->apply(
      {.term = registry->term() + 1, .index = registry->index() + 1, .command = renumber});
  ROLLCALL_CHECK(applied.has_value());
  const raft::Position last = {.term = raft::Term{registry->term()},
                               .index = raft::Index{registry->index()}};
  const ByteVector snapshot = registry->snapshot();
  const raft::SnapshotMeta meta{
      .last = last,
      .membership = {.voters = {self}, .learners = {}, .seats = 1, .names = {}},
      .size = snapshot.size()};
  const consensus::LogId earlier = cluster == backup.head.cluster ? backup.head.log : LifeId{};
  std::vector<RaftWrite> writes = {consensus::KeepLog{draw_log(earlier, self, since_1970)},
                                   raft::Store{.id = {},
                                               .hard = {.term = last.term, .voted_for = self},
                                               .install = std::nullopt,
                                               .keep_from = {},
                                               .from = {},
                                               .entries = {}}};
  for (std::uint64_t at = 0; at < snapshot.size(); at += snapshot_piece_bytes) {
    const Bytes piece = Bytes(snapshot).subspan(
        at, std::min<std::uint64_t>(snapshot_piece_bytes, snapshot.size() - at));
    writes.emplace_back(
        SaveSnapshotPiece{.snapshot = meta, .offset = at, .data = {piece.begin(), piece.end()}});
  }
  return store->write(writes);
}

std::chrono::seconds time_above(std::uint64_t token_floor) {
  return std::chrono::seconds(
      std::max(io::unix_seconds(), token_floor / registry::renumber_step + 1));
}

}  // namespace rollcall::runtime
