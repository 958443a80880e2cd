// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/cluster/change_reader.hpp"

#include <utility>

#include <nlohmann/json.hpp>

#include "base/schema/values.hpp"
#include "base/text.hpp"
#include "daemon/agent/api/routing/api_json.hpp"

namespace rollcall::agent {
namespace {

std::string unknown_key(const std::string& key) {
  const std::string_view meant = schema::nearest_key(key);
  std::string message = "no such key";
  if (!meant.empty()) message += "; did you mean " + std::string(meant) + "?";
  return message;
}

std::string own_key(const schema::Key& key) {
  if (key.name == "voters") {
    return "is a replicated setting; change it with 'rollcall voters' or PUT /v1/voters";
  }
  std::string message = "is a setting of this member only, and cannot be changed while it runs";
  message += key.reload == schema::Reload::on_sighup
                 ? ": change its configuration file, and send it SIGHUP"
                 : ": change its configuration file or flag, and restart it";
  return message;
}

}  // namespace

void ChangeReader::read(const std::string& name, const nlohmann::ordered_json& value) {
  const auto report = [&](std::string message) {
    problems_.push_back({shown(name), std::move(message)});
  };
  const schema::Key* const key = schema::find_key(name);
  if (key == nullptr) return report(unknown_key(name));
  if (key->cluster == nullptr) return report(own_key(*key));
  if (value.is_structured() || value.is_null()) {
    return report("found " + shown_json(value) + "; allowed: " + schema::value_name(*key) +
                  ", as text or a number");
  }
  if (!keys_.insert(key->name).second) return report("given twice; allowed: once");
  const std::string text = value.is_string() ? value.get<std::string>() : value.dump();
  auto assigned = schema::assign(settings_, *key, text);
  if (!assigned) report(std::move(assigned).error());
}

}  // namespace rollcall::agent
