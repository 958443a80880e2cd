// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <nlohmann/json.hpp>

#include "agent/api/api.hpp"
#include "agent/api/api_json.hpp"
#include "agent/api/group_request.hpp"
#include "agent/api/service_lookup.hpp"
#include "agent/api/service_watch.hpp"
#include "base/text.hpp"

/// Services: what members offer, and where it is.
namespace rollcall::agent {
namespace {

using http::PathValues;
using http::Problem;
using http::Request;
using http::Responder;

// --- Looking up ------------------------------------------------------------------------------

http::Response list_answer(const discovery::Catalog& catalog, const Request& request) {
  const auto format = request.parameter("format");
  if (!format) return json_answer(list_services(catalog));
  if (*format == "prometheus") return json_answer(prometheus_targets(catalog));
  return http::error_response(
      invalid_value("found '" + shown(*format) + "'; allowed: prometheus", "format"));
}

void watch_service(const std::shared_ptr<ServiceDirectory>& directory, const MemberList& members,
                   const Request& request, const std::string& name, const Responder& responder) {
  auto filter = filter_of(request, members);
  if (!filter) return responder.respond(http::error_response(filter.error()));
  const auto since = number_after(request);
  if (!since) return responder.respond(http::error_response(since.error()));
  responder.stream(directory->watch(name, std::move(*filter), *since));
}

// --- Registering -----------------------------------------------------------------------------

/// How it is now, where there is one that says it itself: to change its port says nothing of that.
void keep_health(const AgentPort& agent, Service& service) {
  const MemberList members = agent.members();
  const auto& offered = members.self().services;
  const auto present = std::ranges::find(offered, service.id, &Service::id);
  const bool is_own_word = present != offered.end() && present->check.type == CheckType::none &&
                           present->ttl == std::chrono::nanoseconds(0);
  if (!is_own_word) return;
  if (service.note.empty()) service.note = present->note;
  service.health = present->health;
}

/// The name is the id, where none is given.
std::expected<Service, Problem> read_service(const AgentPort& agent, const Request& request,
                                             const std::string& id) {
  Service usual{.id = id, .name = id};
  if (request.body.empty()) return usual;
  const auto json = json_in(request.body, R"({"name":"web","port":80}, and optional fields)");
  if (!json) return std::unexpected(json.error());
  auto service = read_body(*json, std::move(usual));
  if (!service) return service;
  if (auto good = no_command(service->check); !good) return std::unexpected(good.error());
  if (service->id != id) {
    return std::unexpected(
        invalid_value("it differs from the id in the path, '" + shown(id) + "'", "id"));
  }
  const bool is_silent = !json->contains("health") && service->check.type == CheckType::none &&
                         service->ttl == std::chrono::nanoseconds(0);
  if (is_silent) keep_health(agent, *service);
  return service;
}

void register_service(const ApiContext& context, const Request& request, const std::string& id,
                      const Responder& responder) {
  const auto service = read_service(context.agent, request, id);
  if (!service) return responder.respond(http::error_response(service.error()));
  context.agent.register_service(*service, answer_with(responder, api::Registered{id}));
}

void report_service(const ApiContext& context, const Request& request, const std::string& id,
                    const Responder& responder) {
  const auto json = json_in(request.body, R"({"health":"passing"}, and optionally "note")");
  if (!json) return responder.respond(http::error_response(json.error()));
  const auto report = read_body<api::Report>(*json);
  if (!report) return responder.respond(http::error_response(report.error()));
  context.agent.report_service(id, report->health, report->note,
                               answer_with(responder, api::Reported{id, report->health}));
}

void add_own_service_routes(http::Router& router, const ApiContext& context) {
  router.add(
      {.method = "PUT",
       .pattern = "/v1/self/services/{id}",
       .handler =
           [context](const Request& request, const PathValues& values, const Responder& responder) {
             register_service(context, request, values.front(), responder);
           },
       .right = http::Right::write});
  router.add(
      {.method = "PUT",
       .pattern = "/v1/self/services/{id}/health",
       .handler =
           [context](const Request& request, const PathValues& values, const Responder& responder) {
             report_service(context, request, values.front(), responder);
           },
       .right = http::Right::write});
  router.add({.method = "DELETE",
              .pattern = "/v1/self/services/{id}",
              .handler =
                  [context](const Request&, const PathValues& values, const Responder& responder) {
                    context.agent.deregister_service(values.front(),
                                                     answer_with(responder, api::Removed()));
                  },
              .right = http::Right::write});
}

}  // namespace

void add_service_routes(http::Router& router, const ApiContext& context) {
  const auto directory = std::make_shared<ServiceDirectory>(context.agent, context.knows_services);
  router.add(
      {.method = "GET",
       .pattern = "/v1/services",
       .handler =
           [directory](const Request& request, const PathValues&, const Responder& responder) {
             directory->answer(responder, [request](const discovery::Catalog& catalog) {
               return list_answer(catalog, request);
             });
           },
       .parameters = {"format"}});
  router.add(
      {.method = "GET",
       .pattern = "/v1/services/{name}",
       .handler =
           [directory, &agent = context.agent](const Request& request, const PathValues& values,
                                               const Responder& responder) {
             const auto filter = filter_of(request, agent.members());
             if (!filter) return responder.respond(http::error_response(filter.error()));
             directory->answer(responder, [name = values.front(),
                                           filter = *filter](const discovery::Catalog& catalog) {
               return json_answer(look_up(catalog, name, filter));
             });
           },
       .parameters = {"tag", "passing", "critical", "near"},
       .repeatable = {"tag"}});
  router.add(
      {.method = "GET",
       .pattern = "/v1/services/{name}/watch",
       .handler =
           [directory, &agent = context.agent](const Request& request, const PathValues& values,
                                               const Responder& responder) {
             watch_service(directory, agent.members(), request, values.front(), responder);
           },
       .parameters = {"tag", "passing", "critical", "near", "since"},
       .repeatable = {"tag"}});
  add_own_service_routes(router, context);
}

}  // namespace rollcall::agent
