// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "base/letters.hpp"
#include "base/schema/key.hpp"
#include "base/version.hpp"
#include "client/api/operations.hpp"
#include "daemon/agent/api/routing/routes.hpp"
#include "daemon/agent/auth/token_file.hpp"

/// The API, described for programs. Paths and parameters are those that the router has; what they
/// do and answer is derived from api/operations.hpp.
namespace rollcall::agent {
namespace {

using Json = nlohmann::ordered_json;
using RouteList = std::vector<std::reference_wrapper<const http::Route>>;

/// Writes schemas, and collects those that have a name.
class Schemas {
 public:
  /// A request needs only some fields, while an answer has all that are not omitted.
  enum class Use : std::uint8_t { request, answer };

  Json of(const api::Schema& schema, Use use) {
    // OpenAPI 3.0 cannot make a reference nullable.
    if (schema.name.empty() || schema.is_nullable) return definition(schema, use);
    if (!named_.contains(schema.name)) {
      Json defined = definition(schema, use);
      named_[schema.name] = std::move(defined);
    }
    return {{"$ref", "#/components/schemas/" + schema.name}};
  }

  Json of(const std::vector<api::Content>& contents, Use use) {
    Json json = Json::object();
    for (const auto& [media_type, schema, events] : contents) {
      json[media_type] = {{"schema", of(schema, use)}};
      if (!events.empty()) json[media_type].update(stream_of(events));
    }
    return json;
  }

  Json take() { return std::move(named_); }

 private:
  /// x-events has the data of each event by its name, and x-data fits the data of them all.
  Json stream_of(const std::vector<api::EventSchema>& events) {
    Json by_name = Json::object();
    Json all = Json::array();
    for (const auto& [name, schema] : events) {
      const Json data = of(schema, Use::answer);
      if (std::ranges::find(all, data) == all.end()) all.push_back(data);
      Json& known = by_name[name];
      known = known.is_null() ? data : Json{{"anyOf", Json::array({known, data})}};
    }
    return {{"x-data", {{"anyOf", std::move(all)}}}, {"x-events", std::move(by_name)}};
  }

  Json definition(const api::Schema& schema, Use use) {
    Json json = Json::object();
    if (!schema.type.empty()) json["type"] = schema.type;
    if (!schema.format.empty()) json["format"] = schema.format;
    if (!schema.words.empty()) json["enum"] = schema.words;
    if (schema.is_nullable) json["nullable"] = true;
    for (const api::Schema& one : schema.one_of) json["oneOf"].push_back(of(one, use));
    for (const api::Schema& one : schema.element) {
      json[schema.type == "array" ? "items" : "additionalProperties"] = of(one, use);
    }
    for (const api::Schema& one : schema.properties) {
      json["properties"][one.field.name] = property(one, use);
      const bool is_required = use == Use::request ? one.field.is_required : one.is_always_written;
      if (is_required) json["required"].push_back(one.field.name);
    }
    return json;
  }

  Json property(const api::Schema& schema, Use use) {
    const api::Field& field = schema.field;
    Json json = of(schema, use);
    if (json.contains("$ref")) return json;
    if (field.max != 0) json.update({{"minimum", field.min}, {"maximum", field.max}});
    if (!field.help.empty()) json["description"] = field.help;
    return json;
  }

  Json named_ = Json::object();
};

/// Every key of the table of settings. The values have no fixed types: a number may be "auto", and
/// ?details=true makes an object of each.
Json config_schema() {
  Json json = {{"type", "object"}};
  for (const schema::Key& key : schema::all_keys()) {
    json["properties"][key.name] = {{"description", key.help}};
  }
  return json;
}

/// A name has the same type on all paths, except that `since` is a time in a search of logs.
Json query_schema(const http::Route& route, std::string_view name) {
  const auto is_among = [name](std::initializer_list<std::string_view> names) {
    return std::ranges::count(names, name) > 0;
  };
  const auto one_of = [](const std::vector<std::string>& words) {
    return Json{{"type", "string"}, {"enum", words}};
  };
  if (is_among({"count", "critical", "details", "follow", "ignore_case", "literal", "now",
                "numbers", "passing", "wait"})) {
    return {{"type", "boolean"}};
  }
  if (is_among({"incarnation", "max"}) ||
      (name == "since" && route.pattern != api::search_logs.pattern)) {
    return {{"type", "integer"}, {"format", "int64"}, {"minimum", 0}};
  }
  if (name == "limit") return {{"type", "integer"}, {"format", "int64"}, {"minimum", 1}};
  if (name == "order") return one_of({"name", "problems"});
  if (name == "cause") return one_of({"left", "removed", "expired"});
  if (name == "consistency") return one_of({"local", "linearizable", "stored"});
  if (name == "scope") return one_of({"cluster", "local"});
  if (name == "timeout") return {{"type", "string"}, {"example", "5s"}};
  return {{"type", "string"}};
}

/// Those in the path, then those behind it.
Json parameters_of(const http::Route& route, Schemas& schemas) {
  Json list = Json::array();
  const std::string& path = route.pattern;
  for (std::size_t at = path.find('{'); at != std::string::npos; at = path.find('{', at + 1)) {
    list.push_back({{"name", path.substr(at + 1, path.find('}', at) - at - 1)},
                    {"in", "path"},
                    {"required", true},
                    {"schema", {{"type", "string"}}}});
  }
  std::vector<std::string_view> names = route.parameters;
  names.insert(names.end(), route.heeded.begin(), route.heeded.end());
  for (const std::string_view name : names) {
    const bool is_list = std::ranges::find(route.repeatable, name) != route.repeatable.end();
    Json schema = query_schema(route, name);
    if (is_list) schema = {{"type", "array"}, {"items", {{"type", "string"}}}};
    list.push_back({{"name", name}, {"in", "query"}, {"schema", std::move(schema)}});
    if (route.pattern != api::list_services.pattern || name != "format") continue;
    // As a second form of the answer, it would change the type that generated clients return.
    const auto targets = api::Codec<std::vector<api::PrometheusTarget>>::schema(api::element_field);
    list.back().update({{"description", "With prometheus, the answer is as x-answer describes it."},
                        {"x-answer", schemas.of(targets, Schemas::Use::answer)}});
  }
  return list;
}

Json describe(const http::Route& route, const api::OperationSchema& known, Schemas& schemas) {
  using Use = Schemas::Use;
  Json json = {{"operationId", known.operation.id},
               {"summary", known.operation.summary},
               {"parameters", parameters_of(route, schemas)}};
  if (!known.body.empty()) json["requestBody"]["content"] = schemas.of(known.body, Use::request);
  const std::vector<api::Content> error = {{http::json_type, api::error_schema()}};
  json["responses"] = {
      {"200", {{"description", "Done"}, {"content", schemas.of(known.answer, Use::answer)}}},
      {"default", {{"description", "An error"}, {"content", schemas.of(error, Use::answer)}}}};
  if (route.right == http::Right::open) {
    json["security"] = Json::array();
  } else {
    json["x-role"] = role_text(*route.right);
  }
  return json;
}

std::string document_of(const RouteList& routes) {
  const std::vector<api::OperationSchema> operations = api::operation_schemas();
  Schemas schemas;
  Json paths = Json::object();
  for (const http::Route& route : routes) {
    const auto known = std::ranges::find_if(operations, [&route](const auto& one) {
      return one.operation.method == route.method && one.operation.pattern == route.pattern;
    });
    // The older paths, and the dashboard's files, are for those who know them.
    if (known == operations.end()) continue;
    paths[route.pattern][lower_case(route.method)] = describe(route, *known, schemas);
  }
  Json named = schemas.take();
  named["Config"] = config_schema();
  const Json document = {
      {"openapi", "3.0.3"},
      {"info", {{"title", "rollcall"}, {"version", version()}}},
      {"security", {{{"token", Json::array()}}, Json::object()}},
      {"paths", std::move(paths)},
      {"components",
       {{"schemas", std::move(named)},
        {"securitySchemes", {{"token", {{"type", "http"}, {"scheme", "bearer"}}}}}}}};
  return document.dump() + "\n";
}

}  // namespace

/// Made when somebody asks, which is seldom: agents need not keep it.
void add_openapi_route(Routes& routes, const http::Router& router) {
  const auto list = std::make_shared<RouteList>();
  routes.add(api::get_openapi, {Right::open, About::whole_agent, Work::other, Audited::no},
             [list](Call& call) { call.respond(http::json_response(200, document_of(*list))); });
  *list = router.routes();
}

}  // namespace rollcall::agent
