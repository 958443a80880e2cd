// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "base/flags.hpp"
#include "base/text.hpp"
#include "daemon/agent/config/config_sources.hpp"
#include "daemon/agent/config/foreign_names.hpp"

namespace rollcall::agent {
namespace {

constexpr const char* summary =
    "Run one member of a cluster, with its HTTP API, until a signal stops it.";
constexpr const char* footer =
    "Durations: 250ms, 1s, 2m. Each flag is also a key of the file (--config) and an environment\n"
    "variable ROLLCALL_<KEY>. Flags override the environment, which overrides the file.\n"
    "On SIGTERM or SIGINT the agent leaves the cluster and exits; SIGUSR2 does that for a "
    "restart,\n"
    "which keeps its services in lookups. SIGHUP reloads services and handlers, and reopens the "
    "log.\n"
    "Other systems' flags work too: -port PORT, -control-port PORT, -foreground, -h FILE,\n"
    "-d SECONDS and -c SECONDS. So do NODE_ID, NODE_IP, NODE_PORT, SEED_NODES and SERVICES.";

/// "http.allow_get_mutations" is --http-allow-get-mutations.
std::string flag_name(std::string_view name) {
  std::string flag(name);
  std::ranges::replace(flag, '_', '-');
  std::ranges::replace(flag, '.', '-');
  return flag;
}

bool is_plain_switch(const Key& key) {
  const auto* const field = std::get_if<schema::SwitchField>(&key.field);
  return field != nullptr && field->on == "true";
}

/// "--join,--introducer,--seeds"
std::string option_names(const Key& key) {
  std::string names = "--" + flag_name(key.name);
  if (flag_name(key.name) != key.name) names += ",--" + std::string(key.name);
  for (const std::string_view alias : key.aliases) names += ",--" + flag_name(alias);
  return names;
}

/// "Each member is probed about once in this time. 50ms to 10m; default: 1s."
std::string help_of(const Key& key) {
  std::string help(key.help);
  const std::string given = schema::value_text({}, key);
  const bool says_default = help.contains("efault:");
  const bool has_default = !given.empty() && !says_default && !is_plain_switch(key);
  const std::string range = schema::range_text(key);
  if (!range.empty()) help += " " + range;
  if (has_default) help += (range.empty() ? " Default: " : "; default: ") + given;
  if (!range.empty() || has_default) help += ".";
  return help;
}

/// --probe_interval is --probe-interval, as in a file.
std::optional<KnownFlag> find_agent_flag(const std::string& name) {
  if (name == "h" || name == "help") return KnownFlag{.name = "help"};
  if (name == "config") return KnownFlag{.name = name, .takes_value = true};
  const Key* const key = schema::find_key(name);
  if (key == nullptr) return std::nullopt;
  return KnownFlag{.name = flag_name(name), .takes_value = !is_plain_switch(*key)};
}

void shape(CLI::Option* option, const std::string& value) {
  option->type_size(1)->expected(1)->type_name(value)->allow_extra_args(false);
  option->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
}

CLI::Option* add_config_flag(CLI::App& app) {
  CLI::Option* const option = app.add_option("--config");
  option->description("A YAML or JSON file with more settings.");
  shape(option, "FILE");
  return option;
}

CLI::Option* add_key_flag(CLI::App& app, const Key& key) {
  CLI::Option* const option =
      is_plain_switch(key) ? app.add_flag(option_names(key)) : app.add_option(option_names(key));
  option->description(help_of(key));
  if (is_plain_switch(key)) {
    option->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
  } else {
    shape(option, schema::value_name(key));
  }
  return option;
}

/// The command line as CLI11 knows it. What it finds is understood later, by the schema.
class FlagParser {
 public:
  FlagParser() : app_(summary, "rollcall agent") {
    app_.footer(footer);
    app_.allow_extras();
    config_ = add_config_flag(app_);
    for (const Key& key : schema::all_keys()) {
      options_.emplace_back(&key, add_key_flag(app_, key));
    }
  }

  ParsedFlags parse(const std::vector<std::string>& arguments) {
    ParsedFlags parsed;
    OwnFlags own = with_own_flags(arguments, find_agent_flag);
    parsed.hints = std::move(own.hints);
    auto words = normalize_flags(own.words, find_agent_flag);
    if (!words) {
      parsed.raw.problems.push_back({flag(""), "", std::move(words).error()});
      return parsed;
    }
    std::ranges::reverse(*words);  // as CLI11 wants them
    app_.set_help_flag("--help");  // with -h, a mistyped -htp would ask for help
    try {
      app_.parse(*std::move(words));
    } catch (const CLI::CallForHelp&) {
      parsed.help = true;
      return parsed;
    } catch (const CLI::ParseError& error) {
      parsed.raw.problems.push_back({flag(""), "", error.what()});
      return parsed;
    }
    collect(parsed);
    return parsed;
  }
  std::string help() { return app_.help(); }

 private:
  static Origin flag(std::string name) {
    return {.source = Origin::Source::flag, .name = std::move(name)};
  }

  void collect(ParsedFlags& parsed) {
    if (config_->count() > 1) {
      parsed.raw.problems.push_back({flag("config"), "config", "given twice; allowed: once"});
    }
    if (config_->count() > 0) parsed.config_file = config_->results().back();
    for (const auto& [key, option] : options_) {
      if (option->count() == 0) continue;
      parsed.raw.assignments.push_back({.key = std::string(key->name),
                                        .value = {RawValue::Shape::scalar, option->results()},
                                        .origin = flag(flag_name(key->name))});
    }
    for (const std::string& extra : app_.remaining()) add_extra(parsed.raw, extra);
  }

  /// An unknown flag becomes an assignment to an unknown key, which is refused with all others.
  /// What stands behind it may be its value, and is passed over.
  static void add_extra(RawConfig& raw, const std::string& extra) {
    const std::size_t begin = std::min(extra.find_first_not_of('-'), extra.size());
    const std::string name = extra.substr(begin, extra.find('=') - begin);
    if (begin > 0 && find_agent_flag(name)) {
      // An assignment would empty a list.
      raw.problems.push_back({flag(name), name, "found more than two dashes, or '--', before it"});
    } else if (begin > 0 && extra.size() > 1) {
      raw.assignments.push_back({.key = name, .value = {}, .origin = flag(name)});
    } else if (raw.assignments.empty() || !raw.assignments.back().value.items.empty()) {
      const bool is_switch = parse_switch(extra, "true", "false").has_value();
      const std::string advice =
          is_switch ? "give the value of a flag such as --daemon after '=', as in --daemon=" + extra
                    : "'rollcall agent --help' lists them all";
      raw.problems.push_back(
          {flag(""), "", "'" + shown(extra) + "' is not a flag of agent; " + advice});
    }
  }

  CLI::App app_;
  CLI::Option* config_ = nullptr;
  std::vector<std::pair<const Key*, CLI::Option*>> options_;
};

}  // namespace

ParsedFlags parse_flags(const std::vector<std::string>& arguments) {
  return FlagParser().parse(arguments);
}

bool are_agent_flags(const std::vector<std::string>& words) {
  const ParsedFlags parsed = parse_flags(words);
  const auto is_known = [](const Assignment& one) {
    return schema::find_key(one.key) != nullptr || one.key == "t";  // which the agent explains
  };
  return !words.empty() && !parsed.help && parsed.raw.problems.empty() &&
         std::ranges::all_of(parsed.raw.assignments, is_known);
}

void add_flags(CLI::App& command) {
  command.footer(footer);
  add_config_flag(command);
  for (const Key& key : schema::all_keys()) add_key_flag(command, key);
}

std::string help_text() {
  return FlagParser().help();
}

}  // namespace rollcall::agent
