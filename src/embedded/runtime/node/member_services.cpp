// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/node/member_services.hpp"

#include <algorithm>
#include <mutex>
#include <set>

#include "base/phrases.hpp"
#include "embedded/runtime/node/event_log.hpp"
#include "protocol/member/services/own_service.hpp"

namespace rollcall::runtime {
namespace {

/// Fewer services are copied faster than a spare list is kept.
constexpr std::size_t spare_services_min = 16;

std::optional<Service> service_in(const wire::Fact& fact, const MemberServices::Source& source) {
  if (!fact.value) return std::nullopt;
  if (source.own != nullptr) {
    if (const auto own = source.own->find(fact.key); own != source.own->end()) return own->second;
  }
  auto service = member::decode_service(fact.key, *fact.value);
  if (service && source.is_unreachable) {
    service->health = Health::critical;
    service->note = "its member has not answered this agent for a long time";
  }
  return service;
}

std::size_t memory_of(const Service& service) {
  std::size_t bytes = sizeof service + service.note.size() + memory_of_tags(service.meta) +
                      memory_of_tags(service.annotations);
  for (const std::string& tag : service.tags) bytes += sizeof(std::string) + tag.size();
  for (const NamedCheck& one : service.checks) bytes += 2 * sizeof one;
  return bytes;
}

/// Nothing for a new note alone. One of the two may be null.
std::optional<ServiceEvent> event_between(const Service* before, const Service* after) {
  using enum ServiceEvent::Change;
  const Service& last = after != nullptr ? *after : *before;
  ServiceEvent event{.id = last.id,
                     .service = last.name,
                     .change = health,
                     .health = last.health,
                     .note = last.note};
  if (before == nullptr || after == nullptr) {
    event.change = before == nullptr ? registered : deregistered;
    return event;
  }
  const bool is_first_result =
      before->note == member::OwnService::unchecked_note && after->note != before->note;
  if (before->health != after->health || before->drained != after->drained || is_first_result) {
    return event;
  }
  const auto place = [](const Service& one) {
    return std::tie(one.name, one.address, one.port, one.tags, one.meta, one.weight);
  };
  event.change = updated;
  return place(*before) == place(*after) ? std::nullopt : std::optional(event);
}

}  // namespace

/// Member::services is a plain vector, so two snapshots cannot share it. That of a snapshot which
/// nobody reads any more is brought up to date for the next one instead.
struct MemberServices::Spare {
  std::mutex mutex;
  std::vector<Service> services;
  std::shared_ptr<const ServiceVersion> version;
};

MemberServices::MemberServices(const Position& position, const std::vector<Service>& services)
    : position_(position) {
  if (services.empty()) return;
  for (const Service& one : services) {
    services_.emplace(one.id, std::make_shared<const Service>(one));
  }
  version_ = std::make_shared<const ServiceVersion>(
      ServiceVersion{.before = nullptr, .changes = {services_.begin(), services_.end()}});
}

bool MemberServices::is_redundant() const {
  return services_.size() < spare_services_min && !services_.contains(member::whole_member_id);
}

void MemberServices::follow(const Source& source) {
  const std::uint64_t upto = source.facts == nullptr ? 0 : source.facts->upto();
  const bool goes_on = source.life == position_.life &&
                       source.is_unreachable == position_.is_unreachable && upto >= position_.upto;
  if (goes_on && upto == position_.upto) return;
  ByteVector buffer;
  wire::Facts told{};
  if (source.facts != nullptr) {
    told = source.facts->changes(source.life, goes_on ? position_.upto : 0, buffer);
  }
  position_ = {.life = source.life, .upto = upto, .is_unreachable = source.is_unreachable};

  ServiceVersion next{
      .before = version_, .depth = version_ ? version_->depth + 1 : 0, .changes = {}};
  std::set<std::string> gone;
  if (told.since == 0) {
    for (const auto& one : services_) gone.insert(one.first);
  }
  for (wire::FactReader in(told.list); !in.at_end();) {
    const wire::Fact fact = in.next().value();
    const std::string id(fact.key);
    gone.erase(id);
    change(id, service_in(fact, source), next);
  }
  for (const std::string& id : gone) change(id, std::nullopt, next);
  if (next.changes.empty()) return;
  // Listing all again must cost less than the changes since the last time.
  if (version_) next.depth += next.changes.size() - 1;
  if (next.depth >= std::min(ServiceVersion::depth_max, services_.size())) {
    next = {.before = nullptr, .changes = {services_.begin(), services_.end()}};
    std::erase_if(next.changes,
                  [](const auto& one) { return one.first == member::whole_member_id; });
    news_.bytes += next.changes.size() * sizeof(next.changes.front());
  }
  version_ = std::make_shared<const ServiceVersion>(std::move(next));
}

void MemberServices::change(const std::string& id, std::optional<Service> service,
                            ServiceVersion& next) {
  const auto known = services_.find(id);
  const auto before = known == services_.end() ? nullptr : known->second;
  if (before ? service == *before : !service) return;
  const auto after = service ? std::make_shared<const Service>(std::move(*service)) : nullptr;
  if (after) {
    services_[id] = after;
  } else {
    services_.erase(known);
  }
  news_.has_any = true;
  if (id == member::whole_member_id) return;
  next.changes.emplace_back(id, after);
  if (before) news_.bytes += memory_of(*before);
  if (auto event = event_between(before.get(), after.get())) {
    news_.events.push_back(std::move(*event));
  }
}

void MemberServices::describe(Member& member) const {
  const auto whole = services_.find(member::whole_member_id);
  if (whole == services_.end()) return;
  member.checks = whole->second->checks;
  member.drained = whole->second->drained;
}

std::shared_ptr<const Member> MemberServices::snapshot(Member member) {
  if (services_.size() < spare_services_min) {
    spare_.reset();
    if (version_) version_->update(member.services);
    return std::make_shared<const Member>(std::move(member));
  }
  if (!spare_) spare_ = std::make_shared<Spare>();
  std::shared_ptr<const ServiceVersion> from;
  {
    const std::lock_guard lock(spare_->mutex);
    member.services = std::exchange(spare_->services, {});
    from = std::exchange(spare_->version, nullptr);
  }
  version_->update(member.services, from.get());
  const auto recycle = [weak = std::weak_ptr(spare_), version = version_](Member* unread) {
    const std::unique_ptr<Member> owned(unread);
    const auto spare = weak.lock();
    // Services that have never changed are not worth the memory.
    if (!spare || version->depth == 0) return;
    const std::lock_guard lock(spare->mutex);
    std::swap(spare->services, owned->services);
    spare->version = version;
  };
  return {new Member(std::move(member)), recycle};
}

std::string summary_of(const std::vector<ServiceEvent>& events) {
  using enum ServiceEvent::Change;
  std::string text;
  for (const ServiceEvent& one : std::span(events).first(std::min(events.size(), named_max))) {
    text += (text.empty() ? "service " : "; ") + one.id + " is ";
    if (one.change == registered) text += "registered, ";
    if (one.change == updated) text += "updated, ";
    text += one.change == deregistered ? "deregistered" : to_text(one.health);
    if (one.change != deregistered && !one.note.empty()) text += ": " + one.note;
  }
  if (events.size() > named_max) {
    text += "; and " + std::to_string(events.size() - named_max) + " more";
  }
  return text;
}

}  // namespace rollcall::runtime
