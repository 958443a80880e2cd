// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/consul/changes.hpp"

#include <algorithm>
#include <expected>
#include <span>

#include "base/address.hpp"
#include "base/text.hpp"
#include "daemon/agent/api/services/command_checks.hpp"
#include "daemon/agent/consul/read.hpp"
#include "daemon/agent/consul/registration.hpp"

namespace rollcall::agent::consul {
namespace {

using agent::AuditKind;

void refuse_change(const Change& change, std::string why, unsigned status = 400) {
  change.responder.respond(text_response(status, std::move(why)));
}

/// `unknown` is the answer if there is no such service, check or member.
auto confirm(const http::Responder& responder, std::optional<http::Response> unknown = {}) {
  return [responder, unknown = std::move(unknown)](const auto& done) {
    if (done) return responder.respond(text_response(200, ""));
    const Error& error = done.error();
    const bool is_clients =
        error.code == ErrorCode::invalid_option || error.code == ErrorCode::not_allowed;
    if (unknown && is_clients) return responder.respond(*unknown);
    responder.respond(text_response(
        is_clients ? 400 : 500, (error.field.empty() ? "" : error.field + ": ") + error.message));
  };
}

/// Some clients look for these words, and then register again.
http::Response unknown_check(const std::string& id) {
  return text_response(404,
                       "Unknown check ID \"" + shown(id) + "\": it does not have associated TTL");
}

/// An empty id means the whole member.
bool is_service_denied(const Change& change, std::string_view id) {
  return change.is_denied(
      agent::objection_to_id(change.token->scope, change.agent.members().self(), id));
}

bool is_callers(const Change& change, const Service& service) {
  return change.token->scope.may_change(agent::NameKind::service, service.name);
}

/// The service and the check that an id of Consul's means.
DeregisterCheck place_of_check(const Change& change) {
  const MemberList members = change.agent.members();
  const auto has_it = [&](const auto& owner) {
    return std::ranges::count(owner.checks, change.name, &NamedCheck::id) > 0;
  };
  for (const Service& service : members.self().services) {
    if (change.token->scope.is_limited() && is_callers(change, service) && has_it(service)) {
      return {service.id, change.name};
    }
  }
  if (has_it(members.self())) return {"", change.name};
  for (const Service& service : members.self().services) {
    if (has_it(service)) return {service.id, change.name};
  }
  const std::string usual = usual_check_id("");
  return {change.name.substr(change.name.starts_with(usual) ? usual.size() : 0), ""};
}

/// A CheckID is unique in an agent, and the later registration takes it. Returns the ids of the
/// services that lose a check if `taker` gets these. The empty id is the whole member. A limited
/// token takes checks only from its own services.
std::expected<std::vector<std::string>, std::string> former_owners(
    const Change& change, const Member& self, const std::string& taker,
    std::span<const NamedCheck> checks) {
  const auto is_taken = [&](const std::string& id) {
    return std::ranges::count(checks, id, &NamedCheck::id) > 0;
  };
  const auto loses_command = [&](const NamedCheck& one) {
    return one.check.type == CheckType::command && is_taken(one.id);
  };
  std::vector<std::string> owners;
  if (!taker.empty() && !change.token->scope.is_limited() &&
      std::ranges::any_of(self.checks, is_taken, &NamedCheck::id)) {
    owners.emplace_back();
  }
  for (const Service& service : self.services) {
    if (!is_callers(change, service)) continue;
    const bool loses_unnamed =
        discovery::has_check(service) && is_taken(usual_check_id(service.id));
    if ((loses_unnamed && service.check.type == CheckType::command) ||
        std::ranges::any_of(service.checks, loses_command)) {
      return std::unexpected(agent::command_check_error(service.id).message);
    }
    if (service.id == taker) continue;
    if (loses_unnamed) {
      return std::unexpected("CheckID: '" + shown(usual_check_id(service.id)) +
                             "' belongs to another service; choose another");
    }
    if (std::ranges::any_of(service.checks, is_taken, &NamedCheck::id)) {
      owners.push_back(service.id);
    }
  }
  return owners;
}

/// A client may register every few seconds, so what its checks have found still counts.
void register_service(const Change& change) {
  auto service = service_in(change.body);
  if (!service) return refuse_change(change, service.error());
  const MemberList members = change.agent.members();
  if (change.is_denied(agent::objection_to_registration(change.token->scope, members, *service))) {
    return;
  }
  if (const auto problem = agent::problem_with_replacing(members.self(), service->id)) {
    return refuse_change(change, problem->message);
  }
  auto owners = former_owners(change, members.self(), service->id, service->checks);
  if (!owners) return refuse_change(change, owners.error());
  const http::Responder responder =
      change.audit == nullptr
          ? change.responder
          : change.audit->record_registration(*change.token, change.request, change.responder,
                                              members.self(), *service);
  const auto replaces = change.request.parameter("replace-existing-checks");
  change.agent.change_services(
      RegisterService{.service = std::move(*service),
                      .keeps_health = true,
                      .keeps_checks = !replaces || parse_go_bool(*replaces) == false,
                      .takes_checks_from = std::move(*owners)},
      confirm(responder));
}

/// One that is not there is gone already, unless the client asks the wrong agent.
void deregister_service(const Change& change) {
  if (is_service_denied(change, change.name)) return;
  http::Response unknown = text_response(200, "");
  const MemberList members = change.agent.members();
  for (const Member& member : members) {
    if (&member == &members.self() || find_service(member, change.name) == nullptr) continue;
    unknown = text_response(404, "Unknown service ID \"" + shown(change.name) +
                                     "\" at this agent; the member " + member.name + " has one");
    break;
  }
  change.agent.deregister_service(change.name,
                                  confirm(change.audited(AuditKind::important), unknown));
}

void register_check(const Change& change) {
  auto made = check_in(change.body);
  if (!made) return refuse_change(change, made.error());
  if (is_service_denied(change, made->service)) return;
  const MemberList members = change.agent.members();
  const Member& self = members.self();
  if (change.is_denied(agent::objection_to_check_id(change.token->scope, self, made->check.id))) {
    return;
  }
  auto owners = former_owners(change, self, made->service, {&made->check, 1});
  if (!owners) return refuse_change(change, owners.error());
  made->takes_checks_from = std::move(*owners);
  const auto answer = confirm(
      change.audited(AuditKind::routine, {{"id", made->service}, {"check", made->check.id}}));
  change.agent.change_services(*made, [answer, token = change.token](auto done) {
    if (!done) done.error() = agent::without_other_ids(done.error(), token->scope);
    answer(done);
  });
}

/// One that is not there is gone already.
void deregister_check(const Change& change) {
  ServiceChange wanted = place_of_check(change);
  if (change.name == node_drain_id) wanted = Resume{};
  if (change.name.starts_with(service_drain_prefix)) {
    wanted = Resume{change.name.substr(service_drain_prefix.size())};
  }
  const auto* const resume = std::get_if<Resume>(&wanted);
  const std::string& id =
      resume != nullptr ? resume->service : std::get<DeregisterCheck>(wanted).service;
  if (is_service_denied(change, id)) return;
  change.agent.change_services(
      wanted, confirm(change.audited(AuditKind::important), text_response(200, "")));
}

void report(const Change& change, Health health, std::string_view note) {
  const auto [service, check] = place_of_check(change);
  // A limited client too must learn that its check is gone, so that it registers again.
  if (change.token->scope.is_limited() && check.empty() &&
      find_service(change.agent.members().self(), service) == nullptr) {
    return change.responder.respond(unknown_check(change.name));
  }
  if (is_service_denied(change, service)) return;
  change.agent.change_services(ReportCheck{service, check, health, std::string(note)},
                               confirm(change.responder, unknown_check(change.name)));
}

template <Health health>
void report_as(const Change& change) {
  report(change, health, change.request.parameter("note").value_or(""));
}

void update_check(const Change& change) {
  const auto made = report_in(change.body);
  made ? report(change, made->health, made->note) : refuse_change(change, made.error());
}

/// Without a name, of the whole member.
void set_maintenance(const Change& change) {
  if (is_service_denied(change, change.name)) return;
  const auto is_on = parse_go_bool(change.request.parameter("enable").value_or(""));
  if (!is_on) {
    return refuse_change(change, "Missing or invalid value for enable; allowed: true or false");
  }
  const std::string reason(change.request.parameter("reason").value_or(""));
  change.agent.change_services(
      *is_on ? ServiceChange(Drain{change.name, reason}) : Resume{change.name},
      confirm(change.audited(AuditKind::important, {{"enable", *is_on}, {"reason", reason}}),
              text_response(404, "No service registered with ID \"" + shown(change.name) + "\"")));
}

/// As in Consul, a host without a port has this agent's.
void join_member(const Change& change) {
  const auto own = parse_address(change.agent.members().self().address);
  const auto seed = own ? parse_host_port(change.name, own->port) : std::nullopt;
  change.agent.join({seed ? to_text(*seed) : change.name},
                    confirm(change.audited(AuditKind::important)));
}

void force_member_out(const Change& change) {
  change.agent.force_leave(change.name, confirm(change.audited(AuditKind::important)));
}

void change_catalog(const Change& change) {
  refuse_change(change,
                "in rollcall every service belongs to an agent; register it with its Address at "
                "/v1/agent/service/register",
                501);
}

}  // namespace

http::Responder Change::audited(agent::AuditKind kind, agent::LogFields details) const {
  return audit == nullptr ? responder
                          : audit->record(kind, *token, request, responder, std::move(details));
}

bool Change::is_denied(const std::optional<http::Problem>& objection) const {
  if (!objection) return false;
  if (audit != nullptr) audit->record_denial(*token, request, objection->message);
  responder.respond(permission_denied(objection->message));
  return true;
}

const std::vector<ChangePath>& change_paths() {
  const auto by_put = [](std::string_view path, void (*change)(const Change&), http::Right right) {
    return ChangePath{.path = path, .change = change, .takes_get = false, .right = right};
  };
  const auto for_teams = [](ChangePath path) {
    path.checks_prefixes = true;
    return path;
  };
  static const std::vector<ChangePath> paths = {
      for_teams({"/v1/agent/service/register", register_service, /*has_body=*/true}),
      for_teams({"/v1/agent/service/deregister/", deregister_service}),
      for_teams({"/v1/agent/check/register", register_check, /*has_body=*/true}),
      for_teams({"/v1/agent/check/deregister/", deregister_check}),
      for_teams({"/v1/agent/check/pass/", report_as<Health::passing>}),
      for_teams({"/v1/agent/check/warn/", report_as<Health::warning>}),
      for_teams({"/v1/agent/check/fail/", report_as<Health::critical>}),
      for_teams({"/v1/agent/check/update/", update_check, /*has_body=*/true}),
      for_teams(by_put("/v1/agent/service/maintenance/", set_maintenance, http::Right::write)),
      by_put("/v1/agent/maintenance", set_maintenance, http::Right::write),
      by_put("/v1/agent/join/", join_member, http::Right::operate),
      by_put("/v1/agent/force-leave/", force_member_out, http::Right::operate),
      by_put("/v1/catalog/register", change_catalog, http::Right::write),
      by_put("/v1/catalog/deregister", change_catalog, http::Right::write)};
  return paths;
}

}  // namespace rollcall::agent::consul
