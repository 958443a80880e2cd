// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "agent/api/api.hpp"
#include "agent/telemetry/metrics.hpp"
#include "agent/telemetry/metrics_text.hpp"

/// What Prometheus reads.
namespace rollcall::agent {
namespace {

constexpr std::chrono::seconds groups_time_max{1};

void respond(const http::Responder& responder, const MetricsSample& sample) {
  http::Response response = http::json_response(200, metrics_page(sample));
  response.content_type = MetricsText::content_type;
  responder.respond(std::move(response));
}

}  // namespace

void add_metrics_route(http::Router& router, const ApiContext& context) {
  if (context.metrics == nullptr) return;
  router.add(
      {.method = "GET",
       .pattern = "/metrics",
       .handler =
           [context](const http::Request&, const http::PathValues&,
                     const http::Responder& responder) {
             const auto sample = std::make_shared<MetricsSample>(MetricsSample{
                 .status = context.agent.status(),
                 .members = context.agent.members(),
                 .numbers = context.metrics->numbers(),
                 .is_ready = reason_not_ready(context.agent, *context.config()).empty()});
             Groups* const groups = context.agent.groups();
             if (groups == nullptr) return respond(responder, *sample);
             sample->agreement = groups->status();
             groups->list(Consistency::local, groups_time_max,
                          [sample, responder](std::expected<std::vector<View>, Error> views) {
                            if (views) sample->groups = std::move(*views);
                            respond(responder, *sample);
                          });
           },
       .right = context.config()->settings.open_metrics ? http::Right::open : http::Right::read});
}

}  // namespace rollcall::agent
