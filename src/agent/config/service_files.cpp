// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/config/service_files.hpp"

#include <filesystem>
#include <map>
#include <set>

#include "agent/config/config_services.hpp"
#include "base/letters.hpp"
#include "base/phrases.hpp"
#include "base/text.hpp"
#include "documents/documents.hpp"
#include "documents/map_reader.hpp"
#include "documents/yaml.hpp"

namespace rollcall::agent {
namespace {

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
    for (const auto& file : files) {
      const std::string kind = file.extension();
      if (kind == ".json" || kind == ".yaml" || kind == ".yml") add_file(file);
      if (kind == ".hcl") {
        config_.warnings.push_back(file.string() +
                                   " is skipped; service files must be JSON or YAML");
      }
    }
  }
  ConfigProblems take() { return std::move(problems_); }

 private:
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

  void add_file(const std::string& file) {
    const auto text = documents::read_text(file, bytes_max);
    if (!text) return refuse(file, {}, text.error());
    const auto root = documents::parse_yaml(*text);
    if (!root) return refuse(file, root.error().place, root.error().message);
    if (!root->IsMap()) {
      return refuse(file, {}, "allowed: JSON or YAML with the key service or services");
    }
    const std::size_t before = config_.settings.services.size();
    std::vector<std::string> skipped;
    for (const auto& entry : *root) {
      const std::string key = lower_case(entry.first.Scalar());
      if (key == "check" || key == "checks") {
        refuse(file, documents::place_of(entry.first.Mark()),
               "found a check outside a service; allowed: checks in a service");
      }
      if (key != "service" && key != "services") {
        skipped.push_back(shown(key));
        continue;
      }
      if (entry.second.IsSequence()) {
        for (const auto& item : entry.second) add_service(file, item);
      } else {
        add_service(file, entry.second);
      }
    }
    if (config_.settings.services.size() == before) {
      config_.warnings.push_back(file + " is skipped; it has no service");
    } else if (!skipped.empty()) {
      config_.warnings.push_back(
          file + ": these keys are outside any service, and are ignored: " + first_few(skipped));
    }
  }

  void add_service(const std::string& file, const YAML::Node& node) {
    const documents::Place place = documents::place_of(node.Mark());
    if (!node.IsMap()) {
      return refuse(file, place,
                    "this is not a service; allowed: a map with name, port and other fields");
    }
    auto service = service_of(node);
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
  std::map<std::string, std::string> places_;  // where each id was given
};

}  // namespace

ConfigProblems add_service_files(Config& config) {
  ServiceFiles files(config);
  for (const std::string& path : config.settings.service_files) files.add_path(path);
  return files.take();
}

}  // namespace rollcall::agent
