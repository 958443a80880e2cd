// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
//
// Layout (big-endian): magic (8 bytes), version (1), cluster (16), term, index, forgotten number
// (8 each), groups, the history of `cluster`, that of the others, sessions, removed lives, logs
// that were met, names of reserved groups, and hash_bytes() of all of it (8). Lists have a 32-bit
// count. Since version 5, each group ends with its terms and shards. Since version 7, the time
// follows the forgotten number, and each group has its members' states before its terms.
#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "base/text.hpp"
#include "protocol/registry/frozen/old_commands.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/member_codec.hpp"
#include "protocol/registry/mutants.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::registry {
namespace {

constexpr std::string_view magic = "rcregist";
/// Version 1 ends before the logs that were met. Version 3 adds ViewDelta::promoted.
/// Version 4 has the same layout, and goes beyond the limits of version 3.
/// Version 5 adds the terms and shards of groups, and names with '/' and ':'.
/// Version 6 says that the rules of that version apply, and adds two numbers to each worker.
/// Version 7 adds the fields and states of members, and the incarnation in a result.
constexpr std::uint8_t snapshot_version = 7;
constexpr std::size_t checksum_bytes = SnapshotImage::checksum_bytes;
constexpr std::size_t head_bytes = magic.size() + 1;

constexpr std::size_t group_bytes_min = 40;
constexpr std::size_t member_bytes_min = spec_bytes_min + 24;
constexpr std::size_t delta_bytes_min = 42;
constexpr std::size_t session_bytes_min = 36;
constexpr std::size_t result_bytes_min = 27;
constexpr std::size_t removed_life_bytes_min = 35;
constexpr std::size_t met_log_bytes = 17;
constexpr std::size_t name_bytes_min = 3;

/// The lowest that can hold the state. Readers refuse any other.
std::uint8_t version_for(const Registry& registry, const History& of_cluster) {
  if (registry.has_version_7()) return 7;
  if (registry.has_version_6()) return 6;
  if (registry.has_version_5()) return 5;
  if (registry.is_wide()) return 4;
  return of_cluster.has_promotion() ? 3 : 2;
}

void write_group(SnapshotImage& image, const Group& group) {
  Writer out = image.writer();
  const Group::Heading heading = group.heading();
  out.text(group.name());
  out.word(group.number());
  out.word(heading.next_standing);
  out.choice(heading.cause);
  out.word(heading.term);
  out.word(heading.index);
  out.count(group.size());
  for (const auto& [standing, member] : group.members()) {
    image.append(member.spec);
    write_numbers(out, member);
  }
}

void write_states(Writer& out, const Group& group) {
  out.flag(group.takes_turns());
  out.word(group.successor());
  for (const auto& [standing, member] : group.members()) {
    out.flag(member.state.takes_turns);
    out.flag(member.state.is_drained);
    write(out, member.state.turn_began);
    write(out, member.state.lapsed_at);
  }
}

void read_states(Reader& in, Group& group) {
  group.restore_takes_turns(in.flag());
  group.set_successor(in.word<std::uint64_t>());
  for (const auto& [standing, member] : group.members()) {
    // The fields of a braced list are read in their order.
    group.set_state(member, {in.flag(), in.flag(), read_time(in), read_time(in)});
  }
}

/// A flag, and unless the terms are plain, the terms. With shards and members, the number of moves,
/// each member's state and each shard follow.
void write_sharing(Writer& out, const Group& group) {
  out.flag(!group.terms().is_plain());
  if (!group.terms().is_plain()) write(out, group.terms());
  if (group.shards() == nullptr) return;
  out.word(group.shards()->moves());
  for (const auto& [standing, worker] : group.shards()->workers()) {
    out.choice(worker.state);
    if (!group.shards()->has_version_6()) continue;
    out.word(worker.gave_up_in);
    out.word(worker.replaces);
  }
  for (const ShardTable::Shard& shard : group.shards()->shards()) {
    out.word(shard.owner);
    out.word(shard.token);
    out.flag(shard.is_asked);
  }
}

void read_sharing(Reader& in, Group& group, const Registry& registry) {
  if (!in.flag()) return;
  const Terms terms = read_terms(in);
  in.require(!terms.is_plain() && group.name() != cluster_group);
  if (!in.is_good()) return;
  group.restore(terms);
  ShardTable* const shards = group.shards();
  if (shards == nullptr) return;
  shards->restore_moves(in.word<std::uint64_t>());
  if (registry.has_version_6()) shards->use_version_6(group.name());
  for (const auto& [standing, member] : group.members()) {
    const WorkerState state = in.choice(WorkerState::condemned);
    const std::uint64_t gave_up_in = registry.has_version_6() ? in.word<std::uint64_t>() : 0;
    const std::uint64_t replaces = registry.has_version_6() ? in.word<std::uint64_t>() : 0;
    in.require(gave_up_in <= group.number() && replaces < standing);
    shards->add_worker(standing, state, gave_up_in, replaces);
  }
  for (std::uint32_t number = 0; number < terms.shards && in.is_good(); ++number) {
    ShardTable::Shard shard;
    shard.owner = in.word<std::uint64_t>();
    shard.token = in.word<std::uint64_t>();
    shard.is_asked = in.flag();
    in.require(shard.token <= group.number() && shards->restore(number, shard));
  }
}

void write_history(Writer& out, const HistoryPage& history) {
  out.count(history.views);
  out.bytes(history.deltas);
}

void write_sessions(Writer& out, const Sessions& sessions, bool has_version_7) {
  out.count(sessions.all().size());
  for (const auto& [client, session] : sessions.all()) {
    out.life_id(client);
    out.word(session.used);
    out.word(session.answered_below);
    out.count(session.results.size());
    for (const auto& [sequence, result] : session.results) {
      out.word(sequence);
      out.choice(result.status);
      out.word(result.number);
      out.word(result.granted);
      out.text(result.group);
      if (has_version_7) out.word(result.incarnation);
    }
  }
}

void write_removed_lives(Writer& out, const RemovedLives& lives) {
  out.count(lives.all().size());
  for (const auto& [id, removal] : lives.all()) {
    out.text(id);
    out.life(removal.life);
    out.word(removal.index);
  }
}

Result read_result(Reader& in, bool has_version_7) {
  Result result;
  result.status = in.choice(has_version_7 ? Status::old_version : Status::too_many_shards);
  result.number = in.word<std::uint64_t>();
  result.granted = in.word<std::uint64_t>();
  result.group = in.text(group_name_bytes_max);
  if (has_version_7) result.incarnation = in.word<std::uint64_t>();
  return result;
}

/// What is wrong with the bytes as a whole, before anything in them is believed.
std::expected<void, RestoreError> check_whole(Bytes snapshot) {
  if (snapshot.size() < magic.size() || as_text(snapshot.first(magic.size())) != magic) {
    return std::unexpected(RestoreError::foreign);
  }
  if (snapshot.size() < head_bytes + checksum_bytes) return std::unexpected(RestoreError::torn);
  if (std::to_integer<std::uint8_t>(snapshot[magic.size()]) > snapshot_version) {
    return std::unexpected(RestoreError::too_new);
  }
  Reader checksum(snapshot.last(checksum_bytes));
  const Bytes body = snapshot.first(snapshot.size() - checksum_bytes);
  if (checksum.word<std::uint64_t>() != hash_bytes(as_text(body))) {
    return std::unexpected(RestoreError::torn);
  }
  return {};
}

}  // namespace

std::string_view to_text(RestoreError error) {
  switch (error) {
    case RestoreError::foreign:
      return "not a snapshot of a registry";
    case RestoreError::too_new:
      return "written by a later version of rollcall";
    case RestoreError::torn:
      return "truncated or damaged";
    case RestoreError::other_cluster:
      return "from another cluster";
    case RestoreError::invalid:
      return "complete, but with contents that are not valid";
  }
  ROLLCALL_CHECK(false);
}

SnapshotImage Registry::image(std::size_t history_bytes) const {
  SnapshotImage image;
  Writer out = image.writer();
  out.bytes(as_bytes(magic));
  out.word(version_for(*this, cluster_history_));
  out.life_id(cluster_id_);
  out.word(term_);
  out.word(index_);
  out.word(forgotten_number_);
  if (has_version_7_) write(out, time_);
  out.count(groups_.size());
  ByteVector reserved_names;
  std::size_t reserved_count = 0;
  for (const auto& [name, group] : groups()) {
    write_group(image, group);
    if (has_version_7_) write_states(out, group);
    if (has_version_5_) write_sharing(out, group);
    if (!group.is_reserved()) continue;
    Writer(reserved_names).text(group.name());
    ++reserved_count;
  }
  write_history(out, cluster_history_.page_before(index_, SIZE_MAX));
  write_history(out, history_.page_before(index_, history_bytes));
  write_sessions(out, sessions_, has_version_7_);
  write_removed_lives(out, removed_lives_);
  out.count(met_logs_.size());
  for (const auto& [log, is_led] : met_logs_) {
    out.life_id(log);
    out.flag(is_led);
  }
  out.count(reserved_count);
  out.bytes(reserved_names);
  return image;
}

/// Fills a new registry; whatever does not fit makes the reader bad.
struct Registry::SnapshotReader {
  Registry& registry;
  Reader& in;

  void read_group() {
    const std::string name(read_group_name(in));
    in.require(registry.has_version_5_ || !frozen::needs_version_5(name));
    in.require(registry.has_version_7_ || frozen::is_group_name(name));
    const auto number = in.word<std::uint64_t>();
    Group group(name, number);
    Group::Heading heading;
    heading.next_standing = in.word<std::uint64_t>();
    heading.cause = in.choice(Cause::renumbered);
    heading.term = in.word<std::uint64_t>();
    heading.index = in.word<std::uint64_t>();
    in.require(heading.index <= registry.index_ && heading.term <= registry.term_);
    in.require((heading.index > 0 && number > 0) || name == cluster_group);
    group.restore(heading);
    const std::size_t count = in.count(members_per_group_max, member_bytes_min);
    for (std::size_t i = 0; i < count && in.is_good(); ++i) {
      Member member = read_member(in);
      registry.content_bytes_ += member.spec.content_bytes();
      in.require(member.granted <= registry.index_);
      in.require(group.restore(std::move(member)));
    }
    registry.member_count_ += count;
    if (registry.has_version_7_) read_states(in, group);
    if (registry.has_version_5_) read_sharing(in, group, registry);
    in.require(registry.groups().empty() || registry.groups().rbegin()->first < name);
    const bool is_kept = !group.is_empty() || name == cluster_group;
    if (is_mutant(Mutant::empty_groups_lost_in_snapshot) && !is_kept) return;
    if (in.is_good()) registry.groups_.add(std::move(group));
  }

  void read_groups() {
    registry.groups_ = {};
    const std::size_t count = in.count(groups_max, group_bytes_min);
    for (std::size_t i = 0; i < count && in.is_good(); ++i) read_group();
    in.require(registry.member_count_ <= members_max + cluster_reserve_members &&
               registry.content_bytes_ <= content_bytes_max + cluster_reserve_bytes &&
               registry.groups_.shard_count() <= shards_max &&
               registry.groups().contains(cluster_group));
  }

  void read_history(History& history, std::size_t views_max) {
    const std::size_t count = in.count(views_max, delta_bytes_min);
    std::uint64_t last = 1;
    for (std::size_t i = 0; i < count && in.is_good(); ++i) {
      const ViewDelta delta = read_delta(in);
      in.require(std::exchange(last, delta.index) <= delta.index && delta.index <= registry.index_);
      in.require((delta.group == cluster_group) == (&history == &registry.cluster_history_));
      if (in.is_good()) history.append(delta);
    }
    in.require(history.size() == count);
  }

  void read_session() {
    const LifeId client = in.life_id();
    Sessions::Session session;
    session.used = in.word<std::uint64_t>();
    session.answered_below = in.word<std::uint64_t>();
    in.require(session.used <= registry.index_);
    const std::size_t count = in.count(session_results_max, result_bytes_min);
    std::uint64_t latest = 0;
    for (std::size_t i = 0; i < count && in.is_good(); ++i) {
      const auto sequence = in.word<std::uint64_t>();
      in.require(sequence > latest);
      latest = sequence;
      session.results.emplace_back(sequence, read_result(in, registry.has_version_7_));
    }
    if (is_mutant(Mutant::sessions_lost_in_snapshot)) return;
    in.require(in.is_good() && registry.sessions_.restore(client, std::move(session)));
  }

  void read_removed_life() {
    const std::string id(read_name(in));
    const Life life = in.life();
    const auto index = in.word<std::uint64_t>();
    in.require(index <= registry.index_ && !registry.removed_lives_.all().contains(id));
    if (in.is_good()) registry.removed_lives_.insert(id, life, index);
  }

  void read_met_logs() {
    const std::size_t count = in.count(met_logs_max, met_log_bytes);
    for (std::size_t i = 0; i < count && in.is_good(); ++i) {
      const LifeId log = in.life_id();
      in.require(!log.is_nobody() && registry.is_news(log, false));
      registry.met_logs_.emplace_back(log, in.flag());
    }
  }

  void read_reserved_groups() {
    const std::size_t count = in.count(groups_max, name_bytes_min);
    std::string last;
    for (std::size_t i = 0; i < count && in.is_good(); ++i) {
      std::string name(read_group_name(in));
      Group* const group = registry.groups_.find(name);
      in.require(group != nullptr && last < name);
      if (group != nullptr) group->restore_reserved();
      last = std::move(name);
    }
  }

  void read_all(std::uint8_t version) {
    registry.has_version_5_ = version >= 5;
    registry.has_version_6_ = version >= 6;
    registry.has_version_7_ = version >= 7;
    registry.term_ = in.word<std::uint64_t>();
    registry.index_ = in.word<std::uint64_t>();
    registry.forgotten_number_ = in.word<std::uint64_t>();
    if (registry.has_version_7_) registry.time_ = read_time(in);
    read_groups();
    read_history(registry.cluster_history_, cluster_history_views_max);
    read_history(registry.history_, history_views_max);
    const std::size_t sessions = in.count(sessions_max, session_bytes_min);
    for (std::size_t i = 0; i < sessions && in.is_good(); ++i) read_session();
    const std::size_t lives = in.count(removed_lives_max, removed_life_bytes_min);
    for (std::size_t i = 0; i < lives && in.is_good(); ++i) read_removed_life();
    if (version > 1) read_met_logs();
    if (version > 1) read_reserved_groups();
    in.require(in.left() == 0 && std::max<std::uint8_t>(version, 2) ==
                                     version_for(registry, registry.cluster_history_));
  }
};

std::expected<Registry, RestoreError> Registry::restore(Bytes snapshot, const LifeId& cluster) {
  if (const auto whole = check_whole(snapshot); !whole) return std::unexpected(whole.error());
  const std::size_t body_bytes = snapshot.size() - head_bytes - checksum_bytes;
  Reader in(snapshot.subspan(head_bytes, body_bytes));
  Registry registry(in.life_id());
  if (registry.cluster_id_ != cluster) return std::unexpected(RestoreError::other_cluster);
  const auto version = std::to_integer<std::uint8_t>(snapshot[magic.size()]);
  if (version > 0) SnapshotReader{.registry = registry, .in = in}.read_all(version);
  if (version == 0 || !in.is_good()) {
    return std::unexpected(RestoreError::invalid);
  }
  if (!registry.has_version_7_) registry.derive_states();
  registry.responsibility_.set_members(registry.cluster());
  return registry;
}

}  // namespace rollcall::registry
