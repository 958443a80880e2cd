// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "member/services/local_services.hpp"

#include <ranges>

#include "base/phrases.hpp"
#include "base/text.hpp"
#include "schema/errors.hpp"

namespace rollcall::member {
namespace {

constexpr std::string_view unchecked_note = "not checked yet";
/// A deadline as late as this means that the process was stopped, and perhaps the service with it.
constexpr Duration ttl_lateness_max = std::chrono::milliseconds(500);

bool has_check(const Service& service) {
  return service.check.type != CheckType::none;
}

bool has_same_check(const Service& a, const Service& b) {
  return has_check(a) && a.check == b.check && a.address == b.address && a.port == b.port;
}

}  // namespace

LocalServices::LocalServices(Context& context, Services configured, const ServiceRows& stored)
    : Extension(context),
      services_(std::move(configured)) {
  for (const auto& [id, encoded] : stored) {
    auto service = decode_service(id, encoded);
    if (service && services_.try_emplace(id, std::move(*service)).second) {
      rows_.emplace(id, encoded);
      stored_ids_.insert(id);
    }
  }
}

void LocalServices::start() {
  for (auto& [id, service] : services_) {
    start_check(service);
    schedule_removal(service);
  }
  if (!services_.empty()) publish();
}

// --- Commands --------------------------------------------------------------------------------

bool LocalServices::on_command(CommandId id, const Command& command) {
  std::expected<void, Error> result;
  if (const auto* const added = std::get_if<RegisterService>(&command)) {
    result = add(added->service);
  } else if (const auto* const removed = std::get_if<DeregisterService>(&command)) {
    result = remove(removed->id);
  } else if (const auto* const reported = std::get_if<ReportService>(&command)) {
    result = report(*reported);
  } else {
    const auto* const checked = std::get_if<CheckResult>(&command);
    if (checked != nullptr) on_check_result(*checked);
    return checked != nullptr;
  }
  result ? context_.answer_when_stored<PersistServices>(id) : context_.refuse(id, result.error());
  return true;
}

std::expected<void, Error> LocalServices::add(Service service) {
  const auto before = services_.find(service.id);
  // What its check has found still counts.
  const bool keeps_check = before != services_.end() && has_same_check(before->second, service);
  if (keeps_check) {
    service.health = before->second.health;
    service.note = before->second.note;
  }
  Services all = services_;
  all.insert_or_assign(service.id, service);
  if (auto problem = problem_with(all)) return std::unexpected(std::move(*problem));
  services_ = std::move(all);
  persist(service.id, encode_service(service, Reader::own_disk));
  Service& added = services_.at(service.id);
  if (!keeps_check) start_check(added);
  cancel_removal(added.id);
  schedule_removal(added);
  publish();
  return {};
}

std::expected<void, Error> LocalServices::remove(const std::string& id) {
  if (services_.erase(id) == 0) {
    // The command is repeated because its write has failed.
    if (stored_ids_.contains(id)) return {};
    return std::unexpected(unknown_service(id));
  }
  context_.add(StopCheck{id});
  ttls_.remove(id);
  cancel_removal(id);
  note_published_.erase(id);
  persist(id, "");
  publish();
  return {};
}

std::expected<void, Error> LocalServices::report(const ReportService& report) {
  const auto found = services_.find(report.id);
  if (found == services_.end()) return std::unexpected(unknown_service(report.id));
  Service& service = found->second;
  if (has_check(service)) {
    return std::unexpected(
        Error{ErrorCode::not_allowed,
              "a check reports the health of '" + report.id + "', so clients cannot", "id"});
  }
  restart_ttl(service);
  // Only heartbeats come so often that their notes must be throttled.
  if (service.ttl == Duration::zero()) note_published_.erase(report.id);
  set_health(service, report.health, report.note);
  return {};
}

void LocalServices::on_check_result(const CheckResult& result) {
  const auto found = services_.find(result.id);
  if (found != services_.end() && has_check(found->second)) {
    set_health(found->second, result.health, result.note);
  }
}

Error LocalServices::unknown_service(const std::string& id) const {
  const std::string ids = joined(std::views::keys(services_));
  return invalid_option("id", "this member offers no service with the id '" + id + "'; " +
                                  (ids.empty() ? "there is none" : "allowed: " + ids));
}

// --- Health ----------------------------------------------------------------------------------

/// A service with a check is critical until it answers.
void LocalServices::start_check(Service& service) {
  restart_ttl(service);
  if (!has_check(service)) return context_.add(StopCheck{service.id});
  service.health = Health::critical;
  service.note = unchecked_note;
  context_.add(StartCheck{service});
}

void LocalServices::restart_ttl(const Service& service) {
  ttls_.set(service.id, service.ttl > Duration::zero() ? context_.now + service.ttl : never);
}

void LocalServices::set_health(Service& service, Health health, const std::string& note) {
  const std::string fitting = fitting_note(note);
  if (service.health == health && service.note != unchecked_note) {
    const auto last = note_published_.find(service.id);
    const bool is_early =
        last != note_published_.end() && context_.now - last->second < note_interval;
    if (service.note == fitting || is_early) return;
  }
  note_published_.insert_or_assign(service.id, context_.now);
  const bool has_changed = std::exchange(service.health, health) != health;
  service.note = fitting;
  // A report counts until the next one, also after a restart; a check just runs again.
  if (has_changed && !has_check(service) && rows_.contains(service.id)) {
    persist(service.id, encode_service(service, Reader::own_disk));
  }
  schedule_removal(service);
  publish();
}

void LocalServices::schedule_removal(const Service& service) {
  if (service.health != Health::critical || service.remove_after == Duration::zero()) {
    cancel_removal(service.id);
  } else if (expiring_.insert(service.id).second) {
    removals_.set(service.id, context_.now + service.remove_after);
  }
}

void LocalServices::cancel_removal(const std::string& id) {
  expiring_.erase(id);
  removals_.remove(id);
}

void LocalServices::on_deadline() {
  while (ttls_.next() <= context_.now) {
    const bool was_stopped = context_.now - ttls_.next() > ttl_lateness_max;
    Service& service = services_.at(*ttls_.take_due(context_.now));
    if (was_stopped) {
      restart_ttl(service);
    } else {
      set_health(service, Health::critical, "no report from it for " + duration_text(service.ttl));
    }
  }
  while (const auto id = removals_.take_due(context_.now)) {
    const Service service = services_.at(*id);
    static_cast<void>(remove(*id));
    context_.warn("the service '" + *id + "' was critical for " +
                  duration_text(service.remove_after) + ", so this member no longer offers it (" +
                  service.note + ")");
  }
}

/// An empty row removes the service. Registering the same service again costs no write.
void LocalServices::persist(const std::string& id, const std::string& encoded) {
  const auto row = rows_.find(id);
  if (encoded == (row == rows_.end() ? "" : row->second)) return;
  if (encoded.empty()) {
    rows_.erase(row);
  } else {
    rows_.insert_or_assign(id, encoded);
  }
  context_.persister.put(PersistServices{rows_});
}

void LocalServices::on_stored(const Persist& value, const WriteResult& result) {
  const auto* const stored = std::get_if<PersistServices>(&value);
  if (stored == nullptr || !result) return;
  const auto ids = std::views::keys(stored->rows);
  stored_ids_ = {ids.begin(), ids.end()};
}

void LocalServices::publish() {
  has_changed_ = true;
  context_.set_facts(core::Topic::services, to_facts(services_));
}

}  // namespace rollcall::member
