// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/gossip/membership/lineage.hpp"

#include <algorithm>
#include <tuple>

#include "base/cluster_id.hpp"
#include "base/numbers.hpp"
#include "base/prng.hpp"
#include "protocol/gossip/membership/member_table.hpp"
#include "protocol/wire/tags.hpp"

namespace rollcall::gossip {
namespace {

constexpr std::size_t short_id_digits = 8;
/// The short id, and 8 digits that only release 0.4 uses.
constexpr std::size_t lineage_head_digits = 16;
constexpr std::size_t cluster_id_digits = 32;

ClusterClaim parse_claim(std::string_view text) {
  ClusterClaim claim;
  if (text.size() < lineage_head_digits) return claim;
  claim.short_id =
      leading_number<decltype(claim.short_id)>(text.substr(0, short_id_digits), 16).value_or(0);
  text.remove_prefix(lineage_head_digits);
  claim.id = parse_life_id(text.substr(0, cluster_id_digits)).value_or(LifeId{});
  claim.is_tentative = !claim.id.is_nobody() && text.substr(cluster_id_digits).contains('t');
  return claim;
}

std::uint32_t short_id_of(const LifeId& log) {
  return static_cast<std::uint32_t>(hash_combine(log.high, log.low)) | 1U;
}

}  // namespace

bool ClusterClaim::outweighs(const ClusterClaim& other) const {
  return std::tuple(is_empty(), is_tentative, id.is_nobody(), id) <
         std::tuple(other.is_empty(), other.is_tentative, other.id.is_nobody(), other.id);
}

bool ClusterClaim::contradicts(const ClusterClaim& other) const {
  if (!id.is_nobody() && !other.id.is_nobody()) return id != other.id;
  return short_id != 0 && other.short_id != 0 && short_id != other.short_id;
}

Lineage::Lineage(std::string_view saved, const LifeId& log, LogOf log_of)
    : log_of_(log_of),
      own_(parse_claim(saved)) {
  own_.is_tentative = false;
  if (!log.is_nobody()) follow(log, false);
}

ClusterClaim Lineage::claim_of(const wire::Update& record) const {
  ClusterClaim claim = parse_claim(wire::find_tag(record.tags, tag).value_or(""));
  if (claim.id.is_nobody()) claim.id = log_of_(record.tags);
  return claim;
}

void Lineage::complete(const ClusterClaim& claim) {
  if (own_.id.is_nobody()) own_.id = claim.id;
  if (own_.short_id == 0) own_.short_id = claim.short_id;
  if (own_.short_id == 0 && !own_.id.is_nobody()) own_.short_id = short_id_of(own_.id);
}

void Lineage::follow(const LifeId& log, bool is_tentative) {
  if (!own_.id.is_nobody() && own_.id != log) {
    const auto met = std::ranges::find(others_, log, [](const auto& one) { return one.claim.id; });
    own_ = met == others_.end() ? ClusterClaim{} : met->claim;
  }
  complete({.id = log});
  own_.is_tentative = is_tentative;
}

void Lineage::note_other(const wire::Update& record, Contact contact, Instant now) {
  OtherCluster other{.claim = claim_of(record),
                     .member = std::string(record.name),
                     .address = record.address,
                     .first_heard = now,
                     .last_heard = now,
                     .contact = contact};
  const auto known = std::ranges::find_if(
      others_, [&](const OtherCluster& one) { return !one.claim.contradicts(other.claim); });
  if (known != others_.end()) {
    if (other.claim.id.is_nobody()) other.claim.id = known->claim.id;
    other.first_heard = known->first_heard;
    other.claim.is_tentative = other.claim.is_tentative && known->claim.is_tentative;
    other.contact = std::max(contact, known->contact);
    others_.erase(known);
  }
  // That member has given its tentative log up.
  std::erase_if(others_, [&](const OtherCluster& one) {
    return one.claim.is_tentative && one.member == other.member;
  });
  if (others_.size() == others_max) others_.erase(others_.begin());
  others_.push_back(std::move(other));
}

void Lineage::forget_others(const MemberTable& members, Instant now) {
  std::erase_if(others_, [&](const OtherCluster& one) {
    const auto slot = members.find_live_at(one.address);
    const bool has_come_over =
        slot && members.at(*slot).name == one.member && members.at(*slot).since >= one.last_heard;
    return has_come_over || now >= one.last_heard + other_memory || !own_.contradicts(one.claim);
  });
}

std::string Lineage::text() const {
  std::string text = hex_text(std::uint64_t{own_.short_id} << 32U);
  if (!own_.id.is_nobody()) text += to_text(own_.id);
  if (own_.is_tentative) text += 't';
  return text;
}

std::string foreign_cluster_text(const ClusterClaim& own, const ClusterClaim& other,
                                 const std::string& name) {
  const std::string id = other.id.is_nobody() ? "" : " (id " + to_text(other.id) + ")";
  if (succeeds(other.id, own.id)) {
    return "belongs to a restored or recovered copy of this cluster" + id +
           ", so the two stay apart. Stop the one that you do not want, and empty its data "
           "directories";
  }
  if (are_related(other.id, own.id)) {
    return "belongs to the cluster that this one was restored or recovered from" + id +
           ", so the two stay apart. Stop the one that you do not want, and empty its data "
           "directories";
  }
  return "belongs to another cluster that is also called '" + name + "'" + id +
         ", so the two stay apart. Look for a wrong address in 'join' or among the failed members. "
         "To move a machine to another cluster, empty its data directory";
}

}  // namespace rollcall::gossip
