// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/storage/kept_settings.hpp"

#include <array>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/numbers.hpp"
#include "base/schema/cluster.hpp"
#include "base/schema/values.hpp"
#include "base/text.hpp"
#include "protocol/wire/messages.hpp"

namespace rollcall::runtime {
namespace {

template <class Number>
bool read_number(const std::string& text, Number& to) {
  const auto number = parse_number<Number>(text);
  if (number) to = *number;
  return number.has_value();
}

/// All numbers as members tell them to one another. Those of keys that this version does not know
/// are for the version after an upgrade.
std::string numbers_text(const gossip::VersionedSettings& all) {
  std::string text;
  for (const std::uint64_t value : schema::numbers_of(all.settings)) {
    text += std::to_string(value) + ",";
  }
  for (const std::uint64_t value : all.more) text += std::to_string(value) + ",";
  return text;
}
bool read_numbers(std::string_view text, gossip::VersionedSettings& all) {
  std::vector<std::uint64_t> numbers;
  while (!text.empty()) {
    const std::size_t size = text.find(',');
    std::uint64_t value = 0;
    const bool is_number =
        size != std::string_view::npos && read_number(std::string(text.substr(0, size)), value);
    if (!is_number || numbers.size() >= wire::settings_count_max) return false;
    numbers.push_back(value);
    text.remove_prefix(size + 1);
  }
  all.settings = schema::from_numbers(numbers).value_or(all.settings);
  all.more = schema::unknown_numbers(numbers);
  return true;
}

/// One row that is about the settings as a whole.
struct Row {
  std::string_view name;
  std::string (*write)(const gossip::VersionedSettings&);
  bool (*read)(const std::string&, gossip::VersionedSettings&);
};
constexpr auto rows_of_all = std::to_array<Row>({
    {"numbers", numbers_text,
     [](const std::string& text, gossip::VersionedSettings& all) {
       return read_numbers(text, all);
     }},
    {"version",
     [](const gossip::VersionedSettings& all) { return std::to_string(all.version.number); },
     [](const std::string& text, gossip::VersionedSettings& all) {
       return read_number(text, all.version.number);
     }},
    {"origin", [](const gossip::VersionedSettings& all) { return to_text(all.version.origin); },
     [](const std::string& text, gossip::VersionedSettings& all) {
       const auto origin = parse_life_id(text);
       all.version.origin = origin.value_or(LifeId{});
       return origin.has_value();
     }},
    {"by", [](const gossip::VersionedSettings& all) { return all.by; },
     [](const std::string& text, gossip::VersionedSettings& all) {
       all.by = text;
       return text.empty() || is_valid_name(text);
     }},
    {"scope",
     [](const gossip::VersionedSettings& all) {
       return std::string(all.is_local ? "local" : "cluster");
     },
     [](const std::string& text, gossip::VersionedSettings& all) {
       all.is_local = text == "local";
       return all.is_local || text == "cluster";
     }},
});

std::unexpected<std::string> no_value(std::string_view row, const std::string& text) {
  return std::unexpected(std::string(row) + " is '" + text + "'");
}

}  // namespace

SettingRows to_rows(const gossip::VersionedSettings& settings) {
  SettingRows rows;
  for (const Row& row : rows_of_all) rows.emplace(row.name, row.write(settings));
  const schema::Settings all = schema::settings_with(settings.settings);
  for (const schema::Key* const key : schema::cluster_keys()) {
    rows.emplace(key->name, schema::value_text(all, *key));
  }
  return rows;
}

std::expected<gossip::VersionedSettings, std::string> from_rows(const SettingRows& rows) {
  gossip::VersionedSettings settings;
  for (const Row& row : rows_of_all) {
    const auto found = rows.find(row.name);
    if (found == rows.end() || row.read(found->second, settings)) continue;
    return no_value(row.name, found->second);
  }
  // An earlier version had no row for a key that is new here, but perhaps its number.
  schema::Settings all = schema::settings_with(settings.settings);
  for (const schema::Key* const key : schema::cluster_keys()) {
    const auto found = rows.find(key->name);
    if (found == rows.end() || schema::assign(all, *key, found->second).has_value()) continue;
    return no_value(key->name, found->second);
  }
  settings.settings = schema::cluster_settings(all);
  const bool is_nobodys = settings.by.empty() || settings.version.origin.is_nobody();
  if (settings.version.number > 0 && is_nobodys) return std::unexpected("they were never changed");
  return settings;
}

}  // namespace rollcall::runtime
