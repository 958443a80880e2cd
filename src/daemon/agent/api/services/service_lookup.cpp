// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/services/service_lookup.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <string_view>

#include "base/address.hpp"
#include "daemon/discovery/distance.hpp"

namespace rollcall::agent {
namespace {

using discovery::Instance;

/// What a name of a label cannot have becomes '_'.
std::string label_of(std::string text) {
  constexpr std::string_view allowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
  for (char& c : text) {
    if (!allowed.contains(c)) c = '_';
  }
  return text;
}

api::Instance shown_instance(const MemberList& members, const Instance& instance) {
  const auto& [member, service] = instance;
  api::Instance shown{.id = service->id,
                      .service = service->name,
                      .address = host_of(instance),
                      .port = service->port,
                      .tags = service->tags,
                      .meta = service->meta,
                      .health = service->health,
                      .note = service->note,
                      .member = member->name,
                      .state = discovery::serving_state(*member),
                      .weight = discovery::weight_of(*service),
                      .drained = service->drained || member->drained};
  using Milliseconds = std::chrono::duration<double, std::milli>;
  const auto distance = discovery::distance_between(members, members.self(), *member);
  if (distance && member->name != members.self().name) {
    shown.rtt_ms = Milliseconds(distance->rtt).count();
  }
  return shown;
}

api::Entries<std::string> labels_of(const Instance& instance) {
  const auto& [member, service] = instance;
  // With a comma on both sides of each, so that ",eu," finds one.
  std::string tags = ",";
  for (const std::string& tag : service->tags) tags += tag + ",";
  api::Entries<std::string> labels = {
      {"__meta_rollcall_service", service->name},
      {"__meta_rollcall_id", service->id},
      {"__meta_rollcall_member", member->name},
      {"__meta_rollcall_health", std::string(to_text(service->health))},
      {"__meta_rollcall_tags", tags}};
  Tags meta;  // two keys can make the same label
  for (const auto& [key, value] : service->meta) {
    meta["__meta_rollcall_meta_" + label_of(key)] = value;
  }
  labels.insert(labels.end(), meta.begin(), meta.end());
  return labels;
}

}  // namespace

bool ServiceFilter::matches(const Service& service) const {
  if (service.health != Health::passing && wants_passing) return false;
  if (service.health == Health::critical && !wants_critical) return false;
  return std::ranges::all_of(
      tags, [&](const std::string& tag) { return std::ranges::binary_search(service.tags, tag); });
}

api::Instances look_up(const discovery::Catalog& catalog, const std::string& name,
                       const ServiceFilter& filter) {
  std::vector<Instance> found = catalog.instances_of(name);
  std::erase_if(found, [&filter](const Instance& one) { return !filter.matches(*one.service); });
  if (!filter.near.empty()) discovery::sort_by_distance(found, catalog.members(), filter.near);
  api::Instances answer{.service = name, .count = found.size(), .index = catalog.index_of(name)};
  for (const Instance& one : found) {
    answer.instances.push_back(shown_instance(catalog.members(), one));
  }
  return answer;
}

api::ServiceList list_services(const discovery::Catalog& catalog, const NameScope& scope) {
  api::ServiceList list;
  for (const auto& [name, offer] : catalog.offers()) {
    if (!scope.may_read(NameKind::service, name)) continue;
    std::size_t passing = 0;
    std::set<std::string> tags;
    for (const Instance& one : offer.instances) {
      if (one.service->health == Health::passing) ++passing;
      tags.insert(one.service->tags.begin(), one.service->tags.end());
    }
    list.services.push_back({name, offer.instances.size(), passing, {tags.begin(), tags.end()}});
  }
  list.count = list.services.size();
  return list;
}

std::vector<api::PrometheusTarget> prometheus_targets(const discovery::Catalog& catalog,
                                                      const NameScope& scope) {
  std::vector<api::PrometheusTarget> list;
  for (const auto& [name, offer] : catalog.offers()) {
    if (!scope.may_read(NameKind::service, name)) continue;
    for (const Instance& one : offer.instances) {
      if (one.service->port == 0 || one.service->health == Health::critical) continue;
      list.push_back({.targets = {to_text(HostPort{host_of(one), one.service->port})},
                      .labels = labels_of(one)});
    }
  }
  return list;
}

}  // namespace rollcall::agent
