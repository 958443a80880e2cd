// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <format>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/schema/probe_pace.hpp"
#include "base/text.hpp"
#include "client/api/types/legacy.hpp"
#include "daemon/agent/api/cluster/settings_routes.hpp"
#include "daemon/agent/api/routing/api_json.hpp"
#include "daemon/agent/api/routing/routes.hpp"
#include "daemon/agent/config/config_file.hpp"

/// Settings as older systems ask for them: /switch, /set, /get and /display_protocol.
namespace rollcall::agent {
namespace {

using Json = nlohmann::ordered_json;

// --- /switch ------------------------------------------------------------------------------------

/// "a duration like '3000ms', from 100ms to 1h".
std::string time_example() {
  return "a positive duration like '3000ms', from " +
         schema::range_text(*schema::find_key("suspicion-time"));
}

std::string text_in(const Json& body, const char* field) {
  const auto found = body.find(field);
  if (found == body.end() || found->is_null()) return {};
  return found->is_string() ? found->get<std::string>() : shown_json(*found);
}

/// The time of a suspicion that is to be on.
Duration required_time(Call& call, const std::string& text) {
  schema::Settings settings;
  if (text.empty()) {
    call.refuse(invalid_value(
        "suspicion_time is required when enabling suspicion: " + time_example(), "suspicion_time"));
  } else if (!parse_duration(text) ||
             !schema::assign(settings, *schema::find_key("suspicion-time"), text)) {
    call.refuse(
        invalid_value("invalid suspicion_time '" + shown(text) + "', must be " + time_example(),
                      "suspicion_time"));
  }
  return settings.suspicion_time;
}

/// {"protocol","suspicion","suspicion_time"}, all of them.
SettingsChange read_switch_body(Call& call) {
  const Json body = call.object_tree("protocol, suspicion and suspicion_time");
  const auto is_first = [&](const char* field, std::string_view first, std::string_view second) {
    const std::string word = text_in(body, field);
    if (word != first && word != second) {
      call.refuse(invalid_value(
          std::format("found '{}'; {} must be one of: {}, {}", shown(word), field, first, second),
          field));
    }
    return word == first;
  };
  SettingsChange change;
  change.detector =
      is_first("protocol", "gossip", "pingack") ? Detector::gossip : Detector::pingack;
  change.suspicion = is_first("suspicion", "enabled", "disabled");
  const std::string time = text_in(body, "suspicion_time");
  if (!*change.suspicion && (time.empty() || parse_duration(time))) return change;
  change.suspicion_time = required_time(call, time);
  return change;
}

/// ?mechanism=gossip|ping&suspicion=suspect|nosuspect
SettingsChange read_switch_query(Call& call) {
  const auto is_first = [&call](const char* name, std::string_view first, std::string_view second) {
    const std::string_view word = call.request.parameter(name).value_or("");
    if (word != first && word != second) {
      call.refuse(invalid_value(std::format("{} must be '{}' or '{}'", name, first, second), name));
    }
    return word == first;
  };
  SettingsChange change;
  change.detector = is_first("mechanism", "gossip", "ping") ? Detector::gossip : Detector::pingack;
  change.suspicion = is_first("suspicion", "suspect", "nosuspect");
  return change;
}

api::LegacyProtocol legacy_protocol(const ClusterSettings& settings) {
  return {.protocol = settings.detector, .suspicion = suspicion_of(settings)};
}

std::string switch_json(const SettingsInForce& now) {
  return api::to_json(api::LegacySwitch{
      .protocol = legacy_protocol(now.settings),
      .suspicion_time = now.settings.suspicion ? suspicion_time_text(now.settings) : "0s",
      .new_version = now.version.number,
      .effective = settings_json(now.settings)});
}

void switch_and_answer(Call& call) {
  const bool is_query = call.request.body.empty() && call.request.parameter("mechanism");
  const SettingsChange change = is_query ? read_switch_query(call) : read_switch_body(call);
  change_and_answer(call, {.change = change, .names = FieldNames::older}, switch_json);
}

// --- /set ---------------------------------------------------------------------------------------

/// The configuration file read anew; what is wrong with it otherwise.
std::expected<Config, http::Response> reread(const std::string& file) {
  auto config = load_config_file(file);
  if (config) return std::move(*config);
  const ConfigProblem& first = config.error().front();
  if (first.key.empty() && first.where.line == 0) {
    return std::unexpected(
        http::error_response({.status = 500,
                              .code = "config-unreadable",
                              .message = "failed to load config: " + to_text(first)}));
  }
  std::vector<FieldProblem> problems;
  for (const ConfigProblem& problem : config.error()) {
    problems.push_back({problem.key, to_text(problem)});
  }
  return std::unexpected(problems_response(problems));
}

/// What the file says of the cluster's settings; what it does not name stays.
SettingsChange change_in(const Config& config, const ClusterSettings& now) {
  std::set<std::string_view, std::less<>> keys;
  for (const Key& key : schema::all_keys()) {
    if (key.reload == Reload::live && config.origins.contains(key.name)) keys.insert(key.name);
  }
  // As at a start, an interval that is too short for the time-out in force shortens that too.
  const bool is_shorter =
      schema::probe_pace::longest(config.settings.probe_interval) < now.probe_timeout;
  if (keys.contains("probe-interval") && is_shorter) keys.insert("probe-timeout");
  return schema::change_of(schema::cluster_settings(config.settings), keys);
}

http::Response whole_config(const ApiContext& context) {
  const auto now = context.agent.settings();
  return settings_response(config_text(config_in_force(context, *now)), *now);
}

void reload_and_answer(Call& call) {
  const std::string file = call.context.config()->file;
  if (file.empty()) {
    call.refuse(
        not_allowed("this agent was started without a configuration file, so there is nothing to "
                    "reload; change settings with PATCH /v1/config"));
  }
  ChangeRequest change;
  read_terms(call, change);
  if (call.is_refused) return;
  call.context.run_later(
      [context = call.context, file, change, responder = call.responder]() mutable {
        const auto config = reread(file);
        if (!config) return responder.respond(config.error());
        change.change = change_in(*config, context.agent.settings()->settings);
        if (change.change == SettingsChange{}) {
          const auto refused = objection(change.expected, *context.agent.settings());
          return responder.respond(refused ? *refused : whole_config(context));
        }
        const auto answer = [context](const SettingsInForce& now) {
          return config_text(config_in_force(context, now));
        };
        change_and_answer(context, change, answer, responder);
      });
}

}  // namespace

void add_switch_routes(Routes& routes) {
  const RoutePolicy read{Right::read, About::whole_agent, Work::other, Audited::no};
  const RoutePolicy change{Right::operate, About::whole_agent, Work::other, Audited::path_only};
  routes.add("GET", "/display_protocol", read, [](Call& call) {
    call.respond(json_answer(legacy_protocol(call.context.agent.settings()->settings)));
  });
  routes.add("GET", "/get", read, [](Call& call) { show_config(call, config_json); });
  routes.add_older_change("/switch", change, switch_and_answer,
                          {.parameters = {"mechanism", "suspicion", "scope"}});
  routes.add_older_change("/set", change, reload_and_answer, {.parameters = {"scope"}});
}

}  // namespace rollcall::agent
