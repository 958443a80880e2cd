// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/config/service_files.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "base/documents/documents.hpp"
#include "base/documents/map_reader.hpp"
#include "base/documents/yaml.hpp"
#include "base/letters.hpp"
#include "base/phrases.hpp"
#include "base/text.hpp"
#include "daemon/agent/config/config_services.hpp"
#include "daemon/agent/config/hcl.hpp"
#include "embedded/runtime/node/service_rules.hpp"

namespace rollcall::agent {
namespace {

bool is_empty_node(const YAML::Node& node) {
  return node.IsScalar() ? node.Scalar().empty() : node.size() == 0;
}

/// The items of a list, or a value alone; without the empty ones.
std::vector<YAML::Node> definitions_in(const YAML::Node& value) {
  std::vector<YAML::Node> items;
  if (is_empty_node(value)) return items;
  if (!value.IsSequence()) return {value};
  for (const auto& item : value) {
    if (!is_empty_node(item)) items.push_back(item);
  }
  return items;
}

/// The command must not overwrite a file.
std::string hcl_advice(const std::filesystem::path& file) {
  const auto json = std::filesystem::path(file).replace_extension(".json");
  std::error_code unknown;
  const std::string command = "rollcall config convert " + shell_word(file.string());
  if (exists(json, unknown)) {
    return "it is HCL; remove it once a JSON file has the output of: " + command;
  }
  return "it is HCL; convert it, and then remove it: " + command + " > " +
         shell_word(json.string());
}

class ServiceFiles {
 public:
  explicit ServiceFiles(Config& config) : config_(config) {
    for (const Service& service : config.settings.services) {
      places_.emplace(id_of(service), to_text(config.origin_of("service")));
    }
  }

  void add_path(const std::filesystem::path& path) {
    std::error_code error;
    if (!is_directory(path, error)) return add_file(path);
    std::set<std::filesystem::path> files;
    for (std::filesystem::directory_iterator at(path, error), last; !error && at != last;
         at.increment(error)) {
      // Editors keep their own files beside the real ones.
      if (!at->path().filename().string().starts_with('.')) files.insert(at->path());
    }
    if (error) return refuse(path, {}, "cannot be read: " + error.message());
    for (const auto& file : files) add_by_extension(file);
  }

  void add_alone(const std::string& file, const std::string& text) {
    if (text.size() > bytes_max) {
      return refuse(file, {}, "is longer than " + std::to_string(bytes_max) + " bytes");
    }
    add_text(file, text);
    std::erase_if(checks_, [this](const LooseCheck& one) {
      return !one.definition.service.empty() && !places_.contains(one.definition.service);
    });
  }

  ConfigProblems finish() {
    // A service that was refused would be reported again as missing.
    if (problems_.empty()) {
      for (const LooseCheck& one : checks_) attach(one);
    }
    std::vector<std::string>& skipped = config_.skipped_files;
    config_.warnings.insert(config_.warnings.end(), skipped.begin(), skipped.end());
    if (skipped.size() > problems_max) {
      const std::size_t more = skipped.size() - problems_max + 1;
      skipped.resize(problems_max);
      skipped.back() =
          std::to_string(more) + " more are skipped; 'rollcall config check' lists them";
    }
    return std::move(problems_);
  }

 private:
  /// A check outside a service. Its service may be in a later file.
  struct LooseCheck {
    std::string file;
    documents::Place place;
    RegisterCheck definition;
  };

  static constexpr std::size_t bytes_max = std::size_t{1} << 20U;
  static constexpr std::size_t problems_max = 30;

  static const std::string& id_of(const Service& service) {
    return service.id.empty() ? service.name : service.id;
  }

  void refuse(const std::string& file, documents::Place place, std::string message) {
    if (problems_.size() == problems_max) return;
    problems_.push_back(
        {{.source = Origin::Source::file, .name = file, .line = place.line, .column = place.column},
         "service-files",
         std::move(message)});
  }

  void skip(const std::string& file, const std::string& why) {
    config_.skipped_files.push_back(file + " is skipped; " + why);
  }

  /// Such directories also hold certificates, scripts and backups, which need no warning.
  void add_by_extension(const std::filesystem::path& file) {
    const std::string kind = lower_case(file.extension().string());
    if (kind == ".hcl") return skip(file, hcl_advice(file));
    if (kind != ".json" && kind != ".yaml" && kind != ".yml") return;
    if (kind != file.extension().string()) return skip(file, "rename it to end in " + kind);
    add_file(file);
  }

  void add_file(const std::string& file) {
    std::error_code missing;
    // Reading a pipe could wait for ever.
    if (!std::filesystem::is_regular_file(file, missing) && !missing) {
      return skip(file, "it is not a regular file");
    }
    const auto text = documents::read_text(file, bytes_max);
    if (!text) return refuse(file, {}, text.error());
    if (is_hcl(*text)) return refuse(file, {}, hcl_advice(file));
    add_text(file, *text);
  }

  void add_text(const std::string& file, const std::string& text) {
    const auto root = documents::parse_yaml(text);
    if (!root) return refuse(file, root.error().place, root.error().message);
    if (is_empty_node(*root)) return skip(file, "it is empty");
    if (!root->IsMap()) {
      return refuse(file, {},
                    "allowed: JSON or YAML with the key service, services, check or checks");
    }
    add_document(file, *root);
  }

  void add_document(const std::string& file, const YAML::Node& root) {
    bool has_definition = false;
    std::vector<std::string> ignored;
    for (const auto& entry : root) {
      const std::string key = lower_case(entry.first.Scalar());
      const bool is_check = key == "check" || key == "checks";
      if (!is_check && key != "service" && key != "services") {
        ignored.push_back(shown(key));
        continue;
      }
      for (const YAML::Node& item : definitions_in(entry.second)) {
        has_definition = true;
        is_check ? add_check(file, item) : add_service(file, item);
      }
    }
    if (has_definition && !ignored.empty()) {
      config_.warnings.push_back(
          file + ": these keys are outside any service, and are ignored: " + first_few(ignored));
    }
    if (has_definition) return;
    if (ignored.empty()) return skip(file, "it has no service");
    if (std::ranges::count(ignored, "name") > 0) {
      return skip(file, R"(it has no service; put its fields into {"service": {...}})");
    }
    skip(file,
         "it has no service; if it has Consul's settings, this names rollcall's: rollcall config "
         "check " +
             shell_word(file));
  }

  void add_check(const std::string& file, const YAML::Node& node) {
    const documents::Place place = documents::place_of(node.Mark());
    if (!node.IsMap()) {
      return refuse(file, place, "this is not a check; allowed: a map with name and other fields");
    }
    auto check = check_of(node);
    if (!check) return refuse(file, place, check.error());
    checks_.push_back({file, place, *std::move(check)});
  }

  void attach(const LooseCheck& one) {
    const RegisterCheck& given = one.definition;
    Settings& settings = config_.settings;
    const auto owner = std::ranges::find(settings.services, given.service, id_of);
    const bool is_of_member = given.service.empty();
    if (!is_of_member && owner == settings.services.end()) {
      return refuse(
          one.file, one.place,
          "service_id: found '" + shown(given.service) +
              "'; allowed: the id of a service in the configuration or its service files");
    }
    std::vector<NamedCheck>& checks = is_of_member ? settings.checks : owner->checks;
    checks.push_back(given.check);
    const auto checked =
        is_of_member ? runtime::checked_member(checks) : runtime::checked_service(*owner);
    if (checked) return;
    checks.pop_back();
    refuse(one.file, one.place, checked.error().field + ": " + checked.error().message);
  }

  void add_service(const std::string& file, const YAML::Node& node) {
    const documents::Place place = documents::place_of(node.Mark());
    if (!node.IsMap()) {
      return refuse(file, place,
                    "this is not a service; allowed: a map with name, port and other fields");
    }
    auto service = service_of(node, ServiceSource::service_file);
    if (!service) return refuse(file, place, service.error());
    const auto [first, is_new] =
        places_.emplace(id_of(*service), file + ":" + std::to_string(place.line));
    if (!is_new) {
      return refuse(file, place,
                    "'" + first->first + "' is given twice, first in " + first->second +
                        "; allowed: each id once");
    }
    config_.settings.services.push_back(std::move(*service));
  }

  Config& config_;
  ConfigProblems problems_;
  std::vector<LooseCheck> checks_;
  std::map<std::string, std::string> places_;  // where each id was given
};

}  // namespace

ConfigProblems add_service_files(Config& config) {
  ServiceFiles files(config);
  for (const std::string& path : config.settings.service_files) files.add_path(path);
  return files.finish();
}

ConfigProblems problems_of_service_file(const std::string& name, const std::string& text) {
  Config empty;
  ServiceFiles files(empty);
  files.add_alone(name, text);
  return files.finish();
}

}  // namespace rollcall::agent
