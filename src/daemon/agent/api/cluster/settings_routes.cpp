// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/cluster/settings_routes.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/ids.hpp"
#include "base/letters.hpp"
#include "base/numbers.hpp"
#include "base/phrases.hpp"
#include "base/text.hpp"
#include "client/api/types/status.hpp"
#include "daemon/agent/api/cluster/value_json.hpp"
#include "daemon/agent/api/routing/api_json.hpp"
#include "daemon/agent/api/routing/routes.hpp"
#include "daemon/agent/auth/redaction.hpp"

namespace rollcall::agent {
namespace {

using Json = nlohmann::ordered_json;

constexpr std::size_t mark_digits = 8;

/// "3-68eee7e9": the version, and the beginning of its origin. What this agent alone has is told
/// apart by its values: "0-1b0b6a9f" as started, "3-5cc1f6d2-local" changed for itself.
std::string etag_of(const SettingsInForce& now) {
  const bool is_own = now.version.number == 0 || now.is_local;
  std::string mark = now.version.origin;
  if (is_own) mark = hex_text(hash_bytes(api::to_json(settings_json(now.settings))));
  return std::to_string(now.version.number) + "-" + mark.substr(0, mark_digits) +
         (now.is_local ? "-local" : "");
}

http::Response with_etag(http::Response response, const SettingsInForce& now) {
  response.headers.emplace_back("ETag", "\"" + etag_of(now) + "\"");
  return response;
}

/// Reads "3-68eee7e9", "3-5cc1f6d2-local", or the number alone, each in quotes or without.
std::optional<ExpectedSettings> parse_etag(std::string_view text) {
  if (text.size() >= 2 && text.starts_with('"') && text.ends_with('"')) {
    text = text.substr(1, text.size() - 2);
  }
  std::string_view rest = text;
  const auto number = take_number<std::uint64_t>(rest);
  if (!number) return std::nullopt;
  ExpectedSettings expected{.number = *number};
  if (rest.empty()) return expected;
  if (rest.ends_with("-local")) rest.remove_suffix(std::string_view("-local").size());
  const bool is_mark =
      rest.size() == 1 + mark_digits && rest.starts_with('-') && is_lower_hex(rest.substr(1));
  if (!is_mark) return std::nullopt;
  expected.etag = text;
  return expected;
}

std::string named(std::string field, FieldNames names) {
  if (names == FieldNames::keys) return field;
  if (names == FieldNames::older && field == "detector") return "protocol";
  std::ranges::replace(field, '-', '_');
  return field;
}

/// Whose settings these are: number, and, for those that were changed, where.
api::SettingsStamp stamp_of(const SettingsInForce& now) {
  api::SettingsStamp stamp{
      .version = now.version.number, .local = now.is_local, .etag = etag_of(now)};
  if (now.version.number != 0) {
    stamp.origin = now.version.origin;
    stamp.by = now.by;
  }
  return stamp;
}

http::Response mismatch_response(const std::string& message, const std::string& field,
                                 const SettingsInForce& now) {
  const api::Error error{.error = {.code = "version-mismatch", .message = message, .field = field},
                         .in_force = stamp_of(now)};
  return with_etag(json_answer(error, 412), now);
}

http::Response refusal(const Error& error, const ChangeRequest& request,
                       const SettingsInForce& now) {
  if (error.code == ErrorCode::version_mismatch && request.expected) {
    return mismatch_response(error.message, request.expected->field, now);
  }
  if (error.problems.empty()) return failure_response(error);
  std::vector<FieldProblem> problems = error.problems;
  for (FieldProblem& problem : problems) {
    problem.field = named(std::move(problem.field), request.names);
  }
  return problems_response(problems);
}

std::string profile_of(const Config& config) {
  return schema::value_text(config.settings, *schema::find_key("profile"));
}

std::string protocol_json(const SettingsInForce& now, const std::string& profile) {
  return api::to_json(api::Protocol{.detector = now.settings.detector,
                                    .suspicion = suspicion_of(now.settings),
                                    .suspicion_time = suspicion_time_text(now.settings),
                                    .stamp = stamp_of(now),
                                    .profile = profile});
}

std::string change_json(const SettingsInForce& now) {
  return api::to_json(api::ChangedSettings{stamp_of(now), settings_json(now.settings)});
}

/// Where the settings of the cluster's keys came from, for /v1/config?details=true.
Origin origin_of(const SettingsInForce& now) {
  std::string name = "version " + std::to_string(now.version.number);
  if (!now.by.empty()) name += ", changed at " + now.by;
  if (now.is_local) name += ", and for this member only since";
  return {.source = Origin::Source::cluster, .name = std::move(name)};
}

// --- PUT /v1/protocol ---------------------------------------------------------------------------

/// What GET shows besides what can be changed; it may be sent back as it was.
bool is_shown_only(const std::string& field) {
  constexpr std::array shown{"origin", "by", "local"};
  return std::ranges::find(shown, field) != shown.end();
}

struct ProtocolBody {
  ChangeReader reader;
  std::vector<FieldProblem> problems;
  std::optional<ExpectedSettings> version;
  std::optional<ExpectedSettings> etag;
};

std::optional<ExpectedSettings> read_etag_field(const Json& value) {
  auto expected = value.is_string() ? parse_etag(value.get<std::string>()) : std::nullopt;
  if (expected) expected->field = "etag";
  return expected;
}

void read_protocol_field(const std::string& field, const Json& value, const std::string& profile,
                         ProtocolBody& body) {
  const auto report = [&](std::string message) {
    body.problems.push_back({shown(field), std::move(message)});
  };
  if (is_shown_only(field)) return;
  if (field == "version") {
    if (!value.is_number_unsigned()) return report("allowed: a whole number, 0 or more");
    body.version = ExpectedSettings{value.get<std::uint64_t>(), {}, field};
  } else if (field == "etag") {
    body.etag = read_etag_field(value);
    if (!body.etag) report("found " + shown_json(value) + "; allowed: as GET shows it");
  } else if (field == "profile") {
    if (value != profile) report("this cannot be changed while the cluster runs");
  } else if (field == "detector" || field == "suspicion" || field == "suspicion_time") {
    body.reader.read(field, value);
  } else {
    report("unknown field; allowed: detector, suspicion, suspicion_time");
  }
}

void put_protocol(Call& call) {
  const std::string profile = profile_of(*call.context.config());
  const Json json = call.object_tree("detector, suspicion or suspicion_time");
  if (call.is_refused) return;
  ProtocolBody body;
  for (const auto& [field, value] : json.items()) read_protocol_field(field, value, profile, body);
  const auto& further = body.reader.problems();
  body.problems.insert(body.problems.end(), further.begin(), further.end());
  if (!body.problems.empty()) return call.respond(problems_response(body.problems));
  const ChangeRequest change{.change = body.reader.change(),
                             .expected = body.etag ? body.etag : body.version,
                             .names = FieldNames::protocol};
  if (change.change == SettingsChange{}) {
    call.refuse(
        invalid_value("name at least one of detector, suspicion, suspicion_time", "detector"));
  }
  change_and_answer(call, change,
                    [profile](const SettingsInForce& now) { return protocol_json(now, profile); });
}

void get_protocol(Call& call) {
  const auto now = call.context.agent.settings();
  call.respond(settings_response(protocol_json(*now, profile_of(*call.context.config())), *now));
}

// --- PATCH /v1/config ---------------------------------------------------------------------------

void patch_config(Call& call) {
  const Json json = call.object_tree("keys of the cluster's settings");
  if (call.is_refused) return;
  ChangeReader reader;
  for (const auto& [key, value] : json.items()) reader.read(key, value);
  if (!reader.problems().empty()) return call.respond(problems_response(reader.problems()));
  const ChangeRequest change{.change = reader.change()};
  if (change.change == SettingsChange{}) {
    call.refuse(invalid_value("name at least one key of the cluster's settings"));
  }
  change_and_answer(call, change, change_json);
}

}  // namespace

void read_terms(Call& call, ChangeRequest& into) {
  if (call.chooses("scope", "cluster", "local")) into.scope = SettingsScope::local;
  const auto match = call.request.header("If-Match");
  if (!match || *match == "*") return;
  into.expected = parse_etag(*match);
  if (!into.expected) {
    return call.refuse_value(
        "If-Match", *match,
        "an ETag from /v1/config, such as \"3-68eee7e9\", or a version number, or *");
  }
  into.expected->field = "If-Match";
}

std::optional<http::Response> objection(const std::optional<ExpectedSettings>& expected,
                                        const SettingsInForce& now) {
  if (!expected) return std::nullopt;
  const bool is_whole = !expected->etag.empty();
  if (is_whole ? expected->etag == etag_of(now) : expected->number == now.version.number) {
    return std::nullopt;
  }
  const std::string found = is_whole ? etag_of(now) : std::to_string(now.version.number);
  const std::string wanted = is_whole ? expected->etag : std::to_string(expected->number);
  return mismatch_response("the current settings have version " + found + ", not " + wanted +
                               "; read them again and retry",
                           expected->field, now);
}

void change_and_answer(const ApiContext& context, const ChangeRequest& request,
                       const InForceAnswer& answer, const http::Responder& responder) {
  const auto now = context.agent.settings();
  if (const auto refused = objection(request.expected, *now)) return responder.respond(*refused);
  std::optional<SettingsVersion> expected;
  if (request.expected) expected = SettingsVersion{request.expected->number, {}};
  // Those that were compared just now must still be the ones when the change is made.
  if (request.expected && !request.expected->etag.empty()) expected = now->version;
  context.agent.change_settings(
      request.change, request.scope, expected,
      [responder, answer, request,
       &agent = context.agent](const std::expected<SettingsInForce, Error>& done) {
        responder.respond(done ? settings_response(answer(*done), *done)
                               : refusal(done.error(), request, *agent.settings()));
      });
}

void change_and_answer(Call& call, ChangeRequest request, const InForceAnswer& answer) {
  read_terms(call, request);
  if (!call.is_refused) change_and_answer(call.context, request, answer, call.responder);
}

http::Response problems_response(const std::vector<FieldProblem>& problems) {
  std::string message = joined(problems, "; ", [&problems](const FieldProblem& one) {
    // Where there is one, its field is beside it.
    return problems.size() > 1 && !one.field.empty() ? one.field + ": " + one.message : one.message;
  });
  const api::Error error{.error = {.code = "invalid-value",
                                   .message = std::move(message),
                                   .field = problems.front().field,
                                   .problems = problems}};
  return json_answer(error, 400);
}

http::Response settings_response(const std::string& json, const SettingsInForce& now) {
  return with_etag(http::json_response(200, json + "\n"), now);
}

void show_config(Call& call, Json (*show)(const Config&)) {
  const auto now = call.context.agent.settings();
  Config config = config_in_force(call.context, *now);
  if (refuse_unless_operator(call.context, call.request)) redact(config.settings);
  call.respond(settings_response(whole_json(show(config)), *now));
}

Config config_in_force(const ApiContext& context, const SettingsInForce& now) {
  Config config = *context.config();
  schema::set_cluster_settings(config.settings, now.settings);
  if (now.version.number == 0 && !now.is_local) return config;
  for (const Key* const key : schema::cluster_keys()) {
    config.origins.insert_or_assign(std::string(key->name), origin_of(now));
  }
  return config;
}

api::Entries<api::RawJson> settings_json(const ClusterSettings& in_force) {
  const Settings settings = schema::settings_with(in_force);
  api::Entries<api::RawJson> values;
  for (const Key* const key : schema::cluster_keys()) {
    values.emplace_back(key->name, api::RawJson{whole_json(value_json(settings, *key))});
  }
  return values;
}

std::string config_text(const Config& config) {
  return whole_json(config_json(config));
}

api::Suspicion suspicion_of(const ClusterSettings& settings) {
  return settings.suspicion ? api::Suspicion::enabled : api::Suspicion::disabled;
}

std::string suspicion_time_text(const ClusterSettings& settings) {
  return schema::value_text(schema::settings_with(settings), *schema::find_key("suspicion-time"));
}

void add_settings_routes(Routes& routes) {
  routes.add(api::get_protocol, {Right::read, About::nameless, Work::other, Audited::no},
             get_protocol);
  routes.add(api::get_config, {Right::read, About::whole_agent, Work::other, Audited::no},
             [](Call& call) {
               show_config(call, call.flag("details") ? config_details_json : config_json);
             },
             {.heeded = {"details"}});
  routes.add(api::change_protocol,
             {Right::operate, About::whole_agent, Work::other, Audited::whole}, put_protocol,
             {.parameters = {"scope"}});
  routes.add(api::change_config, {Right::operate, About::whole_agent, Work::other, Audited::whole},
             patch_config, {.parameters = {"scope"}});
}

}  // namespace rollcall::agent
