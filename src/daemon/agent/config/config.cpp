// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/config.hpp"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <utility>

#include <nlohmann/json.hpp>

#include "base/peer_address.hpp"
#include "base/phrases.hpp"
#include "base/schema/probe_pace.hpp"
#include "base/text.hpp"
#include "base/unicode_controls.hpp"
#include "daemon/agent/api/cluster/value_json.hpp"
#include "daemon/agent/auth/certificate_watch.hpp"
#include "daemon/agent/auth/token_gate.hpp"
#include "daemon/agent/config/config_agreement.hpp"
#include "daemon/agent/config/config_protections.hpp"
#include "daemon/agent/config/foreign_keys.hpp"
#include "daemon/agent/config/service_files.hpp"
#include "daemon/agent/handlers/handler_chain.hpp"
#include "daemon/discovery/dns_message.hpp"
#include "embedded/runtime/embedding/checked_options.hpp"
#include "embedded/runtime/embedding/loopback_check.hpp"
#include "embedded/runtime/network/resolver.hpp"
#include "embedded/runtime/node/hosts_file.hpp"
#include "embedded/runtime/node/service_rules.hpp"
#include "system/http/server.hpp"
#include "system/io/process/unix_socket.hpp"

namespace rollcall::agent {
namespace {

std::vector<FieldProblem> problems_of_socket(const Settings& settings) {
  const std::string& path = settings.http_socket;
  if (path.starts_with('@') || path.starts_with("unix:") || path.contains(',') ||
      path.size() > io::socket_name_bytes_max) {
    return {{"http-socket", "allowed: the path of a file, with at most 107 bytes and no comma"}};
  }
  if (path.empty() || !settings.http.empty()) return {};
  return {{"http-socket", "the HTTP API is off; also set http, for example to 127.0.0.1:7480"}};
}

using Json = nlohmann::ordered_json;

constexpr std::size_t config_problems_max = 50;

std::string unknown_key_message(const std::string& key) {
  if (key == "config") return "a configuration file cannot name another one; remove this";
  if (const auto ours = instead_of(key); !ours.empty()) return "no such key; " + std::string(ours);
  const std::string_view meant = schema::nearest_key(key);
  if (!meant.empty()) return "no such key; did you mean " + std::string(meant) + "?";
  return "no such key; 'rollcall agent --help' lists them all";
}

std::vector<FieldProblem> problems_of_domain(const std::string& text) {
  const auto domain = discovery::parse_dns_name(text);
  if (domain && std::ranges::all_of(*domain, is_valid_label)) return {};
  return {{"dns-domain",
           "found '" + shown(text) + "'; allowed: a domain, such as rollcall or svc.example.com"}};
}

/// Collects the layers of one configuration.
class Resolver {
 public:
  void add(const RawConfig& layer) {
    problems_.insert(problems_.end(), layer.problems.begin(), layer.problems.end());
    config_.warnings.insert(config_.warnings.end(), layer.warnings.begin(), layer.warnings.end());
    for (const Assignment& assignment : layer.assignments) add(assignment);
  }

  std::expected<Config, ConfigProblems> finish() {
    shorten_default_timeout();
    if (problems_.empty()) check_whole();
    if (problems_.size() > config_problems_max + foreign_keys_) {
      problems_.resize(config_problems_max + foreign_keys_);
      problems_.back().key.clear();
      problems_.back().message = "further problems are not shown";
    }
    if (!problems_.empty()) return std::unexpected(std::move(problems_));
    return std::move(config_);
  }

 private:
  void add(const Assignment& assignment) {
    const Key* const key = schema::find_key(assignment.key);
    if (key == nullptr) {
      if (!instead_of(assignment.key).empty()) ++foreign_keys_;
      problems_.push_back({assignment.origin, assignment.key, unknown_key_message(assignment.key)});
      return;
    }
    const bool was_protected = is_protected_by(*key);
    if (auto assigned = schema::assign(config_.settings, *key, assignment.value); !assigned) {
      const std::string_view advice = instead_of_value(key->name, joined(assignment.value.items));
      if (!advice.empty()) assigned.error().append("; ").append(advice);
      problems_.push_back({assignment.origin, assignment.key, std::move(assigned).error()});
      return;
    }
    if (was_protected && !is_protected_by(*key)) {
      problems_.push_back({assignment.origin, assignment.key,
                           "is empty, which would switch off the protection of " +
                               agent::to_text(config_.origin_of(key->name)) +
                               "; give a value, or remove it there"});
      return;
    }
    config_.origins.insert_or_assign(std::string(key->name), assignment.origin);
    if (key->name == "tag") warn_of_joined_tags(assignment);
  }

  /// A value may have commas, so this cannot be an error.
  void warn_of_joined_tags(const Assignment& tags) {
    if (tags.value.shape == RawValue::Shape::map) return;
    for (const std::string& tag : tags.value.items) {
      if (tag.find('=', tag.find(',')) == std::string::npos) continue;
      config_.warnings.push_back(
          agent::to_text(tags.origin) + ": '" + shown(tag) +
          "' is one tag; for several, repeat --tag, or write a map in a file");
    }
  }

  [[nodiscard]] bool is_protected_by(const Key& key) const {
    return is_protection(key) && !schema::value_text(config_.settings, key).empty();
  }

  /// Who asks only for a shorter interval should not be told that the default timeout is longer.
  void shorten_default_timeout() {
    Settings& settings = config_.settings;
    if (config_.origins.contains("probe-timeout")) return;
    settings.probe_timeout =
        std::min(settings.probe_timeout, schema::probe_pace::longest(settings.probe_interval) / 2);
  }

  void check_whole() {
    const Settings& settings = config_.settings;
    for (const auto& problems :
         {runtime::problems_of(settings), problems_of_domain(settings.dns_domain),
          problems_of_agreement(settings), problems_of_certificate(settings),
          problems_of_handlers(settings), problems_of_socket(settings)}) {
      for (const FieldProblem& problem : problems) problems_.push_back(config_.placed(problem));
    }
  }

  Config config_;
  ConfigProblems problems_;
  /// Another system's file is answered whole, so these do not count against the limit.
  std::size_t foreign_keys_ = 0;
};

/// A word that YAML reads back as the same text without quotes.
bool is_plain_word(const std::string& text) {
  if (parse_duration(text)) return true;
  if (text == "null" || text == "Null" || text == "NULL") return false;
  if (text == "true" || text == "false") return false;
  constexpr std::string_view first = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ/";
  constexpr std::string_view further = "0123456789._/-";
  return !text.empty() && first.contains(text.front()) && std::ranges::all_of(text, [&](char c) {
    return first.contains(c) || further.contains(c);
  });
}

std::string yaml_value(const Json& value) {
  if (value.is_string()) {
    const auto text = value.get<std::string>();
    return is_plain_word(text) ? text : value.dump();
  }
  return value.dump();  // JSON is YAML
}

bool has_no_value(const Json& value) {
  return (value.is_string() && value.get<std::string>().empty()) ||
         (value.is_structured() && value.empty());
}

/// The members that a hosts file names, as text.
std::expected<std::vector<std::string>, ConfigProblem> read_hosts(const std::string& file) {
  const auto found = runtime::read_hosts_file(file);
  if (!found) {
    Origin origin{.source = Origin::Source::file, .name = file};
    origin.line = found.error().line;
    origin.column = origin.line > 0 ? 1 : 0;
    return std::unexpected(ConfigProblem{origin, "hosts", found.error().message});
  }
  std::vector<std::string> hosts;
  for (const HostPort& host : *found) hosts.push_back(peer_text(host));
  return hosts;
}

/// "DURATION|auto, 100ms to 1h".
std::string allowed_text(const Key& key) {
  const std::string range = schema::range_text(key);
  return schema::value_name(key) + (range.empty() ? "" : ", " + range);
}

/// The key of the cluster. One that did not get here must not make an open cluster.
std::expected<std::string, ConfigProblem> key_in(const Environment& environment,
                                                 const std::vector<std::string>& own_variables) {
  const std::string variable = "ROLLCALL_KEY";
  const auto key = environment(variable);
  const bool is_set = key || std::ranges::find(own_variables, variable) != own_variables.end();
  if (is_set && key.value_or("").find_first_not_of(" \t\r\n") == std::string::npos) {
    return std::unexpected(
        ConfigProblem{{.source = Origin::Source::environment, .name = variable},
                      "",
                      "is empty; give it a key, or unset it for members that speak in the open"});
  }
  return key.value_or("");
}

/// Whether a socket at `one` also takes the other's address. [::] includes IPv4.
bool occupies(const Address& one, const Address& other) {
  if (one.port == 0 || one.port != other.port) return false;
  return one.ip == other.ip || (one.is_unspecified() && (!one.is_v4() || other.is_v4()));
}

/// All these listen on TCP.
ConfigProblems shared_ports(const Config& config) {
  ConfigProblems problems;
  std::vector<std::pair<std::string, Address>> taken;
  const Settings& settings = config.settings;
  for (const auto& [key, text] : {std::pair("bind", runtime::bind_of(settings)),
                                  {"http", settings.http},
                                  {"dns", settings.dns},
                                  {"consul-api", settings.consul_api}}) {
    const auto host = parse_host_port(text);
    const auto found = host ? runtime::resolve_now(*host) : runtime::Resolved{};
    if (!found || found->empty()) continue;
    const Address address = found->front();
    for (const auto& [other_key, other] : taken) {
      if (!occupies(address, other) && !occupies(other, address)) continue;
      problems.push_back(
          config.placed({key, "found " + rollcall::to_text(address) + ", but " + other_key +
                                  " has that port too; allowed: a different port for each"}));
    }
    taken.emplace_back(key, address);
  }
  return problems;
}

/// Only what no user could write: the agent may run as another one, and systemd may create
/// directories for it.
ConfigProblems unusable_paths(const Config& config) {
  ConfigProblems problems;
  for (const std::string key : {"data-dir", "log-file", "pid-file"}) {
    const std::string path = schema::value_text(config.settings, *schema::find_key(key));
    const bool wants_directory = key == "data-dir";
    std::error_code error;
    const auto status = std::filesystem::status(path, error);
    const bool is_other_kind = exists(status) && is_directory(status) != wants_directory;
    if (!is_other_kind && error != std::errc::not_a_directory) continue;
    const char* const why = is_directory(status) ? " is a directory; allowed: a file"
                                                 : " has a file where a directory must be";
    problems.push_back(config.placed({key, path + why}, /*may_pass=*/true));
  }
  return problems;
}

std::string_view to_text(Scope scope) {
  return scope == Scope::cluster ? "cluster" : "local";
}
std::string_view to_text(Reload reload) {
  switch (reload) {
    case Reload::at_start:
      return "at start";
    case Reload::on_sighup:
      return "on SIGHUP";
    case Reload::live:
      return "while the cluster runs";
  }
  return "at start";
}

std::expected<Config, ConfigProblems> with_service_files(
    std::expected<Config, ConfigProblems> config) {
  if (!config || config->settings.service_files.empty()) return config;
  if (auto problems = add_service_files(*config); !problems.empty()) {
    return std::unexpected(problems);
  }
  const auto all = runtime::checked_services(config->settings.services);
  if (all) return config;
  return std::unexpected(ConfigProblems{config->placed({"service-files", all.error().message})});
}

/// Members on one machine need different names. A data directory or an identity is bound to the
/// name that it was made for, and the usual ports are those of a machine's only member.
void name_by_port(Config& config, const std::string& port) {
  Settings& settings = config.settings;
  const bool is_usual = port.empty() || port == "8080" || port == "7420";
  if (is_usual || !settings.name.empty() || !settings.data_dir.empty() ||
      !settings.identity_file.empty()) {
    return;
  }
  settings.name = runtime::host_name() + "-" + port;
  config.origins.insert_or_assign("name", Origin{.source = Origin::Source::flag, .name = "port"});
}

void advise_on_dgm_ports(Config& config, const std::string& line) {
  if (line.empty() || config.origins.contains("bind")) return;
  config.warnings.push_back(
      "members listen on port " + std::to_string(default_member_port) +
      " by default; for DGM's ports, give every member the flags that end this line: " + line +
      " -bind :6000" + (config.origins.contains("http") ? "" : " -admin 0.0.0.0:8080") +
      (runtime::defaults_to_loopback(config.settings) ? " --insecure" : ""));
}

/// A power cut or a full disk can empty a file, and with it every protection that it named. A
/// device or a pipe is empty on purpose.
bool is_emptied(const std::string& file) {
  std::error_code not_regular;
  return std::filesystem::file_size(file, not_regular) == 0;
}

std::unexpected<ConfigProblems> refuse_emptied(const std::string& file) {
  return std::unexpected(ConfigProblems{
      {{.source = Origin::Source::file, .name = file},
       "",
       "is empty, as after a failed write, so the agent would run without a key; restore it, or "
       "write {} into it if you want no settings"}});
}

}  // namespace

Origin Config::origin_of(std::string_view key) const {
  const auto found = origins.find(key);
  return found == origins.end() ? Origin{} : found->second;
}

std::expected<Config, ConfigProblems> resolve(const std::vector<RawConfig>& layers) {
  Resolver resolver;
  for (const RawConfig& layer : layers) resolver.add(layer);
  return resolver.finish();
}

std::expected<Config, ConfigProblems> load_config(const ParsedFlags& flags,
                                                  const Environment& environment,
                                                  const std::vector<std::string>& own_variables) {
  std::vector<RawConfig> layers;
  const auto file = flags.config_file ? flags.config_file : environment("ROLLCALL_CONFIG");
  if (file) layers.push_back(read_config_file(*file));
  layers.push_back(read_environment(environment));
  layers.push_back(flags.raw);
  auto config = with_service_files(resolve(layers));
  if (!config) return config;
  for (const auto& sentences :
       {overruled_variables(environment, *config), ignored_variables(own_variables)}) {
    config->warnings.insert(config->warnings.end(), sentences.begin(), sentences.end());
  }
  config->file = file.value_or("");
  config->has_ordered_hosts = flags.hints.has_ordered_hosts;
  name_by_port(*config, flags.hints.port);
  if (config->settings.key_file.empty()) {
    auto key = key_in(environment, own_variables);
    if (!key) return std::unexpected(ConfigProblems{std::move(key).error()});
    if (!key->empty()) {
      config->origins.insert_or_assign(
          "key-file", Origin{.source = Origin::Source::environment, .name = "ROLLCALL_KEY"});
    }
    config->settings.keys = std::move(*key);
  }
  advise_on_dgm_ports(*config, flags.hints.dgm_line);
  if (is_emptied(config->file)) {
    const bool has_key = !config->settings.key_file.empty() || !config->settings.keys.empty();
    if (!has_key) return refuse_emptied(config->file);
    config->warnings.push_back(config->file + " is empty, so any protection that it named is off");
  }
  std::ranges::move(empty_protections(*config, own_variables),
                    std::back_inserter(config->warnings));
  return config;
}

std::expected<Config, ConfigProblems> load_config_file(const std::string& file,
                                                       const RawConfig& above) {
  if (is_emptied(file)) return refuse_emptied(file);
  auto config = with_service_files(resolve({read_config_file(file), above}));
  if (config) {
    std::ranges::move(empty_protections(*config, {}), std::back_inserter(config->warnings));
  }
  return config;
}

std::string dump_yaml(const Config& config) {
  std::string yaml;
  for (const Key& key : schema::all_keys()) {
    const Json value = value_json(config.settings, key);
    // A key without a value, such as a name that is the host's, cannot be written as one.
    // To write the default of begin-after would turn the wait for silent seeds off.
    const bool is_implied = key.name == "begin-after" && !config.origins.contains(key.name);
    if (has_no_value(value) || is_implied) yaml += "# ";
    yaml += std::string(key.name) + ": " + yaml_value(value);
    const Origin origin = config.origin_of(key.name);
    if (origin.source != Origin::Source::built_in) yaml += "  # " + agent::to_text(origin);
    yaml += '\n';
  }
  return escape_unicode_controls(yaml);
}

Json config_json(const Config& config) {
  Json json = Json::object();
  for (const Key& key : schema::all_keys()) {
    json[std::string(key.name)] = value_json(config.settings, key);
  }
  return json;
}

Json config_details_json(const Config& config) {
  Json json = Json::object();
  for (const Key& key : schema::all_keys()) {
    json[std::string(key.name)] = {{"value", value_json(config.settings, key)},
                                   {"default", value_json({}, key)},
                                   {"origin", agent::to_text(config.origin_of(key.name))},
                                   {"allowed", allowed_text(key)},
                                   {"variable", schema::variable_name(key)},
                                   {"scope", to_text(key.scope)},
                                   {"taken", to_text(key.reload)},
                                   {"help", key.help}};
  }
  return json;
}

std::expected<std::vector<std::string>, ConfigProblem> seeds_of(const Config& config) {
  std::vector<std::string> seeds = config.settings.seeds;
  if (config.settings.hosts_file.empty()) return seeds;
  auto hosts = read_hosts(config.settings.hosts_file);
  if (!hosts) return std::unexpected(std::move(hosts).error());
  seeds.insert(seeds.end(), hosts->begin(), hosts->end());
  return seeds;
}

ConfigProblems problems_at_start(const Config& config) {
  ConfigProblems problems = shared_ports(config);
  const Settings& settings = config.settings;
  for (const auto& [key, address] : {std::pair("http", &settings.http),
                                     {"dns", &settings.dns},
                                     {"consul-api", &settings.consul_api}}) {
    if (address->empty()) continue;
    const auto problem = http::Server::problem_of(*address);
    if (!problem) continue;
    const bool may_pass = problem->kind != http::BindError::Kind::bad_address;
    problems.push_back(config.placed({key, problem->message}, may_pass));
  }
  if (const auto seeds = seeds_of(config); !seeds) problems.push_back(seeds.error());
  if (const auto password = registry_password_of(config); !password) {
    problems.push_back(password.error());
  }
  if (const std::string& file = config.settings.token_file; !file.empty()) {
    if (const auto tokens = read_token_file(file); !tokens) {
      problems.push_back(config.placed({"token-file", tokens.error()}));
    }
  }
  if (!config.settings.http_cert_file.empty()) {
    const auto read = read_certificate(config.settings, std::chrono::system_clock::now());
    if (!read) problems.push_back(config.placed(read.error()));
  }
  if (!problems.empty()) return problems;
  const auto checked = runtime::check_options(static_cast<const Options&>(config.settings));
  if (checked && !checked->advertise) return unusable_paths(config);
  const auto own = checked ? runtime::choose_advertise(checked->advertise, checked->bind, {})
                           : std::unexpected(checked.error());
  if (own) return unusable_paths(config);
  const Error& error = own.error();
  return {config.placed({error.field, error.message}, error.code == ErrorCode::cannot_bind)};
}

std::string reference_markdown() {
  std::string text = "| key | value | default | meaning |\n| --- | --- | --- | --- |\n";
  for (const Key& key : schema::all_keys()) {
    std::string value = schema::value_name(key);
    for (std::size_t at = 0; (at = value.find('|', at)) != std::string::npos; at += 2) {
      value.insert(at, "\\");
    }
    const std::string given = schema::value_text({}, key);
    const std::string range = schema::range_text(key);
    text += "| `" + std::string(key.name) + "` | `" + value + "`" +
            (range.empty() ? "" : ", " + range) + " | " + (given.empty() ? "" : "`" + given + "`") +
            " | " + std::string(key.help);
    if (!key.aliases.empty()) {
      text += " Also:";
      for (const std::string_view alias : key.aliases) text += " `" + std::string(alias) + "`";
      text += ".";
    }
    if (key.reload == Reload::live) text += " One of the cluster's settings.";
    if (key.scope == Scope::cluster && key.reload != Reload::live) {
      text += " Should be the same on every member.";
    }
    if (key.reload == Reload::on_sighup) text += " Reread on SIGHUP.";
    text += " |\n";
  }
  return text;
}

}  // namespace rollcall::agent
