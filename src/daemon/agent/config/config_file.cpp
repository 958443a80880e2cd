// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/config_file.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <nlohmann/json.hpp>
#include <yaml-cpp/yaml.h>

#include "base/documents/documents.hpp"
#include "base/documents/map_reader.hpp"
#include "base/documents/yaml.hpp"
#include "base/letters.hpp"
#include "base/text.hpp"
#include "daemon/agent/config/config_protections.hpp"
#include "daemon/agent/config/config_services.hpp"
#include "daemon/agent/config/config_yaml.hpp"
#include "daemon/agent/config/foreign_keys.hpp"
#include "daemon/agent/config/hcl.hpp"

namespace rollcall::agent {
namespace {

constexpr std::size_t file_bytes_max = std::size_t{1} << 20U;
/// "http.allow_get_mutations" is the deepest there is.
constexpr int depth_max = 4;
/// Far more than there are settings. Aliases can make a small file hold many more.
constexpr std::size_t file_entries_max = 200;

Origin file_origin(const std::string& file, documents::Place place) {
  return {.source = Origin::Source::file, .name = file, .line = place.line, .column = place.column};
}

/// Such a key gets one answer, whatever its value is. But `bootstrap: {expect: 3}` is ours.
bool is_foreign_entry(const std::string& name, const YAML::Node& value) {
  if (schema::find_key(name) != nullptr || instead_of(name).empty()) return false;
  // NOLINTNEXTLINE(modernize-use-ranges): yaml-cpp's iterators predate ranges
  return !value.IsMap() || std::none_of(value.begin(), value.end(), [&name](const auto& entry) {
    return schema::find_key(name + "." + entry.first.Scalar()) != nullptr;
  });
}

/// Walks through a parsed file and notes every key with its place.
class Flattener {
 public:
  explicit Flattener(std::string file) : file_(std::move(file)) {}

  void add_root(const YAML::Node& root) {
    if (root.IsNull()) return;  // an empty file
    if (!root.IsMap()) {
      return problem(root.Mark(), "", "expected a map; allowed: lines of the form key: value");
    }
    add_map(root, "", 0);
  }
  EmbeddedConfig take() { return {std::move(raw_), std::move(values_)}; }
  void problem(const YAML::Mark& mark, std::string key, std::string message) {
    raw_.problems.push_back({origin(mark), std::move(key), std::move(message)});
  }

 private:
  [[nodiscard]] Origin origin(const YAML::Mark& mark) const {
    return file_origin(file_, documents::place_of(mark));
  }

  void add_map(const YAML::Node& map, const std::string& prefix, int depth) {
    for (const auto& entry : map) {
      if (++entries_ == file_entries_max) {
        problem(entry.first.Mark(), "",
                "found more keys than there are settings; the rest is not read");
      }
      if (entries_ >= file_entries_max) return;
      if (!entry.first.IsScalar()) {
        problem(entry.first.Mark(), prefix,
                entry.first.IsMap()
                    ? "found {{ }}, as in a template that was not filled in; allowed: a value"
                    : "found a key that is not a plain word");
        continue;
      }
      add_entry(prefix + entry.first.Scalar(), entry.first.Mark(), entry.second, depth);
    }
  }

  void add_entry(const std::string& name, const YAML::Mark& mark, const YAML::Node& value,
                 int depth) {
    if (is_foreign_entry(name, value)) {
      values_.emplace(name, value);
      raw_.assignments.push_back({name, {}, origin(mark)});
      return add_lost_restrictions(name, value);
    }
    const Key* const key = schema::find_key(name);
    const bool takes_map = key != nullptr && schema::takes_pairs(*key);
    const bool takes_services =
        key != nullptr && std::holds_alternative<schema::ServiceListField>(key->field);
    // An empty map continues no name, so the setting would vanish.
    const bool is_empty_protection = key != nullptr && is_protection(*key) && value.size() == 0;
    if (value.IsMap() && !takes_map && !takes_services && !is_empty_protection) {
      if (depth >= depth_max) return problem(mark, name, "maps are nested too deeply");
      return add_map(value, name + ".", depth + 1);
    }
    // One key under two spellings is given twice as well.
    const auto [first, is_new] =
        seen_.emplace(key != nullptr ? std::string(key->name) : name, name);
    if (!is_new) {
      const std::string other = first->second == name ? "" : ", also as " + first->second;
      return problem(mark, name, "given twice in this file" + other + "; allowed: once");
    }
    auto raw = takes_services && !value.IsScalar() && !value.IsNull() ? raw_services(name, value)
                                                                      : raw_value(value, key);
    if (!raw) return problem(mark, name, std::move(raw).error());
    values_.emplace(name, value);
    raw_.assignments.push_back({name, std::move(*raw), origin(mark)});
  }

  /// The few keys within a foreign one that have their own answer, unless they are switched off.
  /// Converters from HCL wrap the map in a list.
  void add_lost_restrictions(const std::string& name, const YAML::Node& value) {
    const YAML::Node map = value.IsSequence() && value.size() == 1 ? value[0] : value;
    if (!map.IsMap()) return;
    for (const auto& entry : map) {
      const std::string inner = name + "." + entry.first.Scalar();
      const std::string_view advice = instead_of(inner);
      const bool is_on = entry.second.IsScalar() ? lower_case(entry.second.Scalar()) != "false"
                                                 : entry.second.size() > 0;
      if (!is_on || advice.empty() || advice == instead_of(name)) continue;
      raw_.assignments.push_back({inner, {}, origin(entry.first.Mark())});
    }
  }

  static std::expected<RawValue, std::string> raw_value(const YAML::Node& value, const Key* key) {
    if (value.IsScalar()) return RawValue{RawValue::Shape::scalar, {value.Scalar()}, {}};
    if (value.IsSequence()) return raw_list(value);
    if (value.IsMap()) return raw_map(value, key);
    return std::unexpected("has no value; give one, or remove the line");
  }

  /// NAME:PORT, or a map with more to say; one alone need not be in a list. Each that is wrong is
  /// named.
  std::expected<RawValue, std::string> raw_services(const std::string& name,
                                                    const YAML::Node& value) {
    RawValue raw{RawValue::Shape::list, {}, {}};
    if (value.IsMap()) {
      add_service(name, value, 1, raw);
      return raw;
    }
    int number = 0;
    for (const auto& item : value) add_service(name, item, ++number, raw);
    return raw;
  }

  void add_service(const std::string& name, const YAML::Node& item, int number, RawValue& raw) {
    const std::string which = "service " + std::to_string(number) + ": ";
    if (item.IsScalar()) {
      raw.items.push_back(item.Scalar());
    } else if (!item.IsMap()) {
      problem(item.Mark(), name,
              which +
                  "this is not a service; allowed: NAME:PORT, or a map with name, port and other "
                  "fields");
    } else if (auto service = service_of(item, ServiceSource::configuration)) {
      raw.services.push_back(std::move(*service));
    } else {
      problem(item.Mark(), name, which + service.error());
    }
  }

  static std::expected<RawValue, std::string> raw_list(const YAML::Node& list) {
    RawValue raw{RawValue::Shape::list, {}, {}};
    for (const auto& item : list) {
      if (item.IsNull()) {
        return std::unexpected("found an item without a value; give one, or remove its dash");
      }
      // "[::1]:7420" is a map too, whose key is a list.
      if (item.IsMap() && item.size() > 0 && item.begin()->first.IsScalar()) {
        return std::unexpected(
            "found KEY: VALUE in a list; allowed: plain words, or for tags and handlers KEY: VALUE "
            "without a dash");
      }
      if (!item.IsScalar()) {
        return std::unexpected(
            "found a list of lists; allowed: plain words, and IPv6 addresses in quotes");
      }
      raw.items.push_back(item.Scalar());
    }
    return raw;
  }

  static std::expected<RawValue, std::string> raw_map(const YAML::Node& map, const Key* key) {
    const bool takes_lists =
        key != nullptr && std::holds_alternative<schema::HandlerMapField>(key->field);
    RawValue raw{RawValue::Shape::map, {}, {}};
    std::set<std::string> names;
    for (const auto& entry : map) {
      if (entry.first.IsScalar() && entry.second.IsNull()) {
        return std::unexpected(
            "found '" + shown(entry.first.Scalar()) +
            "' without a value; allowed: KEY: VALUE, with a space after the colon, or KEY: ''");
      }
      const bool is_list = takes_lists && entry.second.IsSequence();
      if (!entry.first.IsScalar() || (!entry.second.IsScalar() && !is_list)) {
        return std::unexpected("found a nested value; allowed: KEY: VALUE, both plain words");
      }
      const std::string& name = entry.first.Scalar();
      if (name.find('=') != std::string::npos) {
        return std::unexpected("found '" + name + "'; allowed: a key without '='");
      }
      if (!names.insert(name).second) {
        return std::unexpected("found '" + name + "' twice; allowed: once");
      }
      auto values = is_list ? raw_list(entry.second)
                            : RawValue{RawValue::Shape::scalar, {entry.second.Scalar()}, {}};
      if (!values) return values;
      for (const std::string& one : values->items) raw.items.push_back((name + "=").append(one));
    }
    return raw;
  }

  std::string file_;
  RawConfig raw_;
  std::map<std::string, YAML::Node> values_;
  std::size_t entries_ = 0;
  std::map<std::string, std::string> seen_;  // the spelling of each key
};

RawConfig unreadable(const std::string& file, std::string message, documents::Place place = {}) {
  return {.problems = {{file_origin(file, place), "", std::move(message)}}};
}

/// Its keys are read all the same, so that one answer has all that must change.
RawConfig refuse_hcl(const nlohmann::ordered_json& document, const std::string& file) {
  RawConfig raw = unreadable(file,
                             "this is HCL; allowed: YAML or JSON, with lines of the form key: "
                             "value ('rollcall config convert' prints it as JSON)");
  if (const auto root = documents::parse_yaml(document.dump())) {
    raw.assignments = parse_config_map(*root).raw.assignments;
  }
  for (Assignment& one : raw.assignments) one.origin = file_origin(file, {});
  return raw;
}

}  // namespace

std::string to_text(const Origin& origin) {
  switch (origin.source) {
    case Origin::Source::built_in:
      return "default";
    case Origin::Source::file:
      if (origin.line == 0) return origin.name;
      return origin.name + ":" + std::to_string(origin.line) + ":" + std::to_string(origin.column);
    case Origin::Source::environment:
      return "environment variable " + origin.name;
    case Origin::Source::flag:
      return origin.name.empty() ? "command line" : "flag --" + origin.name;
    case Origin::Source::cluster:
      return "the cluster, " + origin.name;
  }
  return {};
}

std::string to_text(const ConfigProblem& problem) {
  const std::string where = to_text(problem.where);
  if (problem.key.empty()) return where + ": " + problem.message;
  // A flag is named by its place already.
  const bool is_named =
      problem.where.source == Origin::Source::flag && problem.where.name == problem.key;
  return where + ": " + (is_named ? "" : problem.key + ": ") + problem.message;
}

EmbeddedConfig parse_config_map(const YAML::Node& map) {
  Flattener flattener("");
  flattener.add_root(map);
  return flattener.take();
}

RawConfig parse_config_text(const std::string& text, const std::string& file) {
  if (const auto hcl = parse_hcl(text); hcl && !hcl->empty()) return refuse_hcl(*hcl, file);
  const auto root = documents::parse_yaml(text);
  // A template of HCL does not parse.
  if (file.ends_with(".hcl") && (!root || root->IsScalar())) return refuse_hcl({}, file);
  if (!root) return unreadable(file, root.error().message, root.error().place);
  Flattener flattener(file);
  flattener.add_root(*root);
  RawConfig raw = flattener.take().raw;
  if (raw.problems.empty()) raw.problems = swallowed_protections(text, file, raw);
  return raw;
}

RawConfig read_config_file(const std::string& file) {
  const auto text = documents::read_text(file, file_bytes_max);
  if (!text) {
    return unreadable(file, text.error() + "; name a YAML or JSON file that this user may read");
  }
  return parse_config_text(*text, file);
}

}  // namespace rollcall::agent
