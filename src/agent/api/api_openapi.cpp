// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/api/api.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <nlohmann/json.hpp>

#include "agent/auth/token_gate.hpp"
#include "agent/files/openapi_files.hpp"
#include "base/version.hpp"

/// The API, described for programs. Paths and parameters are those that the router has; what they
/// do and answer stands in openapi/openapi.json.
namespace rollcall::agent {
namespace {

using Json = nlohmann::ordered_json;
using Routes = std::vector<http::Router::RouteInfo>;

Json schema_of(const Json& operation, const char* key) {
  if (!operation.contains(key)) return {{"type", "object"}};
  return {{"$ref", "#/components/schemas/" + operation[key].get<std::string>()}};
}

Json content_of(const Json& operation) {
  if (operation.contains("stream")) {
    return {{"text/event-stream", {{"schema", {{"type", "string"}}}}}};
  }
  if (operation.contains("text")) {
    return {{operation["text"].get<std::string>(), {{"schema", {{"type", "string"}}}}}};
  }
  return {{"application/json", {{"schema", schema_of(operation, "answer")}}}};
}

/// Those in the path, then those behind it.
Json parameters_of(const http::Router::RouteInfo& route) {
  Json list = Json::array();
  const std::string& path = route.pattern;
  for (std::size_t at = path.find('{'); at != std::string::npos; at = path.find('{', at + 1)) {
    list.push_back({{"name", path.substr(at + 1, path.find('}', at) - at - 1)},
                    {"in", "path"},
                    {"required", true},
                    {"schema", {{"type", "string"}}}});
  }
  for (const std::string_view name : route.parameters) {
    const bool is_list = std::ranges::find(route.repeatable, name) != route.repeatable.end();
    Json schema = {{"type", "string"}};
    if (is_list) schema = {{"type", "array"}, {"items", {{"type", "string"}}}};
    list.push_back({{"name", name}, {"in", "query"}, {"schema", std::move(schema)}});
  }
  return list;
}

Json describe(const http::Router::RouteInfo& route, const Json& operation) {
  Json json = {{"summary", operation["summary"]}, {"parameters", parameters_of(route)}};
  if (operation.contains("body")) {
    json["requestBody"] = {
        {"content", {{"application/json", {{"schema", schema_of(operation, "body")}}}}}};
  }
  json["responses"] = {
      {"200", {{"description", "Done"}, {"content", content_of(operation)}}},
      {"default",
       {{"description", "An error"},
        {"content",
         {{"application/json", {{"schema", {{"$ref", "#/components/schemas/Error"}}}}}}}}}};
  if (route.right == http::Right::open) {
    json["security"] = Json::array();
  } else {
    json["x-role"] = TokenGate::role_text(route.right);
  }
  return json;
}

std::string lower(std::string text) {
  std::ranges::transform(text, text.begin(), [](char c) { return static_cast<char>(c | ' '); });
  return text;
}

std::string document_of(const Routes& routes) {
  const Json known = Json::parse(openapi_files().front().plain);
  Json paths = Json::object();
  for (const auto& route : routes) {
    const auto operation = known["operations"].find(route.method + " " + route.pattern);
    // The older paths, and the dashboard's files, are for those who know them.
    if (operation == known["operations"].end()) continue;
    paths[route.pattern][lower(route.method)] = describe(route, *operation);
  }
  const Json document = {
      {"openapi", "3.0.3"},
      {"info", {{"title", "rollcall"}, {"version", version()}}},
      {"security", {{{"token", Json::array()}}, Json::object()}},
      {"paths", std::move(paths)},
      {"components",
       {{"schemas", known["schemas"]},
        {"securitySchemes", {{"token", {{"type", "http"}, {"scheme", "bearer"}}}}}}}};
  return document.dump() + "\n";
}

}  // namespace

/// Made when somebody asks, which is seldom: agents need not keep it.
void add_openapi_route(http::Router& router) {
  const auto routes = std::make_shared<Routes>();
  router.add({.method = "GET",
              .pattern = "/openapi.json",
              .handler =
                  [routes](const http::Request&, const http::PathValues&,
                           const http::Responder& responder) {
                    responder.respond(http::json_response(200, document_of(*routes)));
                  },
              .right = http::Right::open});
  *routes = router.routes();
}

}  // namespace rollcall::agent
