// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/cluster_picture.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "protocol/registry/rules.hpp"

namespace rollcall::consensus {
namespace {

constexpr std::string_view zone_key = "zone";

std::string_view zone_of(const Peer& peer) {
  return registry::is_meta_value(peer.zone) ? std::string_view(peer.zone) : std::string_view();
}

registry::MemberSpec spec_of(const Peer& peer) {
  registry::MemberSpec spec;
  spec.id = peer.name;
  spec.life = peer.life;
  spec.address = peer.address;
  if (!zone_of(peer).empty()) spec.meta.push_back({std::string(zone_key), peer.zone});
  return spec;
}

bool may_be_in_view(const Peer& peer) {
  return peer.takes_part && !peer.life.id.is_nobody() && !registry::problem_with(spec_of(peer));
}

bool is_viewed_alike(const Peer& one, const Peer& other) {
  return &one == &other ||
         (one.life == other.life && one.address == other.address && zone_of(one) == zone_of(other));
}

}  // namespace

void ClusterPicture::set_peers(const Peers& peers, Instant now) {
  peers_ = peers;
  own_life_.reset();
  if (const Peer* const self = peer(self_); self != nullptr && self->is_live()) {
    own_life_ = self->life;
  }
  compare(now);
}

void ClusterPicture::set_view(const registry::Group& cluster, Instant now) {
  view_.clear();
  view_.reserve(cluster.size());
  for (const auto& [standing, member] : cluster.members()) {
    auto listed = std::make_shared<Peer>();
    listed->name = member.spec.id();
    listed->life = member.spec.life();
    listed->address = member.spec.address();
    listed->zone = member.spec.meta(zone_key).value_or("");
    view_.push_back(std::move(listed));
  }
  std::ranges::sort(view_, {}, &Peer::name);
  compare(now);
}

void ClusterPicture::on_deadline(Instant now) {
  if (next_absent_ <= now) compare(now);
}

void ClusterPicture::compare(Instant now) {
  failed_.clear();
  left_.clear();
  alive_.clear();
  joining_.clear();
  trouble_.clear();
  next_absent_ = never;
  std::erase_if(absent_since_, [&](const auto& entry) {
    return !std::ranges::binary_search(view_, entry.first, {}, &Peer::name);
  });
  auto known = peers_.shared().begin();
  const auto end = peers_.shared().end();
  for (InView& member : view_) {
    for (; known != end && (*known)->name < member->name; ++known) join_or_say_why_not(**known);
    if (known != end && (*known)->name == member->name) {
      if (is_viewed_alike(*member, **known)) member = *known;
      compare_both(*member, **known++, now);
    } else {
      on_absent(*member, now);
    }
  }
  for (; known != end; ++known) join_or_say_why_not(**known);
  if (joining_.empty()) joining_.shrink_to_fit();
  alive_hashes_.clear();
  for (const std::string_view name : alive_) alive_hashes_.push_back(hash_bytes(name));
}

/// Not in the view: joins, if what is said of it is allowed.
void ClusterPicture::join_or_say_why_not(const Peer& known) {
  if (!known.is_live() || !known.takes_part) return;
  if (may_be_in_view(known)) {
    joining_.push_back(spec_of(known));
    return;
  }
  const auto problem = registry::problem_with(spec_of(known));
  if (!trouble_.empty()) trouble_ += ' ';
  trouble_ += "Member '" + known.name + "' is left out of the agreed view";
  if (problem) {
    trouble_ +=
        ": its " + std::string(problem->field) + " must be " + std::string(problem->allowed);
  }
  trouble_ += '.';
}

void ClusterPicture::compare_both(const Peer& member, const Peer& known, Instant now) {
  const bool is_same_life = known.life == member.life;
  // A later life that takes no part may be about to say that it does.
  const bool is_out = !is_same_life && !known.takes_part;
  if (known.life < member.life || is_out) return on_absent(member, now);
  absent_since_.erase(member.name);
  switch (known.state) {
    case Peer::State::failed:
      failed_.push_back({.name = member.name, .life = member.life});
      break;
    case Peer::State::left:
      left_.push_back({.name = member.name, .life = member.life});
      break;
    case Peer::State::alive:
      if (is_same_life) alive_.emplace_back(member.name);
      [[fallthrough]];
    case Peer::State::suspect:
      if (!is_same_life || (!is_viewed_alike(member, known) && may_be_in_view(known))) {
        join_or_say_why_not(known);
      }
      break;
  }
}

void ClusterPicture::on_absent(const Peer& member, Instant now) {
  Instant& since = absent_since_.try_emplace(member.name, now).first->second;
  if (const Peer* const self = peer(self_); self != nullptr && self->awaits_members) {
    since = never;
    return;
  }
  since = std::min(since, now);
  if (now - since >= absent_after_) {
    failed_.push_back({.name = member.name, .life = member.life});
  } else {
    next_absent_ = std::min(next_absent_, since + absent_after_);
  }
}

const Peer* ClusterPicture::peer(std::string_view name) const {
  return peers_.find(name);
}

void ClusterPicture::check_invariants() const {
  ROLLCALL_CHECK(alive_.size() == alive_hashes_.size());
  ROLLCALL_CHECK(failed_.size() + left_.size() + alive_.size() <= view_.size());
  ROLLCALL_CHECK(joining_.size() <= peers_.size());
  ROLLCALL_CHECK(absent_since_.size() <= view_.size());
}

}  // namespace rollcall::consensus
