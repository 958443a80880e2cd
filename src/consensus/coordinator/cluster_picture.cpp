// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "consensus/coordinator/cluster_picture.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "registry/rules.hpp"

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

}  // namespace

ClusterPicture::Known ClusterPicture::known(const Peer& peer) {
  return {.peer = peer,
          .is_allowed = peer.takes_part && !peer.life.id.is_nobody() &&
                        !registry::problem_with(spec_of(peer))};
}

/// Most of them are as they were, and what follows from that is, too.
void ClusterPicture::set_peers(const Peers& peers, Instant now) {
  std::vector<Known> before = std::exchange(peers_, {});
  peers_.reserve(peers.size());
  const auto by_name = [](const Known& one) -> const std::string& { return one.peer.name; };
  auto old = before.begin();
  for (const Peer& peer : peers) {
    while (old != before.end() && old->peer.name < peer.name) ++old;
    const bool is_same = old != before.end() && old->peer == peer;
    peers_.push_back(is_same ? std::move(*old++) : known(peer));
  }
  if (!std::ranges::is_sorted(peers_, {}, by_name)) std::ranges::sort(peers_, {}, by_name);
  own_life_.reset();
  const auto self = std::ranges::lower_bound(peers_, self_, {}, by_name);
  if (self != peers_.end() && self->peer.name == self_ && self->peer.is_live()) {
    own_life_ = self->peer.life;
  }
  compare(now);
}

void ClusterPicture::set_view(const registry::Group& cluster, Instant now) {
  view_.clear();
  view_.reserve(cluster.size());
  for (const auto& [standing, member] : cluster.members()) {
    view_.push_back({.name = std::string(member.spec.id()),
                     .life = member.spec.life(),
                     .address = std::string(member.spec.address()),
                     .zone = std::string(member.spec.meta(zone_key).value_or(""))});
  }
  std::ranges::sort(view_, {}, &InView::name);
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
    return !std::ranges::binary_search(view_, entry.first, {}, &InView::name);
  });
  auto known = peers_.begin();
  for (const InView& member : view_) {
    for (; known != peers_.end() && known->peer.name < member.name; ++known) {
      join_or_say_why_not(*known);
    }
    if (known != peers_.end() && known->peer.name == member.name) {
      compare_both(member, *known++, now);
    } else {
      on_absent(member, now);
    }
  }
  for (; known != peers_.end(); ++known) join_or_say_why_not(*known);
  if (joining_.empty()) joining_.shrink_to_fit();
  alive_hashes_.clear();
  for (const std::string& name : alive_) alive_hashes_.push_back(hash_bytes(name));
}

/// Not in the view: joins, if what is said of it is allowed.
void ClusterPicture::join_or_say_why_not(const Known& known) {
  if (!known.peer.is_live() || !known.peer.takes_part) return;
  if (known.is_allowed) {
    joining_.push_back(spec_of(known.peer));
    return;
  }
  const auto problem = registry::problem_with(spec_of(known.peer));
  if (!trouble_.empty()) trouble_ += ' ';
  trouble_ += "Member '" + known.peer.name + "' is left out of the agreed view";
  if (problem) {
    trouble_ +=
        ": its " + std::string(problem->field) + " must be " + std::string(problem->allowed);
  }
  trouble_ += '.';
}

void ClusterPicture::compare_both(const InView& member, const Known& known, Instant now) {
  const bool is_same_life = known.peer.life == member.life;
  // A later life that takes no part may be about to say that it does.
  const bool is_out = !is_same_life && !known.peer.takes_part;
  if (known.peer.life < member.life || is_out) return on_absent(member, now);
  absent_since_.erase(member.name);
  switch (known.peer.state) {
    case Peer::State::failed:
      failed_.push_back({.name = member.name, .life = member.life});
      break;
    case Peer::State::left:
      left_.push_back({.name = member.name, .life = member.life});
      break;
    case Peer::State::alive:
      if (is_same_life) alive_.push_back(member.name);
      [[fallthrough]];
    case Peer::State::suspect:
      if (!is_same_life || (known.is_allowed && (known.peer.address != member.address ||
                                                 zone_of(known.peer) != member.zone))) {
        join_or_say_why_not(known);
      }
      break;
  }
}

void ClusterPicture::on_absent(const InView& member, Instant now) {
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
  const auto at = std::ranges::lower_bound(
      peers_, name, {}, [](const Known& one) -> std::string_view { return one.peer.name; });
  return at == peers_.end() || at->peer.name != name ? nullptr : &at->peer;
}

std::string_view ClusterPicture::outdated_member(bool Peer::* applies) const {
  for (const Known& one : peers_) {
    const bool is_gone = one.peer.state == Peer::State::left && one.peer.gives_up_vote;
    if (one.peer.takes_part && !(one.peer.*applies) && !is_gone) return one.peer.name;
  }
  for (const auto& [name, since] : absent_since_) {
    if (!std::ranges::binary_search(failed_, name, {}, &Named::name)) return name;
  }
  return {};
}

void ClusterPicture::check_invariants() const {
  ROLLCALL_CHECK(alive_.size() == alive_hashes_.size());
  ROLLCALL_CHECK(failed_.size() + left_.size() + alive_.size() <= view_.size());
  ROLLCALL_CHECK(joining_.size() <= peers_.size());
  ROLLCALL_CHECK(absent_since_.size() <= view_.size());
}

}  // namespace rollcall::consensus
