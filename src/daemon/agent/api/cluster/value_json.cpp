// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/cluster/value_json.hpp"

#include <nlohmann/json.hpp>

#include "base/schema/values.hpp"
#include "client/api/types/services.hpp"

namespace rollcall::agent {
namespace {

using Json = nlohmann::ordered_json;

/// The kinds that JSON has a form of its own for; the rest are text.
struct JsonForm {
  const schema::Settings& settings;
  const schema::Key& key;

  Json operator()(const schema::AddressListField& field) const { return field.at.get(settings); }
  Json operator()(const schema::RangeListField& field) const { return field.at.get(settings); }
  Json operator()(const schema::PathListField& field) const { return field.at.get(settings); }
  Json operator()(const schema::ServiceListField& field) const {
    Json services = Json::array();
    for (Service service : field.at.get(settings)) {
      const Service plain{.name = service.name, .port = service.port};
      const std::string word =
          service.name + (service.port == 0 ? "" : ":" + std::to_string(service.port));
      const bool is_plain = service == plain;
      if (service.id == service.name) service.id.clear();
      services.push_back(is_plain ? Json(word) : Json::parse(api::to_json(service)));
    }
    return services;
  }
  Json operator()(const schema::TagsField& field) const {
    Json tags = Json::object();
    for (const auto& [name, value] : field.at.get(settings)) tags[name] = value;
    return tags;
  }
  Json operator()(const schema::HandlerMapField& field) const {
    const schema::HandlerMap handlers = field.at.get(settings);
    Json map = Json::object();
    for (const auto& [on, action] : handlers) {
      if (handlers.count(on) == 1) {
        map[on] = action;
      } else {
        map[on].push_back(action);
      }
    }
    return map;
  }
  Json operator()(const schema::ScriptListField& field) const { return field.at.get(settings); }
  Json operator()(const schema::SwitchField& field) const {
    return field.on == "true" ? Json(field.at.get(settings)) : text();
  }
  Json operator()(const schema::CountField& field) const { return number(field); }
  Json operator()(const schema::NumberField& field) const { return number(field); }
  Json operator()(const auto&) const { return text(); }

 private:
  [[nodiscard]] Json text() const { return schema::value_text(settings, key); }
  [[nodiscard]] Json number(const auto& field) const {
    const auto value = field.at.get(settings);
    return value == 0 && !field.zero_word.empty() ? text() : Json(value);
  }
};

}  // namespace

Json value_json(const schema::Settings& settings, const schema::Key& key) {
  return std::visit(JsonForm{settings, key}, key.field);
}

}  // namespace rollcall::agent
