// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/phrases.hpp"
#include "base/text.hpp"
#include "daemon/agent/api/groups/stale_answers.hpp"
#include "daemon/agent/api/routing/routes.hpp"
#include "daemon/agent/api/services/command_checks.hpp"
#include "daemon/agent/api/services/service_lookup.hpp"
#include "daemon/agent/api/services/service_watch.hpp"
#include "daemon/agent/auth/service_access.hpp"

/// Services: what members offer, and where it is.
namespace rollcall::agent {
namespace {

// --- Looking up ------------------------------------------------------------------------------

using Directory = std::shared_ptr<ServiceDirectory>;

/// `list` has `count` items.
template <class List>
ServiceDirectory::Answered list_answer(const ServiceDirectory& directory, const List& list,
                                       std::size_t count) {
  if (auto doubt = count == 0 ? directory.doubt_about_none() : std::nullopt) {
    return std::unexpected(*std::move(doubt));
  }
  return json_answer(list);
}

void get_services(const Directory& directory, Call& call) {
  directory->answer(call.responder,
                    [directory, formats = call.all("format"), token = call.token](
                        const discovery::Catalog& catalog) -> ServiceDirectory::Answered {
                      if (formats.empty()) {
                        const auto list = list_services(catalog, token->scope);
                        return list_answer(*directory, list, list.count);
                      }
                      if (formats.front() == "prometheus") {
                        const auto targets = prometheus_targets(catalog, token->scope);
                        return list_answer(*directory, targets, targets.size());
                      }
                      return http::error_response(invalid_value(
                          "found '" + shown(formats.front()) + "'; allowed: prometheus", "format"));
                    });
}

ServiceFilter service_filter_in(Call& call) {
  ServiceFilter filter{.wants_passing = call.flag("passing"),
                       .wants_critical = call.flag("critical"),
                       .tags = call.all("tag")};
  if (const auto near = call.request.parameter("near")) {
    const MemberList members = call.context.agent.members();
    filter.near = *near == "self" ? members.self().name : *near;
    if (members.find(filter.near) == nullptr) {
      call.refuse_value("near", *near, "self, or the name of a member");
    }
  }
  return filter;
}

void get_service(const Directory& directory, const std::shared_ptr<StaleStreams>& stale,
                 Call& call) {
  const ServiceFilter filter = service_filter_in(call);
  if (call.is_refused) return;
  directory->answer(call.responder, [directory, name = call.path.front(), filter,
                                     stale](const discovery::Catalog& catalog) {
    const api::Instances found = look_up(catalog, name, filter);
    auto answer = list_answer(*directory, found, found.count);
    // An empty list is beyond doubt by now, but clients would refuse it with that mark.
    if (answer && found.count > 0) answer = marked_if_stale(*std::move(answer), *stale);
    return answer;
  });
}

void watch_service(const Directory& directory, Call& call) {
  ServiceFilter filter = service_filter_in(call);
  const auto since = call.since();
  if (call.is_refused) return;
  call.responder.stream(directory->watch(call.path.front(), std::move(filter), since));
}

// --- Registering -----------------------------------------------------------------------------

/// The name is the id, where none is given.
RegisterService read_service(Call& call, const std::string& id) {
  Service usual{.id = id, .name = id};
  if (call.request.body.empty()) return {usual};
  const auto body = call.json(R"(expected {"name":"web","port":80}, and optional fields)");
  const Service service = call.read(body, std::move(usual));
  call.expect_no_command(service.check);
  for (const NamedCheck& one : service.checks) call.expect_no_command(one.check);
  if (service.id != id) {
    call.refuse(invalid_value("it differs from the id in the path, '" + shown(id) + "'", "id"));
  }
  // To change the port of one that reports its own health says nothing of that.
  return {.service = service,
          .keeps_health = !body.find("health") && !discovery::has_check(service)};
}

void put_service(Call& call) {
  const RegisterService change = read_service(call, call.path.front());
  const MemberList members = call.context.agent.members();
  call.deny_if(objection_to_registration(call.token->scope, members, change.service));
  if (call.is_refused) return;
  if (const auto problem = problem_with_replacing(members.self(), change.service.id)) {
    return call.refuse_with(failure_response(*problem));
  }
  if (Audit* const audit = call.context.audit) {
    call.responder = audit->record_registration(*call.token, call.request, call.responder,
                                                members.self(), change.service);
  }
  call.context.agent.change_services(change, call.confirm(api::Registered{change.service.id}));
}

void put_health(Call& call) {
  const std::string& id = call.path.front();
  const auto report =
      call.read<api::Report>(call.json(R"(expected {"health":"passing"}, and optionally "note")"));
  if (call.is_refused) return;
  call.context.agent.report_service(id, report.health, report.note,
                                    call.confirm(api::Reported{id, report.health}));
}

/// Without an id in the path, it is about the whole member.
void put_drain(Call& call) {
  const auto body =
      call.request.body.empty()
          ? api::DrainRequest()
          : call.read<api::DrainRequest>(call.json(R"(expected {"reason":"deploy"})"));
  if (call.is_refused) return;
  call.context.agent.change_services(Drain{call.path.empty() ? "" : call.path.front(), body.reason},
                                     call.confirm(api::Drained{true}));
}

/// What stays out of lookups when the drain of this service, or without an id the member's, ends.
std::string other_drains(const Member& self, const std::string& id) {
  if (!id.empty()) return self.drained ? "the whole member is still drained" : "";
  std::vector<std::string> ids;
  for (const Service& service : self.services) {
    if (service.drained) ids.push_back(service.id);
  }
  return ids.empty() ? "" : "these services are still drained: " + first_few(ids);
}

void delete_drain(Call& call) {
  AgentPort& agent = call.context.agent;
  const std::string id = call.path.empty() ? "" : call.path.front();
  agent.change_services(
      Resume{id}, call.confirm(api::Drained{false, other_drains(agent.members().self(), id)}));
}

void get_drains(Call& call) {
  call.context.agent.drains(call.then([token = call.token](std::vector<DrainInForce> drains) {
    // The drain of the whole member has no name, and concerns every team.
    std::erase_if(drains, [&token](const DrainInForce& one) {
      return !one.id.empty() && !token->scope.may_read(NameKind::service, one.name);
    });
    return json_answer(api::DrainList{std::move(drains)});
  }));
}

void delete_service(Call& call) {
  call.context.agent.deregister_service(call.path.front(), call.confirm(api::Removed()));
}

}  // namespace

void add_service_routes(Routes& routes) {
  const ApiContext& context = routes.context();
  const auto directory = std::make_shared<ServiceDirectory>(context.agent, context.knows_services);
  routes.add(api::list_services, {Right::read, About::by_handler, Work::other, Audited::no},
             std::bind_front(get_services, directory), {.parameters = {"format"}});
  routes.add(api::look_up_service, {Right::read, About::service, Work::other, Audited::no},
             std::bind_front(get_service, directory, routes.stale_streams()),
             {.parameters = {"tag", "passing", "critical", "near"}, .repeatable = {"tag"}});
  routes.add(
      api::watch_service, {Right::read, About::service, Work::other, Audited::no},
      std::bind_front(watch_service, directory),
      {.parameters = {"tag", "passing", "critical", "near", "since"}, .repeatable = {"tag"}});
  routes.add(api::list_drains, {Right::read, About::by_handler, Work::other, Audited::no},
             get_drains);
  routes.add(api::register_service, {Right::write, About::service_id, Work::other, Audited::no},
             put_service);
  routes.add(api::report_service,
             {Right::write, About::service_id, Work::health_report, Audited::no}, put_health);
  routes.add(api::drain_service, {Right::write, About::service_id, Work::other, Audited::whole},
             put_drain);
  routes.add(api::resume_service,
             {Right::write, About::service_id, Work::other, Audited::path_only}, delete_drain);
  routes.add(api::drain_member, {Right::write, About::whole_agent, Work::other, Audited::whole},
             put_drain);
  routes.add(api::resume_member,
             {Right::write, About::whole_agent, Work::other, Audited::path_only}, delete_drain);
  routes.add(api::deregister_service,
             {Right::write, About::service_id, Work::other, Audited::path_only}, delete_service);
}

}  // namespace rollcall::agent
