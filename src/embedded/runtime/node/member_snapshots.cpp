// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/member_snapshots.hpp"

#include <algorithm>
#include <utility>

#include "protocol/gossip/facts/tags.hpp"
#include "protocol/gossip/membership/own_word.hpp"
#include "protocol/member/coordinates/surveyor.hpp"
#include "protocol/member/log/system_tags.hpp"
#include "protocol/member/services/service_facts.hpp"

namespace rollcall::runtime {
namespace {

MemberState member_state_of(wire::State state) {
  switch (state) {
    case wire::State::alive:
      return MemberState::alive;
    case wire::State::suspect:
      return MemberState::suspect;
    case wire::State::failed:
      return MemberState::failed;
    case wire::State::left:
      return MemberState::left;
  }
  return MemberState::alive;
}

/// The state that an event leaves its member in; nothing if the event does not say.
std::optional<MemberState> state_after(gossip::EventKind kind) {
  switch (kind) {
    case gossip::EventKind::member_join:
    case gossip::EventKind::member_alive:
      return MemberState::alive;
    case gossip::EventKind::member_suspect:
      return MemberState::suspect;
    case gossip::EventKind::member_failed:
      return MemberState::failed;
    case gossip::EventKind::member_leave:
      return MemberState::left;
    case gossip::EventKind::member_update:
    case gossip::EventKind::member_reap:
    case gossip::EventKind::name_conflict:
    case gossip::EventKind::protocol_warning:
    case gossip::EventKind::protocol_changed:
    case gossip::EventKind::view:
    case gossip::EventKind::leader_changed:
    case gossip::EventKind::user_event:
      return std::nullopt;
  }
  return std::nullopt;
}

std::chrono::system_clock::time_point wall_time(Instant moment, Clocks clocks) {
  return clocks.wall -
         std::chrono::duration_cast<std::chrono::system_clock::duration>(clocks.steady - moment);
}

}  // namespace

Member to_member(const gossip::MemberTable& table, gossip::Slot slot,
                 std::chrono::system_clock::time_point since) {
  const gossip::Record& record = table.at(slot);
  Member member;
  member.name = record.name;
  member.id = to_text(record.life.id);
  member.address = to_text(record.address);
  member.state = member_state_of(record.state);
  member.incarnation = record.incarnation;
  member.since = since;
  if (const auto text = wire::find_tag(record.tags, wire::version_tag)) {
    const wire::SpokenVersions versions = wire::parse_versions(*text);
    member.version = versions.software;
    member.protocol = versions.latest;
  }
  member.has_identity = gossip::proof_of(record).has_value();
  member.is_short_lived = member::is_short_lived(record.tags);
  member.tags = gossip::user_tags_of(table, slot);
  if (record.rtt > Duration::zero()) member.rtt = record.rtt;
  member.coordinates = member::coordinates_of(table, slot);
  if (member.coordinates == Coordinates{}) member.coordinates.reset();
  return member;
}

MemberServices* MemberSnapshots::services(const gossip::MemberTable& table, gossip::Slot slot) {
  const gossip::Record& record = table.at(slot);
  MemberServices::Source source{
      .facts = table.facts().find(slot, static_cast<std::uint8_t>(gossip::Topic::services)),
      .life = record.life.id,
      .is_unreachable = long_suspects_ != nullptr && long_suspects_->contains(slot),
      .own = record.name == self_ ? &own_services_ : nullptr};
  if (const auto* const legacy = is_restarting(slot) ? table.legacy(slot) : nullptr) {
    source.facts = &legacy->services;
    source.life = legacy->life;
  }
  auto offered = services_.find(record.name);
  if (offered == services_.end()) {
    const std::size_t index = gossip::index_of(slot);
    const Member* const last = index < entries_.size() ? entries_[index].member.get() : nullptr;
    if (last != nullptr && last->name == record.name && !last->services.empty()) {
      offered = services_.try_emplace(record.name, entries_[index].services, last->services).first;
    } else if (source.facts != nullptr) {
      offered = services_.try_emplace(record.name).first;
    } else {
      return nullptr;
    }
  }
  offered->second.follow(source);
  return &offered->second;
}

Member MemberSnapshots::make(const gossip::MemberTable& table, gossip::Slot slot,
                             std::chrono::system_clock::time_point since) {
  Member member = to_member(table, slot, since);
  member.is_restarting = is_restarting(slot);
  if (const MemberServices* const offered = services(table, slot)) offered->describe(member);
  return member;
}

void MemberSnapshots::update(const gossip::MemberTable& table,
                             std::span<const gossip::Slot> changed, Clocks clocks) {
  remove_gone(table, changed);
  const std::size_t sorted = order_.size();
  for (const gossip::Slot slot : changed) {
    if (!table.is_used(slot)) continue;
    const gossip::Record& record = table.at(slot);
    Entry& entry = entries_[gossip::index_of(slot)];
    // A state that goes on is told alike each time.
    const bool goes_on = entry.member != nullptr && entry.since == record.since;
    const auto since = goes_on ? entry.member->since : wall_time(record.since, clocks);
    if (entry.member == nullptr) order_.push_back(slot);
    Member member = make(table, slot, since);
    MemberServices* const offered = services(table, slot);
    entry.member = offered != nullptr ? offered->snapshot(std::move(member))
                                      : std::make_shared<const Member>(std::move(member));
    entry.since = record.since;
    if (offered == nullptr) continue;
    static_cast<void>(offered->take_news());  // no event has wanted them
    entry.services = offered->position();
    if (!keeps_versions_ && offered->is_redundant()) services_.erase(record.name);
  }
  sort_in_added(sorted);
}

/// Forgets the members whose slot is empty or has a tenant of another name.
void MemberSnapshots::remove_gone(const gossip::MemberTable& table,
                                  std::span<const gossip::Slot> changed) {
  bool is_any_gone = false;
  for (const gossip::Slot slot : changed) {
    const std::size_t index = gossip::index_of(slot);
    if (index >= entries_.size()) entries_.resize(index + 1);
    Entry& entry = entries_[index];
    if (entry.member == nullptr) continue;
    if (table.is_used(slot) && table.at(slot).name == entry.member->name) continue;
    services_.erase(entry.member->name);
    entry = {};
    is_any_gone = true;
  }
  if (!is_any_gone) return;
  std::erase_if(order_, [this](gossip::Slot slot) {
    return entries_[gossip::index_of(slot)].member == nullptr;
  });
}

/// Merges the slots added behind the sorted ones into their places.
void MemberSnapshots::sort_in_added(std::size_t sorted) {
  if (order_.size() == sorted) return;
  const auto by_name = [this](gossip::Slot a, gossip::Slot b) { return name_at(a) < name_at(b); };
  const auto middle = order_.begin() + static_cast<std::ptrdiff_t>(sorted);
  std::sort(middle, order_.end(), by_name);
  std::vector<gossip::Slot> merged(order_.size());
  std::merge(order_.begin(), middle, middle, order_.end(), merged.begin(), by_name);
  order_ = std::move(merged);
}

void MemberSnapshots::shift(std::chrono::system_clock::duration step) {
  for (const gossip::Slot slot : order_) {
    Entry& entry = entries_[gossip::index_of(slot)];
    Member member = *entry.member;
    member.since += step;
    entry.member = std::make_shared<const Member>(std::move(member));
  }
}

MemberList MemberSnapshots::list() const {
  auto storage = std::make_shared<MemberList::Storage>();
  storage->reserve(order_.size());
  for (const gossip::Slot slot : order_) {
    storage->push_back(entries_[gossip::index_of(slot)].member);
  }
  return {self_, std::move(storage)};
}

const std::string& MemberSnapshots::name_at(gossip::Slot slot) const {
  return entries_[gossip::index_of(slot)].member->name;
}

std::shared_ptr<const Member> MemberSnapshots::find(std::string_view name) const {
  const auto at = std::ranges::lower_bound(
      order_, name, {}, [this](gossip::Slot slot) -> std::string_view { return name_at(slot); });
  if (at == order_.end() || name_at(*at) != name) return nullptr;
  return entries_[gossip::index_of(*at)].member;
}

Member MemberSnapshots::describe(const gossip::Publish& event, const gossip::MemberTable& table,
                                 Clocks clocks) {
  Member member;
  const auto slot = table.find(event.name);
  std::string id = to_text(event.life.id);
  if (slot && table.at(*slot).life == event.life) {
    member = make(table, *slot, wall_time(table.at(*slot).since, clocks));
  } else if (const auto last = find(event.name); last && last->id == id) {
    member = *last;
    member.services = std::vector<Service>();  // they end with their life
  } else {
    member.since = clocks.wall;
  }
  member.name = event.name;
  member.id = std::move(id);
  member.incarnation = event.incarnation;
  member.address = to_text(event.address);
  if (const auto state = state_after(event.kind)) member.state = *state;
  return member;
}

bool MemberSnapshots::is_news(const Member& member) const {
  const auto last = find(member.name);
  return last == nullptr || differ(*last, member);
}

bool differ(const Member& one, const Member& other) {
  return one.id != other.id || one.address != other.address || one.tags != other.tags ||
         one.version != other.version;
}

std::vector<Steadiness> steadiness_of_members(const gossip::Node& node, Clocks clocks) {
  std::vector<Steadiness> list;
  for (const gossip::Steadiness& one : node.unsteady()) {
    const Instant since = node.members().at(one.slot).since;
    list.push_back({.member = to_member(node.members(), one.slot, wall_time(since, clocks)),
                    .penalty = one.penalty,
                    .flaps = one.flaps,
                    .hold_down = std::max(one.hold_down_until - clocks.steady, Duration::zero()),
                    .time_allowed = one.time_allowed});
    list.back().member.services = member::services_of(node.members(), one.slot);
  }
  std::ranges::sort(list, {}, [](const Steadiness& one) { return one.member.name; });
  return list;
}

}  // namespace rollcall::runtime
