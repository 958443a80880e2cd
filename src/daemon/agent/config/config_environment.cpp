// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <cstdlib>
#include <string_view>
#include <utility>

#include <unistd.h>

#include "base/address.hpp"
#include "base/suggest.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "daemon/agent/config/config.hpp"
#include "daemon/agent/config/config_sources.hpp"
#include "daemon/agent/handlers/handler_chain.hpp"

namespace rollcall::agent {
namespace {

constexpr std::string_view own_prefix = "ROLLCALL_";

/// Names that stand in the environment of older systems, and what they mean here.
struct ReferenceName {
  const char* variable;
  const char* key;
};
constexpr std::array<ReferenceName, 5> reference_names = {{{"NODE_ID", "name"},
                                                           {"NODE_IP", "advertise"},
                                                           {"NODE_PORT", "bind"},
                                                           {"SEED_NODES", "join"},
                                                           {"SERVICES", "service"}}};

/// Variables with our prefix that other commands or the Python package read.
constexpr auto other_variables = std::to_array<std::string_view>(
    {"ROLLCALL_CONFIG", "ROLLCALL_TOKEN", "ROLLCALL_NODE", "ROLLCALL_HOME", "ROLLCALL_STATE",
     "ROLLCALL_KEY", "ROLLCALL_CA_FILE", "ROLLCALL_CERT_FILE", "ROLLCALL_CERT_KEY_FILE",
     "ROLLCALL_LIBRARY"});

Assignment from_variable(std::string key, const std::string& variable, std::string value) {
  return {.key = std::move(key),
          .value = {RawValue::Shape::scalar, {std::move(value)}},
          .origin = {.source = Origin::Source::environment, .name = variable}};
}

std::string_view without_prefix(std::string_view name) {
  return name.substr(own_prefix.size());
}

/// NODE_IP is one of a pair: the port is the other's matter.
bool has_unwanted_port(const ReferenceName& name, const std::string& value) {
  return name.key == std::string_view("advertise") && parse_host_port(value).has_value();
}

/// NODE_PORT is a port of the default host, or of all addresses if NODE_IP is IPv6.
std::string value_of(const ReferenceName& name, const std::string& value,
                     const Environment& environment) {
  if (name.key != std::string_view("bind")) return value;
  const bool is_v6 = environment("NODE_IP").value_or("").contains(':');
  return (is_v6 ? "[::]:" : ":") + value;
}

/// Commands read ROLLCALL_HTTP too, and of an agent behind TLS they are told a URL.
bool is_url(const std::string& text) {
  return text.starts_with("https://") || text.starts_with("http://");
}

/// Whether a comma separates two handlers. Lists of events, and commands, have commas too.
bool separates_handlers(std::string_view before, std::string_view after) {
  constexpr std::size_t events_bytes_max = 1024;
  if (trim(before).empty() || trim(after).empty() || after.starts_with(',')) return true;
  const std::size_t equals = after.substr(0, events_bytes_max).find('=');
  if (!before.contains('=') || equals == std::string_view::npos) return false;
  const std::string_view events = trim(after.substr(0, equals));
  Settings trial;
  trial.handlers.emplace(events, "true");
  if (problems_of_handlers(trial).empty()) return true;
  // A misspelt event must be refused, but "--labels a=1,b=2" belongs to the command.
  const std::string_view command = before.substr(before.find('=') + 1);
  return events.find_first_of(" ,") == std::string_view::npos &&
         !command.substr(command.rfind(' ') + 1).contains('=');
}

/// "a=1, b=2" is two tags or handlers; everywhere else the field itself knows about commas.
void split_pairs(const Key& key, RawValue& value) {
  const std::string whole = std::move(value.items.front()) + ",";
  const std::string_view text = whole;
  value.items.clear();
  std::size_t begin = 0;
  for (std::size_t comma = text.find(','); comma < text.size(); comma = text.find(',', comma + 1)) {
    const std::string_view item = trim(text.substr(begin, comma - begin));
    if (key.name == "handler" && !separates_handlers(item, text.substr(comma + 1))) continue;
    if (!item.empty()) value.items.emplace_back(item);
    begin = comma + 1;
  }
}

/// Others set such names too, and for other ends: Kubernetes has NODE_PORT=tcp://… where a service
/// is called node. So what makes no sense is ignored.
void read_older_names(const Environment& environment, RawConfig& raw) {
  for (const ReferenceName& name : reference_names) {
    const auto value = environment(name.variable);
    if (!value) continue;
    const auto ignore = [&](const std::string& why) {
      raw.warnings.push_back(std::string(name.variable) + " is ignored: " + why);
    };
    if (has_unwanted_port(name, *value)) {
      ignore("found '" + shown(*value) +
             "'; allowed: a host or IP address; the port goes in "
             "NODE_PORT");
      continue;
    }
    Assignment assignment =
        from_variable(name.key, name.variable, value_of(name, *value, environment));
    Settings scratch;
    if (auto assigned = schema::assign(scratch, *schema::find_key(name.key), assignment.value);
        !assigned) {
      ignore(assigned.error());
      continue;
    }
    raw.assignments.push_back(std::move(assignment));
  }
}

}  // namespace

std::string without_quotes(std::string value) {
  value = std::string(trim(value));  // a file of variables may have Windows line ends
  const bool is_quoted = value.size() >= 2 && value.front() == value.back() &&
                         (value.front() == '"' || value.front() == '\'');
  return is_quoted ? value.substr(1, value.size() - 2) : value;
}

Environment process_environment() {
  return [](const std::string& name) -> std::optional<std::string> {
    const char* const found = std::getenv(name.c_str());
    std::string value = without_quotes(found == nullptr ? "" : found);
    if (value.empty()) return std::nullopt;
    return value;
  };
}

std::vector<std::string> own_variables() {
  std::vector<std::string> names;
  for (char* const* entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    if (text.starts_with(own_prefix)) names.emplace_back(text.substr(0, text.find('=')));
  }
  return names;
}

RawConfig read_environment(const Environment& environment) {
  RawConfig raw;
  read_older_names(environment, raw);
  // Later assignments win, so our own names go before the reference's.
  for (const Key& key : schema::all_keys()) {
    for (const std::string& variable : schema::variable_names(key)) {
      auto value = environment(variable);
      if (!value) continue;
      if (key.name == "http" && is_url(*value)) {
        raw.warnings.push_back(
            variable + " is ignored: '" + shown(*value) +
            "' tells commands which agent to use; to set this agent's own address, use --http");
        continue;
      }
      Assignment assignment = from_variable(std::string(key.name), variable, std::move(*value));
      if (schema::takes_pairs(key)) split_pairs(key, assignment.value);
      raw.assignments.push_back(std::move(assignment));
    }
  }
  return raw;
}

std::vector<std::string> overruled_variables(const Environment& environment, const Config& config) {
  std::vector<std::string> sentences;
  for (const ReferenceName& name : reference_names) {
    const Origin origin = config.origin_of(name.key);
    const bool is_heeded =
        origin.name == name.variable || origin.source == Origin::Source::built_in;
    if (!environment(name.variable) || is_heeded) continue;
    sentences.push_back(std::string(name.variable) + " is overridden: " + name.key + " is from " +
                        to_text(origin));
  }
  return sentences;
}

std::vector<std::string> ignored_variables(const std::vector<std::string>& own) {
  std::vector<std::string> sentences;
  std::vector<std::string> known(other_variables.begin(), other_variables.end());
  for (const Key& key : schema::all_keys()) {
    const std::vector<std::string> names = schema::variable_names(key);
    known.insert(known.end(), names.begin(), names.end());
  }
  // The prefix, which all have, would make everything look near.
  std::vector<std::string_view> words;
  words.reserve(known.size());
  for (const std::string& name : known) words.push_back(without_prefix(name));
  for (const std::string& name : own) {
    if (std::ranges::find(known, name) != known.end()) continue;
    const std::string_view meant = nearest(without_prefix(name), words);
    sentences.push_back(
        name + " is ignored: no such key" +
        (meant.empty() ? "" : "; did you mean ROLLCALL_" + std::string(meant) + "?"));
  }
  return sentences;
}

}  // namespace rollcall::agent
