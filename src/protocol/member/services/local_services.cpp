// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/services/local_services.hpp"

#include <utility>

#include "base/text.hpp"

/// The life of services and their checks. Commands are in local_services_commands.cpp.
namespace rollcall::member {
namespace {

std::string expiry_note(const OwnCheck& one) {
  return "no report from it for " + duration_text(one.ttl);
}

/// A longer TTL counts from the last report, and a shorter one from now at the latest.
void inherit_deadline(OwnCheck& one, const OwnCheck& old, Instant now) {
  one.due = std::min(old.due, now + one.ttl);
  one.stored_due = std::min(old.stored_due, one.due);
  if (one.ttl > old.ttl && old.due > now && old.due != never) {
    one.stored_due = one.due = old.due + (one.ttl - old.ttl);
  }
}

}  // namespace

void LocalServices::start() {
  checked_at_ = context_.node().config().advertise;
  services_ = store_.load();
  waiting_drains_.load();
  const std::string whole(whole_member_id);
  services_.try_emplace(whole, Service{.id = whole, .name = "member"}, false);
  const auto until = find("")->service.annotations.extract(std::string(gossip::restart_tag));
  const bool was_planned =
      until && context_.deadline_in(until.mapped(), restart_time_max) > context_.now;
  if (until) store_.put(*find(""));
  if (auto next = member_with(configured_[whole].checks)) {
    inherit(*next, find(""), Says::nothing);
    store_.put(*next);
    *find("") = *std::move(next);
  }
  configured_.erase(whole);
  std::erase_if(services_, [this](const auto& one) {
    if (!one.second.is_configured || configured_.contains(one.first)) return false;
    waiting_drains_.keep(one.second.service);
    return store_.erase(one.first);
  });
  for (auto& [id, service] : std::exchange(configured_, {})) {
    OwnService next(std::move(service), true);
    const OwnService* const before = find(id);
    inherit(next, before, Says::nothing);
    if (before != nullptr || next.service.drained ||
        std::ranges::any_of(next.checks, &OwnCheck::has_ttl)) {
      store_.put(next);
    }
    services_.insert_or_assign(id, std::move(next));
  }
  for (auto& [id, own] : services_) {
    essential_bytes_ += essential_bytes(own.service);
    resume_checks(own, was_planned);
    if (own.tenure == Tenure::held) holds_.await_return(id, context_.now);
  }
  if (essential_bytes_ > services_bytes_max) {
    context_.warn("the configured and registered services take " +
                  std::to_string(essential_bytes_) + " bytes, above the limit of " +
                  std::to_string(services_bytes_max) +
                  "; all are offered, but none can be added or grow until you remove some");
  }
  for (const auto& [id, own] : services_) publish(own);
  flush();
}

/// A restart is no report, and what a check found before an unplanned one may be long out of date.
void LocalServices::resume_checks(OwnService& own, bool was_planned) {
  for (OwnCheck& one : own.checks) {
    one.is_reported = !one.is_active();
    if (one.is_active()) {
      context_.add(check_start(own, one));
      if (one.note != OwnService::unchecked_note &&
          (was_planned || one.health == Health::critical)) {
        continue;
      }
      unchecked_.insert({own.service.id, one.id});
      one.health = Health::critical;
      one.note = OwnService::unchecked_note;
    } else if (one.due <= context_.now) {
      if (std::exchange(one.health, Health::critical) != Health::critical) {
        one.note = expiry_note(one);
      }
    } else if (one.has_ttl()) {
      ttls_.set({own.service.id, one.id}, one.due);
    }
  }
}

/// The whole member, with these checks in place of those that the configuration gave it before;
/// nothing if there are neither. An annotation tells them from registered checks, also on disk.
std::optional<OwnService> LocalServices::member_with(const std::vector<NamedCheck>& configured) {
  const std::string mark = "file.";
  OwnService next = *find("");
  Tags& marks = next.service.annotations;
  std::erase_if(next.checks, [&](const OwnCheck& one) {
    return marks.contains(mark + one.id) ||
           std::ranges::count(configured, one.id, &NamedCheck::id) > 0;
  });
  const auto before =
      std::erase_if(marks, [&](const auto& one) { return one.first.starts_with(mark); });
  if (before == 0 && configured.empty()) return std::nullopt;
  while (next.checks.size() + configured.size() > 1 + checks_max) {
    context_.warn("the member's check '" + next.checks.back().id +
                  "' is removed to make room for those of the configuration");
    next.checks.pop_back();
  }
  for (const NamedCheck& one : configured) {
    next.checks.push_back({one});
    marks.emplace(mark + one.id, "true");
  }
  return next;
}

void LocalServices::plan_restart() {
  if (services_.size() == 1 || context_.node().phase() == Phase::left) return;
  context_.set_system_tag(gossip::restart_tag,
                          context_.deadline_text(context_.now + restart_time_max));
}

/// The same process joins again.
void LocalServices::cancel_restart() {
  Tags tags = context_.node().config().tags;
  if (context_.node().phase() != Phase::left || tags.erase(std::string(gossip::restart_tag)) == 0) {
    return;
  }
  context_.give_node(gossip::SetTagsCommand{std::move(tags)});
}

void LocalServices::stop() {
  const Tags& tags = context_.node().config().tags;
  if (const auto until = tags.find(gossip::restart_tag); until != tags.end()) {
    find("")->service.annotations.insert(*until);
    store_.put(*find(""));
  }
  for (auto& [id, own] : services_) {
    bool has_check = false;
    for (OwnCheck& one : own.checks) {
      one.stored_due = one.due;
      has_check = has_check || one.has_ttl() || one.is_active();
    }
    if (has_check) store_.put(own);
  }
  store_.flush();
}

// --- Definitions -----------------------------------------------------------------------------

/// What a check has found still counts after an edit. A new one is critical until it answers.
void LocalServices::inherit(OwnService& next, const OwnService* before, Says says) {
  next.service.drained =
      before == nullptr ? waiting_drains_.take(next.service.id) : before->service.drained;
  for (OwnCheck& one : next.checks) {
    const OwnCheck* const old = before == nullptr ? nullptr : next.predecessor(one, *before);
    if (old != nullptr && (one.is_active() || !one.id.empty() || says != Says::health)) {
      one.health = old->health;
      one.is_reported = old->is_reported;
      if (one.is_active() || one.note.empty()) one.note = old->note;
    } else if (one.is_active()) {
      if (one.id.empty()) one.health = Health::critical;
      one.note = OwnService::unchecked_note;
    }
    if (!one.has_ttl()) continue;
    if (old != nullptr) inherit_deadline(one, *old, context_.now);
    if (old == nullptr || says != Says::nothing) renew_ttl(one);
  }
  // Beside other checks, no report could change it any more.
  OwnCheck& first = next.checks.front();
  if (next.checks.size() > 1 && !first.is_active() && !first.has_ttl()) {
    first = {{.health = Health::passing}};
  }
}

/// A check that has not changed is not interrupted.
void LocalServices::switch_checks(OwnService& next, const OwnService* before) {
  const std::string& id = next.service.id;
  if (before != nullptr) {
    for (const OwnCheck& old : before->checks) {
      const OwnCheck* const one = next.find(old.id);
      if (one == nullptr || next.predecessor(*one, *before) != &old) stop_check({id, old.id});
    }
  }
  for (const OwnCheck& one : next.checks) {
    if (one.due > context_.now) ttls_.set({id, one.id}, one.due);
    if (!one.is_active()) continue;
    const OwnCheck* const old = before == nullptr ? nullptr : next.predecessor(one, *before);
    if (old != nullptr && old->id == one.id && old->check == one.check) continue;
    StartCheck effect = check_start(next, one);
    const bool goes_on =
        old != nullptr && one.has_request_of(*old) && one.note != OwnService::unchecked_note;
    effect.has_failed = goes_on && one.health == Health::critical;
    effect.has_passed = goes_on && one.health != Health::critical;
    context_.add(std::move(effect));
  }
}

void LocalServices::install(OwnService next, Says says) {
  const std::string id = next.service.id;
  const OwnService* const before = find(id);
  inherit(next, before, says);
  switch_checks(next, before);
  if (before != nullptr) essential_bytes_ -= essential_bytes(before->service);
  essential_bytes_ += essential_bytes(next.service);
  const bool is_new = before == nullptr || before->is_configured != next.is_configured ||
                      before->tenure != next.tenure || before->definition() != next.definition();
  if (next.tenure == Tenure::registered) holds_.erase_service(id);
  if (says != Says::nothing) removals_.stop(id);
  if ((is_new || says != Says::nothing) && store_.put(next) && is_new) owes_write_ = true;
  publish(services_.insert_or_assign(id, std::move(next)).first->second);
}

void LocalServices::remove(const std::string& id) {
  const auto own = services_.extract(id);
  for (const OwnCheck& one : own.mapped().checks) stop_check({id, one.id});
  essential_bytes_ -= essential_bytes(own.mapped().service);
  removals_.stop(id);
  holds_.erase_service(id);
  lapsed_holds_.save_reports(own.mapped());
  waiting_drains_.keep(own.mapped().service);
  if (store_.erase(id)) owes_write_ = true;
  announcer_.erase(id);
}

// --- Health ----------------------------------------------------------------------------------

StartCheck LocalServices::check_start(const OwnService& own, const OwnCheck& one) const {
  const Service& service = own.service;
  return {
      .key = {service.id, one.id},
      .check = one.check,
      .service = {service.address.empty() ? ip_text(checked_at_) : service.address, service.port},
      .has_failed = one.health == Health::critical && one.note != OwnService::unchecked_note};
}

void LocalServices::stop_check(const CheckKey& key) {
  context_.add(StopCheck{key});
  ttls_.remove(key);
  unchecked_.erase(key);
}

/// A check without a target of its own goes to the member's address, which may change.
void LocalServices::after_input(std::span<const gossip::Slot>) {
  const Address& address = context_.node().config().advertise;
  if (std::exchange(checked_at_, address) == address) return;
  for (const auto& [id, own] : services_) {
    for (const OwnCheck& one : own.checks) {
      if (one.is_active()) context_.add(check_start(own, one));
    }
  }
}

/// Returns whether the deadline has moved far enough to be worth a write.
bool LocalServices::renew_ttl(OwnCheck& one) const {
  one.due = context_.now + one.ttl;
  const Duration lag_max = std::max<Duration>(one.ttl / 4, std::chrono::seconds(1));
  if (one.stored_due <= one.due && one.due - one.stored_due < lag_max) return false;
  one.stored_due = one.due;
  return true;
}

void LocalServices::report(OwnService& own, OwnCheck& one, Health health, const std::string& note) {
  one.is_reported = true;
  const bool has_moved = one.has_ttl() && renew_ttl(one);
  ttls_.set({own.service.id, one.id}, one.due);
  if (set_health(own, one, health, note)) owes_write_ = true;
  if (has_moved) store_.put(own);
}

/// A report that the service has had meanwhile is newer. A TTL runs on from the old report.
void LocalServices::restore_report(OwnService& own, const OwnCheck& old) {
  OwnCheck* const one = own.find(old.id);
  if (one == nullptr || one->is_active() || one->is_reported || one->ttl != old.ttl) return;
  if (own.checks.size() > 1 && !one->has_ttl()) return;  // no report could change it again
  one->is_reported = true;
  one->stored_due = one->due = old.due;
  const bool has_expired = old.due <= context_.now;
  ttls_.set({own.service.id, one->id}, has_expired ? never : old.due);
  set_health(own, *one, has_expired ? Health::critical : old.health,
             has_expired ? expiry_note(*one) : old.note);
  store_.put(own);
}

void LocalServices::on_check_result(const CheckResult& result) {
  unchecked_.erase(result.key);
  OwnService* const own = find(result.key.service);
  OwnCheck* const one = own == nullptr ? nullptr : own->find(result.key.check);
  if (one != nullptr && one->is_active()) set_health(*own, *one, result.health, result.note);
}

/// Returns whether that needs a write.
bool LocalServices::set_health(OwnService& own, OwnCheck& one, Health health,
                               const std::string& note) {
  const std::string fitting = fitting_note(note);
  // Checks and heartbeats come so often that their notes must be throttled.
  const bool is_routine = one.health == health && one.note != OwnService::unchecked_note &&
                          (one.is_active() || one.has_ttl());
  if (is_routine && (one.note == fitting || context_.now < one.quiet_until)) return false;
  one.quiet_until = context_.now + note_interval;
  one.health = health;
  one.note = fitting;
  publish(own);
  if (is_routine) return false;
  one.stored_due = one.due;
  return store_.put(own);
}

void LocalServices::on_deadline() {
  end_lapsed_holds();
  waiting_drains_.end_expired();
  while (ttls_.next() <= context_.now) {
    const bool was_stopped = context_.now - ttls_.next() > ttl_lateness_max;
    const CheckKey key = *ttls_.take_due(context_.now);
    OwnService& own = services_.at(key.service);
    OwnCheck& one = *own.find(key.check);
    if (was_stopped) {
      one.due = context_.now + one.ttl;
      ttls_.set(key, one.due);
    } else {
      set_health(own, one, Health::critical, expiry_note(one));
    }
  }
  while (const auto id = removals_.take_due(context_.now)) {
    context_.warn(removals_.cause(services_.at(*id)));
    remove(*id);
  }
  flush();
}

// --- Telling others and the disk -------------------------------------------------------------

void LocalServices::publish(const OwnService& own) {
  const Service& service = own.service;
  const OwnService& member = *find("");
  if (&own == &member) {
    const bool is_plain = own.checks.size() == 1 && !service.drained;
    if (!is_plain || all().contains(service.id)) announcer_.put(own.definition());
    for (const auto& [id, other] : services_) {
      if (&other != &member) publish(other);
    }
    return;
  }
  announcer_.put(own.shown(member));
  // A service that is drained and then stopped for maintenance is meant to come back.
  if (service.drained || member.service.drained) {
    removals_.stop(service.id);
  } else {
    removals_.update(own, context_.now);
  }
}

void LocalServices::flush() {
  // The tag promises facts, even if no service is left.
  if (all().empty() && context_.node().config().tags.contains(services_tag)) {
    announcer_.put(find("")->definition());
  }
  announcer_.flush();
  store_.flush();
}

void LocalServices::on_stored(const Persist& value, const WriteResult& result) {
  const auto* const stored = std::get_if<PersistServices>(&value);
  if (stored == nullptr || !result) return;
  store_.on_stored(stored->rows);
  if (store_.is_all_stored()) owes_write_ = false;
}

}  // namespace rollcall::member
