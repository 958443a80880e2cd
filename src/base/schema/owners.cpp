// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <cmath>

#include "base/ids.hpp"
#include "base/numbers.hpp"
#include "rollcall/lookup.hpp"

namespace rollcall {
namespace {

/// Programs of all versions must agree on this; docs/programs.md has the formula.
///
/// Source: Schindelhauer, Schomaker, "Weighted Distributed Hash Tables", SPAA 2005.
double claim_to(std::string_view key, std::string_view name, std::uint16_t weight) {
  const std::uint64_t hash = hash_bytes(key, hash_bytes(name));
  return -weight / std::log((static_cast<double>(hash >> 12U) + 0.5) * 0x1p-52);
}

double claim_to(std::string_view key, const ServiceInstance& instance) {
  return claim_to(key, instance.member + "/" + instance.id, instance.weight);
}

double claim_to(std::string_view key, const GroupMember& member) {
  std::uint16_t weight = 1;
  if (const auto given = member.spec.meta.find("weight"); given != member.spec.meta.end()) {
    weight = parse_number<std::uint16_t>(given->second).value_or(1);
  }
  return claim_to(key, member.spec.id, weight);
}

template <class T>
std::optional<T> strongest_claim(std::string_view key, std::span<const T> all) {
  const T* owner = nullptr;
  double best = 0;
  for (const T& one : all) {
    const double claim = claim_to(key, one);
    if (claim <= best) continue;
    best = claim;
    owner = &one;
  }
  return owner == nullptr ? std::nullopt : std::optional(*owner);
}

}  // namespace

std::optional<ServiceInstance> owner_of(std::string_view key,
                                        std::span<const ServiceInstance> instances) {
  return strongest_claim(key, instances);
}

std::optional<GroupMember> owner_of(std::string_view key, const Group& group) {
  return strongest_claim(key, std::span(group.members));
}

}  // namespace rollcall
