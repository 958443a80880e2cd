// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "lab/scenario_switch.hpp"

#include "base/schema/cluster.hpp"
#include "base/schema/values.hpp"
#include "lab/scenario_settings.hpp"

namespace rollcall::lab {

std::vector<std::string_view> change_keys() {
  std::vector<std::string_view> names;
  for (const schema::Key* const key : schema::cluster_keys()) names.push_back(key->name);
  return names;
}

SettingsChange read_change(const documents::MapReader& map) {
  schema::Settings settings;
  std::set<std::string_view, std::less<>> named;
  for (const schema::Key* const key : schema::cluster_keys()) {
    if (!map.has(key->name)) continue;
    read_setting(map, key->name, *key, settings);
    named.insert(key->name);
  }
  if (named.empty()) {
    map.problem("", "changes nothing; allowed: " + documents::list_text(change_keys()));
  }
  return schema::change_of(schema::cluster_settings(settings), named);
}

std::string change_text(const SettingsChange& change) {
  const schema::Settings settings = schema::settings_with(schema::apply(change, {}));
  std::string text;
  for (const schema::Key* const key : schema::cluster_keys()) {
    if (!key->cluster->is_named(change)) continue;
    text.append(text.empty() ? "" : ", ").append(key->name).append(": ");
    text += schema::value_text(settings, *key);
  }
  return "{" + text + "}";
}

}  // namespace rollcall::lab
