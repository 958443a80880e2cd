// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/api/json_view.hpp"

#include <nlohmann/json.hpp>

#include "client/api/writer.hpp"

namespace rollcall::api {
namespace {

JsonNode::Content content_of(const nlohmann::ordered_json& json) {
  if (json.is_string()) return std::string_view(json.get_ref<const std::string&>());
  if (json.is_number_unsigned()) return json.get<std::uint64_t>();
  if (json.is_number_integer()) return json.get<std::int64_t>();
  if (json.is_number_float()) return json.get<double>();
  if (json.is_boolean()) return json.get<bool>();
  if (json.is_array()) return JsonNode::List();
  if (json.is_object()) return JsonNode::Object();
  return nullptr;
}

void append_nodes(std::vector<JsonNode>& nodes, const nlohmann::ordered_json& json,
                  std::string_view name) {
  const std::size_t first = nodes.size();
  nodes.push_back({content_of(json), name});
  if (!json.is_structured()) return;
  for (auto one = json.begin(); one != json.end(); ++one) {
    append_nodes(nodes, *one, json.is_object() ? std::string_view(one.key()) : std::string_view());
  }
  nodes[first].node_count = nodes.size() - first;
}

void append_scalar(std::string& out, JsonView json) {
  if (const auto* text = json.as<std::string_view>()) return append_string(out, *text);
  if (const auto* number = json.as<std::uint64_t>()) return append_number(out, *number);
  if (const auto* number = json.as<std::int64_t>()) return append_number(out, *number);
  if (const auto* number = json.as<double>()) return append_number(out, *number);
  if (const auto* flag = json.as<bool>()) {
    out += *flag ? "true" : "false";
  } else {
    out += "null";
  }
}

void append_view(std::string& out, JsonView json) {
  if (!json.is_list() && !json.is_object()) return append_scalar(out, json);
  out += json.is_list() ? '[' : '{';
  for (const JsonView one : json) {
    if (one != json.begin()) out += ',';
    if (json.is_object()) {
      append_string(out, one.name());
      out += ':';
    }
    append_view(out, one);
  }
  out += json.is_list() ? ']' : '}';
}

}  // namespace

std::string JsonView::dump() const {
  std::string out;
  append_view(out, *this);
  return out;
}

std::vector<JsonNode> flatten(const nlohmann::ordered_json& tree) {
  std::vector<JsonNode> nodes;
  append_nodes(nodes, tree, {});
  return nodes;
}

}  // namespace rollcall::api
