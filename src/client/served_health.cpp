// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/served_health.hpp"

#include <utility>

#include "base/schema/service_fields.hpp"

namespace rollcall::client {

ServedHealth::ServedHealth(api::ServedService wanted) : wanted_(std::move(wanted)) {
  const Service service = with_port_check(wanted_.service, wanted_.port_check());
  const std::string id = serving_id(service);
  const std::string prefix = id + ":";
  for (std::size_t i = 0; i < service.checks.size(); ++i) {
    const NamedCheck& one = service.checks[i];
    if (one.ttl == Duration::zero()) continue;
    checks_[prefix + (one.id.empty() ? default_check_id(id, i) : one.id)] = i;
  }
  if (checks_.size() == 1) checks_.emplace(id, checks_.begin()->second);
  if (service.checks.empty() && service.check.type == CheckType::none) checks_[id] = unnamed;
}

void ServedHealth::record(Report report) {
  const std::size_t check = checks_.at(report.id);
  report.serial = ++last_serial_;
  reports_.insert_or_assign(check, std::move(report));
}

void ServedHealth::on_delivered(std::uint64_t serial) {
  for (auto& [check, report] : reports_) {
    if (report.serial == serial) report.is_delivered = true;
  }
}

bool ServedHealth::has_expired(std::size_t check, Instant now) const {
  return check != unnamed && now - reports_.at(check).at >= wanted_.service.checks.at(check).ttl;
}

std::optional<ServedHealth::Report> ServedHealth::next_undelivered(Instant now) const {
  for (const auto& [check, report] : reports_) {
    if (!report.is_delivered && !has_expired(check, now)) return report;
  }
  return std::nullopt;
}

api::ServedService ServedHealth::definition(Instant now) const {
  api::ServedService served = wanted_;
  for (const auto& [check, report] : reports_) {
    if (check == unnamed) {
      served.service.health = report.body.health;
      served.service.note = fitting_note(report.body.note);
      served.reported = true;
    } else {
      served.service.checks.at(check).health =
          has_expired(check, now) ? Health::critical : report.body.health;
    }
  }
  return served;
}

}  // namespace rollcall::client
