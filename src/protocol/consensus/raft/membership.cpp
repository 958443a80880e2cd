// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/raft/membership.hpp"

#include <algorithm>
#include <bit>

#include "base/byte_cursor.hpp"

namespace rollcall::consensus::raft {
namespace {

constexpr std::uint8_t version_without_notes = 1;
constexpr std::uint64_t index_max = std::uint64_t{1} << 62U;
constexpr std::uint8_t version = 2;
constexpr std::size_t id_bytes = 8;
constexpr std::uint8_t wanted_max = 5;

bool ascends(const std::vector<VoterId>& ids) {
  return std::ranges::adjacent_find(ids, std::ranges::greater_equal{}) == ids.end() &&
         (ids.empty() || ids.front() != VoterId::nobody);
}

void insert(std::vector<VoterId>& ids, VoterId id) {
  ids.insert(std::ranges::lower_bound(ids, id), id);
}

/// The seats after a change, which an even number of voters on the way to the next odd one is not.
std::uint8_t seats_of(const Membership& membership) {
  const std::size_t voters = membership.voters.size();
  const std::size_t odd = voters - (voters % 2 == 0 ? 1 : 0);
  const std::size_t most = std::max<std::size_t>(membership.seats, odd);
  const std::size_t limit = membership.wanted == 0 ? wanted_max : membership.wanted;
  return static_cast<std::uint8_t>(std::min(most, limit));
}

void take_notes(Membership& membership, const MembershipChange& change) {
  if (change.wanted != 0) membership.wanted = change.wanted;
  for (const auto& [id, name] : change.names) {
    if (membership.is_member(id)) membership.names.insert_or_assign(id, name);
  }
  std::erase_if(membership.names,
                [&](const auto& item) { return !membership.is_member(item.first); });
  membership.seats = seats_of(membership);
}

}  // namespace

bool Membership::is_voter(VoterId id) const {
  return std::ranges::binary_search(voters, id);
}
bool Membership::is_learner(VoterId id) const {
  return std::ranges::binary_search(learners, id);
}

bool Membership::is_valid() const {
  if (voters.size() + learners.size() > members_max) return false;
  if (!ascends(voters) || !ascends(learners)) return false;
  if (wanted > wanted_max || seats > wanted_max) return false;
  const bool named = std::ranges::all_of(names, [this](const auto& item) {
    return is_member(item.first) && !item.second.empty() && item.second.size() <= name_bytes_max;
  });
  return named && std::ranges::none_of(learners, [this](VoterId id) { return is_voter(id); });
}

std::optional<Membership> changed(const Membership& membership, const MembershipChange& change) {
  Membership after = membership;
  const VoterId id = change.member;
  const bool voter = membership.is_voter(id);
  const bool learner = membership.is_learner(id);
  switch (change.kind) {
    case ChangeKind::add_learner:
      if (voter || learner) return std::nullopt;
      insert(after.learners, id);
      break;
    case ChangeKind::promote:
      if (!learner) return std::nullopt;
      std::erase(after.learners, id);
      insert(after.voters, id);
      break;
    case ChangeKind::demote:
      if (!voter) return std::nullopt;
      std::erase(after.voters, id);
      insert(after.learners, id);
      break;
    case ChangeKind::remove:
      if (!voter && !learner) return std::nullopt;
      std::erase(after.voters, id);
      std::erase(after.learners, id);
      break;
    case ChangeKind::note:
      break;
  }
  take_notes(after, change);
  if (after.voters.empty() || !after.is_valid() || after == membership) return std::nullopt;
  return after;
}

ByteVector encode(const Membership& membership) {
  ByteVector bytes;
  ByteWriter<std::endian::little> out(bytes);
  const auto write = [&](VoterId id) {
    const auto name = membership.names.find(id);
    out.word(number(id));
    out.text(name == membership.names.end() ? std::string_view() : name->second);
  };
  out.word(version);
  out.word(membership.wanted);
  out.word(membership.seats);
  for (const std::uint8_t byte : membership.unused) out.word(byte);
  out.count<std::uint16_t>(membership.voters.size());
  out.count<std::uint16_t>(membership.learners.size());
  for (const VoterId id : membership.voters) write(id);
  for (const VoterId id : membership.learners) write(id);
  return bytes;
}

std::optional<Membership> decode_membership(Bytes bytes) {
  ByteReader<std::endian::little> in(bytes);
  const auto found = in.word<std::uint8_t>();
  in.require(found == version || found == version_without_notes);
  const bool has_notes = found == version;
  Membership membership;
  if (has_notes) {
    membership.wanted = in.word<std::uint8_t>();
    membership.seats = in.word<std::uint8_t>();
    for (std::uint8_t& byte : membership.unused) byte = in.word<std::uint8_t>();
  }
  const std::size_t voters = in.word<std::uint16_t>();
  const std::size_t learners = in.word<std::uint16_t>();
  in.require(in.left() >= id_bytes * (voters + learners));
  for (std::size_t i = 0; i < voters + learners && in.is_good(); ++i) {
    const VoterId id{in.word<std::uint64_t>()};
    (i < voters ? membership.voters : membership.learners).push_back(id);
    if (!has_notes) continue;
    const std::string_view name = in.text(Membership::name_bytes_max);
    if (!name.empty()) membership.names.emplace(id, name);
  }
  // A membership without voters could never commit anything again.
  if (!in.is_whole() || membership.voters.empty() || !membership.is_valid()) return std::nullopt;
  if (!has_notes) membership.seats = seats_of(membership);
  return membership;
}

}  // namespace rollcall::consensus::raft
