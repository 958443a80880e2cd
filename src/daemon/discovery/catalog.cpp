// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/discovery/catalog.hpp"

#include <algorithm>
#include <chrono>
#include <compare>
#include <tuple>

#include "base/address.hpp"
#include "base/check.hpp"
#include "base/letters.hpp"

namespace rollcall::discovery {
namespace {

std::strong_ordering compare_names(std::string_view a, std::string_view b) {
  return std::lexicographical_compare_three_way(
      a.begin(), a.end(), b.begin(), b.end(),
      [](char x, char y) { return lower_case(x) <=> lower_case(y); });
}

bool comes_before(const Instance& a, const Instance& b) {
  return std::tie(a.member->name, a.service->id) < std::tie(b.member->name, b.service->id);
}

/// What is told of the member itself.
bool is_alike(const Member& a, const Member& b) {
  return serving_state(a) == serving_state(b) && a.checks == b.checks && a.drained == b.drained &&
         a.address == b.address && a.id == b.id && a.tags == b.tags;
}

const std::vector<Service>& offered_by(const Member* member) {
  static const std::vector<Service> nothing;
  return member != nullptr && is_there(*member) ? member->services : nothing;
}

}  // namespace

bool NameOrder::operator()(std::string_view a, std::string_view b) const {
  const auto order = compare_names(a, b);
  return order == std::strong_ordering::equal ? a < b : order == std::strong_ordering::less;
}
bool NameOrder::operator()(Any a, std::string_view b) const {
  return compare_names(a.name, b) == std::strong_ordering::less;
}
bool NameOrder::operator()(std::string_view a, Any b) const {
  return compare_names(a, b.name) == std::strong_ordering::less;
}

bool has_check(const Service& service) {
  return service.check.type != CheckType::none || service.ttl > std::chrono::nanoseconds(0);
}

std::string host_of(const Instance& instance) {
  return instance.service->address.empty() ? host_of(*instance.member) : instance.service->address;
}

std::uint64_t start_index() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  const auto count = std::chrono::duration_cast<std::chrono::microseconds>(now).count();
  return static_cast<std::uint64_t>(std::max<std::int64_t>(count, 1));
}

std::vector<Instance> Catalog::instances_of(std::string_view name) const {
  std::vector<Instance> found;
  const auto [first, last] = offers_.equal_range(NameOrder::Any{name});
  for (auto at = first; at != last; ++at) {
    const std::vector<Instance>& more = at->second.instances;
    const auto middle = found.insert(found.end(), more.begin(), more.end());
    std::ranges::inplace_merge(found, middle, comes_before);
  }
  return found;
}

std::uint64_t Catalog::index_of(std::string_view name) const {
  const auto [first, last] = offers_.equal_range(NameOrder::Any{name});
  if (first == last) return gone_index_;
  std::uint64_t index = 0;
  for (auto at = first; at != last; ++at) index = std::max(index, at->second.index);
  return index;
}

/// Both lists are in the order of names, and share the members that have not changed.
void Catalog::update(const MemberList& members) {
  if (members.is_same_as(members_)) return;
  auto before = members_.begin();
  auto after = members.begin();
  while (before != members_.end() || after != members.end()) {
    const Member* const old = before == members_.end() ? nullptr : &*before;
    const Member* const now = after == members.end() ? nullptr : &*after;
    const bool has_gone = now == nullptr || (old != nullptr && old != now && old->name < now->name);
    const bool has_come = old == nullptr || (now != nullptr && old != now && now->name < old->name);
    if (has_gone) {
      change(old, nullptr);
    } else if (has_come) {
      change(nullptr, now);
    } else if (old != now) {
      change(old, now);
    }
    if (!has_come) ++before;
    if (!has_gone) ++after;
  }
  members_ = members;
}

/// One of them may be null. Both lists of services are in the order of their ids.
void Catalog::change(const Member* before, const Member* after) {
  const bool is_changed = before == nullptr || after == nullptr || !is_alike(*before, *after);
  if (is_changed) members_index_ = ++index_;
  const std::vector<Service>& old = offered_by(before);
  const std::vector<Service>& now = offered_by(after);
  auto at = now.begin();
  for (const Service& service : old) {
    for (; at != now.end() && at->id < service.id; ++at) add({after, &*at});
    if (at == now.end() || at->id != service.id || at->name != service.name) {
      remove({before, &service});
    } else {
      change({before, &service}, {after, &*at}, is_changed);
      ++at;
    }
  }
  for (; at != now.end(); ++at) add({after, &*at});
}

/// The same service of the same member, as it is now.
void Catalog::change(Instance before, Instance after, bool is_member_changed) {
  Offer& offer = offers_.at(before.service->name);
  const auto place = std::ranges::lower_bound(offer.instances, before, comes_before);
  ROLLCALL_CHECK(place != offer.instances.end() && place->service == before.service);
  *place = after;
  const bool are_tags_new = before.service->tags != after.service->tags || is_member_changed;
  if (!is_member_changed && *before.service == *after.service) return;
  offer.index = ++index_;
  if (are_tags_new) names_index_ = index_;
}

void Catalog::add(Instance instance) {
  Offer& offer = offers_[instance.service->name];
  const auto place = std::ranges::upper_bound(offer.instances, instance, comes_before);
  offer.instances.insert(place, instance);
  names_index_ = offer.index = ++index_;
}

void Catalog::remove(Instance instance) {
  const auto at = offers_.find(instance.service->name);
  std::vector<Instance>& instances = at->second.instances;
  const auto place = std::ranges::lower_bound(instances, instance, comes_before);
  ROLLCALL_CHECK(place != instances.end() && place->service == instance.service);
  instances.erase(place);
  names_index_ = at->second.index = ++index_;
  if (!instances.empty()) return;
  offers_.erase(at);
  gone_index_ = index_;
  // Readers of the name's other spellings have lost an instance too.
  const auto [first, last] = offers_.equal_range(NameOrder::Any{instance.service->name});
  for (auto other = first; other != last; ++other) other->second.index = index_;
}

}  // namespace rollcall::discovery
