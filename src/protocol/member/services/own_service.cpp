// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/services/own_service.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "protocol/member/services/service_facts.hpp"

namespace rollcall::member {

bool OwnCheck::has_request_of(const OwnCheck& other) const {
  const auto request = [](const GroupCheck& one) {
    return std::tie(one.type, one.target, one.status, one.method, one.headers, one.body);
  };
  return request(check) == request(other.check);
}

OwnService::OwnService(Service given, bool from_configuration)
    : service(std::move(given)),
      is_configured(from_configuration) {
  checks.push_back({{.check = std::exchange(service.check, {}),
                     .ttl = service.ttl,
                     .health = service.health,
                     .note = std::exchange(service.note, {})}});
  for (NamedCheck& one : std::exchange(service.checks, {})) checks.push_back({std::move(one)});
}

OwnCheck* OwnService::find(std::string_view check_id) {
  const auto found = std::ranges::find(checks, check_id, &OwnCheck::id);
  return found == checks.end() ? nullptr : &*found;
}

const OwnCheck* OwnService::predecessor(const OwnCheck& one, const OwnService& before) const {
  const bool has_moved =
      service.address != before.service.address || service.port != before.service.port;
  if (one.is_active() && has_moved) return nullptr;
  // The request counts more than the id, because default ids shift when a list is edited.
  const auto likeness = [&](const OwnCheck& old) {
    if (old.is_active() != one.is_active() || old.has_ttl() != one.has_ttl()) return 0;
    if (one.is_active()) return (one.has_request_of(old) ? 2 : 0) + (old.id == one.id ? 1 : 0);
    if (old.id == one.id) return 2;
    return old.id.empty() && !checks.front().has_ttl() ? 1 : 0;
  };
  const OwnCheck& nearest = *std::ranges::max_element(before.checks, {}, likeness);
  return likeness(nearest) > 0 ? &nearest : nullptr;
}

void OwnService::keep_checks(const OwnService& before) {
  const bool has_none =
      checks.size() == 1 && !checks.front().is_active() && !checks.front().has_ttl();
  if (has_none) checks.front() = before.checks.front();
  for (const OwnCheck& old : before.checks) {
    if (find(old.id) == nullptr) checks.push_back(old);
  }
  if (has_none && service.remove_after == Duration::zero()) {
    service.remove_after = before.service.remove_after;
  }
}

const OwnCheck& OwnService::worst() const {
  return *std::ranges::max_element(
      checks, {}, [](const OwnCheck& one) { return std::pair(one.health, !one.note.empty()); });
}

Service OwnService::definition() const {
  Service whole = service;
  whole.check = checks.front().check;
  whole.ttl = checks.front().ttl;
  whole.health = checks.front().health;
  whole.note = checks.front().note;
  whole.checks.assign(checks.begin() + 1, checks.end());
  return whole;
}

Service OwnService::shown(const OwnService& member) const {
  const auto labelled = [](const std::string& label, const std::string& text) {
    return fitting_note(label + (label.empty() || text.empty() ? "" : ": ") + text);
  };
  Service whole = definition();
  const bool is_of_member = member.worst().health > worst().health;
  const OwnCheck& decider = is_of_member ? member.worst() : worst();
  whole.health = decider.health;
  whole.note = decider.note;
  if (decider.health != Health::passing && (is_of_member || checks.size() > 2)) {
    whole.note = labelled(decider.name.empty() ? decider.id : decider.name, decider.note);
  }
  if (service.drained || member.service.drained) {
    whole.health = Health::critical;
    whole.note = service.drained ? labelled("drained", *service.drained)
                                 : labelled("its member is drained", *member.service.drained);
  }
  return whole;
}

}  // namespace rollcall::member
