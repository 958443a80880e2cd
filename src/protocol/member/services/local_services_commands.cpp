// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <utility>
#include <vector>

#include "base/phrases.hpp"
#include "base/schema/errors.hpp"
#include "base/text.hpp"
#include "protocol/member/services/local_services.hpp"

/// What users ask of LocalServices.
namespace rollcall::member {
namespace {

std::unexpected<Error> unknown_check(const std::string& id) {
  return std::unexpected(
      invalid_option("check", "there is no check with the id '" + shown(id) + "'"));
}

std::unexpected<Error> not_reportable(const std::string& id) {
  return std::unexpected(Error{ErrorCode::not_allowed,
                               "a check reports the health of '" + id +
                                   "', so clients cannot; to take it out of lookups, drain it",
                               "id"});
}

}  // namespace

bool LocalServices::on_command(CommandId id, const Command& command) {
  Result result;
  bool waits_for_disk = id != unanswered;
  if (const auto* const change = std::get_if<ServiceChange>(&command)) {
    if (std::holds_alternative<HoldService>(*change) ||
        std::holds_alternative<ReleaseService>(*change)) {
      waits_for_disk = false;
    }
    result = std::visit([this](const auto& one) { return this->apply(one); }, *change);
  } else if (const auto* const removed = std::get_if<DeregisterService>(&command)) {
    result = apply(*removed);
  } else if (const auto* const reported = std::get_if<ReportService>(&command)) {
    result = apply(*reported);
  } else if (const auto* const checked = std::get_if<CheckResult>(&command)) {
    on_check_result(*checked);
  } else if (std::holds_alternative<PlanRestart>(command)) {
    plan_restart();
  } else {
    if (std::get_if<gossip::JoinCommand>(std::get_if<gossip::Command>(&command)) != nullptr) {
      cancel_restart();
    }
    return false;
  }
  flush();
  if (!result) {
    context_.refuse(id, result.error());
  } else if (owes_write_ && waits_for_disk) {
    context_.answer_when_stored<PersistServices>(id);
  } else {
    context_.answer(id);
  }
  return true;
}

OwnService* LocalServices::find(const std::string& id) {
  const auto found = services_.find(id.empty() ? whole_member_id : id);
  return found == services_.end() ? nullptr : &found->second;
}

std::unexpected<Error> LocalServices::unknown_service(const std::string& id) const {
  constexpr std::size_t ids_max = 20;
  std::vector<std::string> ids;
  for (auto at = services_.begin(); at != services_.end() && ids.size() <= ids_max; ++at) {
    if (at->first != whole_member_id) ids.push_back(ids.size() < ids_max ? at->first : "...");
  }
  return std::unexpected(
      invalid_option("id", "this member offers no service with the id '" + id + "'; " +
                               (ids.empty() ? "there is none" : "allowed: " + joined(ids))));
}

/// Stored and configured services can exceed the limit together. They may then stay, but not grow.
bool LocalServices::has_room_for(std::size_t total_bytes) const {
  return total_bytes <= std::max(services_bytes_max, essential_bytes_);
}

LocalServices::Result LocalServices::replace(OwnService next, Says says) {
  if (next.checks.size() > 1 + checks_max) return std::unexpected(too_many_checks());
  const OwnService* const before = find(next.service.id);
  const std::size_t others =
      essential_bytes_ - (before == nullptr ? 0 : essential_bytes(before->service));
  if (!has_room_for(others + essential_bytes(next.service))) {
    return std::unexpected(too_many_services());
  }
  install(std::move(next), says);
  return {};
}

/// A program that registers again may have restarted, so its failing checks are repeated soon.
LocalServices::Result LocalServices::enrol(OwnService next, Says says) {
  const std::string id = next.service.id;
  const OwnService* const before = find(id);
  if (before == nullptr && store_.is_overloaded()) {
    return std::unexpected(Error{ErrorCode::storage,
                                 "not registered: too many changes of services are not stored yet; "
                                 "check the disk of the data directory"});
  }
  if (auto done = replace(std::move(next), says); !done) return done;
  for (const OwnCheck& one : find(id)->checks) {
    if (one.is_active() && one.health == Health::critical &&
        one.note != OwnService::unchecked_note) {
      context_.add(
          StartCheck{.key = {id, one.id}, .check = {}, .service = {}, .is_repeated = true});
    }
  }
  return {};
}

/// The former owner may be left without any check, so this warns.
void LocalServices::take_checks(const std::string& id, std::span<const NamedCheck> checks,
                                const std::vector<std::string>& owners) {
  const auto subject = [](const std::string& one) {
    return one.empty() ? "the whole member" : "the service '" + one + "'";
  };
  for (const std::string& owner : owners) {
    for (const NamedCheck& one : checks) {
      OwnService* const own = find(owner);
      if (own == nullptr || own == find(id) || own->find(one.id) == nullptr) continue;
      if (!apply(DeregisterCheck{owner, one.id})) continue;
      context_.warn("the check '" + one.id + "' has moved from " + subject(owner) + " to " +
                    subject(id) + "; to keep both, give each check its own id");
    }
  }
}

LocalServices::Result LocalServices::apply(const RegisterService& change) {
  if (auto allowed = refuse_if_held(change.service.id); !allowed) return allowed;
  OwnService next(change.service, false);
  const OwnService* const before = find(next.service.id);
  if (before != nullptr && change.keeps_checks) next.keep_checks(*before);
  Result done = enrol(std::move(next), change.keeps_health ? Says::alive : Says::health);
  if (done) take_checks(change.service.id, change.service.checks, change.takes_checks_from);
  return done;
}

LocalServices::Result LocalServices::apply(const ConfigureServices& change) {
  std::set<std::string> ids;
  std::size_t bytes = 0;
  for (const Service& service : change.services) {
    ids.insert(service.id);
    bytes += essential_bytes(service);
  }
  std::vector<std::string> gone;
  for (const auto& [id, own] : services_) {
    if (ids.contains(id)) continue;
    if (own.is_configured) {
      gone.push_back(id);
    } else {
      bytes += essential_bytes(own.service);
    }
  }
  if (!has_room_for(bytes)) return std::unexpected(too_many_services());
  for (const std::string& id : gone) remove(id);
  for (const Service& service : change.services) install({service, true}, Says::nothing);
  if (auto whole = member_with(change.checks)) install(*std::move(whole), Says::nothing);
  return {};
}

LocalServices::Result LocalServices::apply(const DeregisterService& change) {
  if (change.id == whole_member_id) return unknown_service(change.id);
  if (auto allowed = refuse_if_held(change.id); !allowed) return allowed;
  if (services_.contains(change.id)) {
    remove(change.id);
  } else if (!store_.is_erasing(change.id)) {  // else it is repeated because its write has failed
    return unknown_service(change.id);
  }
  return {};
}

LocalServices::Result LocalServices::apply(const RegisterCheck& change) {
  const OwnService* const own = find(change.service);
  if (own == nullptr) return unknown_service(change.service);
  OwnService next = *own;
  // Consul's API shows the unnamed check under this id.
  if (change.check.id == "service:" + change.service) {
    next.checks.front() = {{.health = Health::passing}};
  }
  OwnCheck* const known = next.find(change.check.id);
  (known != nullptr ? *known : next.checks.emplace_back()) = {change.check};
  if (change.remove_after > Duration::zero()) next.service.remove_after = change.remove_after;
  Result done = replace(std::move(next), Says::nothing);
  if (done) take_checks(change.service, {&change.check, 1}, change.takes_checks_from);
  return done;
}

LocalServices::Result LocalServices::apply(const DeregisterCheck& change) {
  OwnService* const own = find(change.service);
  if (own == nullptr || own->find(change.check) == nullptr) {
    // The disk may still have it, so the answer waits for the write.
    if (owes_write_) return {};
    return own == nullptr ? unknown_service(change.service) : unknown_check(change.check);
  }
  OwnService next = *own;
  if (change.check.empty()) {
    next.checks.front() = {{.health = Health::passing}};
  } else {
    std::erase_if(next.checks, [&](const OwnCheck& one) { return one.id == change.check; });
  }
  return replace(std::move(next), Says::nothing);
}

LocalServices::Result LocalServices::apply(const ReportCheck& change) {
  if (change.check.empty()) return apply(ReportService{change.service, change.health, change.note});
  OwnService* const own = find(change.service);
  if (own == nullptr) return unknown_service(change.service);
  OwnCheck* const one = own->find(change.check);
  if (one == nullptr) return unknown_check(change.check);
  if (one->is_active()) return not_reportable(change.check);
  report(*own, *one, change.health, change.note);
  return {};
}

/// The id is a service's, or SERVICE:CHECK for one of several TTLs.
LocalServices::Result LocalServices::apply(const ReportService& change) {
  const std::string& id = change.id;
  OwnService* const own = find(id);
  for (auto at = id.find(':', 1); own == nullptr && at < id.size() - 1; at = id.find(':', at + 1)) {
    if (!services_.contains(id.substr(0, at))) continue;
    return apply(ReportCheck{id.substr(0, at), id.substr(at + 1), change.health, change.note});
  }
  if (own == nullptr || own == find("")) return unknown_service(id);
  OwnCheck* one = &own->checks.front();
  if (own->checks.size() > 1 && !one->has_ttl()) {
    std::vector<std::string> ids;
    for (OwnCheck& named : own->checks) {
      if (!named.has_ttl()) continue;
      one = &named;
      ids.push_back(id + ":" + named.id);
    }
    if (ids.empty()) return not_reportable(id);
    if (ids.size() > 1) {
      return std::unexpected(invalid_option("id", "it has several TTLs; allowed: " + joined(ids)));
    }
  }
  if (one->is_active()) return not_reportable(id);
  report(*own, *one, change.health, change.note);
  return {};
}

LocalServices::Result LocalServices::apply(const Drain& change) {
  return set_drain(change.service, fitting_note(change.reason));
}

LocalServices::Result LocalServices::apply(const Resume& change) {
  return set_drain(change.service, std::nullopt);
}

LocalServices::Result LocalServices::set_drain(const std::string& id,
                                               std::optional<std::string> reason) {
  OwnService* const own = find(id);
  if (own == nullptr) return set_waiting_drain(id, std::move(reason));
  own->service.drained = std::move(reason);
  if (store_.put(*own)) owes_write_ = true;
  publish(*own);
  return {};
}

LocalServices::Result LocalServices::set_waiting_drain(const std::string& id,
                                                       std::optional<std::string> reason) {
  const auto known = waiting_drains_.all().find(id);
  if (known == waiting_drains_.all().end()) {
    // A resume is repeated if its write has failed.
    if (reason || !store_.is_erasing_drain(id)) return unknown_service(id);
  } else if (reason) {
    waiting_drains_.keep({.id = id, .name = known->second.name, .drained = std::move(reason)});
  } else {
    waiting_drains_.take(id);
  }
  if (!store_.is_all_stored()) owes_write_ = true;
  return {};
}

std::vector<DrainInForce> LocalServices::drains() const {
  std::vector<DrainInForce> list;
  for (const auto& [id, own] : services_) {
    const std::optional<std::string>& reason = own.service.drained;
    if (!reason) continue;
    list.push_back(id == whole_member_id ? DrainInForce{.reason = *reason}
                                         : DrainInForce{id, own.service.name, *reason});
  }
  for (const auto& [id, drain] : waiting_drains_.all()) {
    list.push_back(
        {id, drain.name, drain.reason, context_.wall_time() + (drain.until - context_.now)});
  }
  std::ranges::sort(list, {}, &DrainInForce::id);
  return list;
}

}  // namespace rollcall::member
