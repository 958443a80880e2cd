// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/remote/inventory.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdlib>
#include <optional>
#include <ranges>
#include <set>
#include <string_view>
#include <utility>

#include <yaml-cpp/yaml.h>

#include "base/address.hpp"
#include "base/documents/documents.hpp"
#include "base/documents/map_reader.hpp"
#include "base/documents/values.hpp"
#include "base/documents/yaml.hpp"
#include "base/peer_address.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "base/written_path.hpp"
#include "daemon/agent/config/config_yaml.hpp"

namespace rollcall::cli {
namespace {

using documents::MapReader;
using documents::Problems;

constexpr std::size_t inventory_bytes_max = std::size_t{1} << 20U;
constexpr std::size_t ssh_port_max = 65'535;
constexpr std::array<std::string_view, 6> inventory_keys = {"cluster",    "program",  "package",
                                                            "ssh-config", "settings", "hosts"};
constexpr std::array<std::string_view, 5> host_keys = {"name", "ssh", "address", "program",
                                                       "settings"};
/// What the inventory says itself, and where the files are on every host.
constexpr std::array<std::pair<std::string_view, std::string_view>, 5> own_settings = {{
    {"cluster", "write 'cluster:' at the top of the inventory"},
    {"name", "write 'name:' beside 'settings:' of the host"},
    {"key-file", "the key is always in /etc/rollcall/cluster.key"},
    {"token-file", "the tokens are always in /etc/rollcall/tokens"},
    {"data-dir", "the data is always in /var/lib/rollcall"},
}};

documents::Read<std::string> read_name(std::string_view text) {
  if (is_valid_name(text)) return std::string(text);
  return std::unexpected("found '" + shown(text) + "'; allowed: " + std::string(name_rule));
}

/// A word for a command line: it must not be read as a flag.
documents::Read<std::string> read_inventory_word(std::string_view text) {
  const bool is_word = !text.empty() && !text.starts_with('-') &&
                       text.find_first_of(" \t\r\n'\"") == std::string_view::npos;
  if (is_word) return std::string(text);
  return std::unexpected("found '" + shown(text) +
                         "'; allowed: a host, without spaces, quotes or a leading '-'");
}

documents::Read<std::string> read_host_address(std::string_view text) {
  if (parse_host_port(text, default_member_port)) return read_inventory_word(text);
  return std::unexpected("found '" + shown(text) +
                         "'; allowed: a host name, or a whole IP address without leading zeros");
}

/// ssh would take 10.0.0.010 for 10.0.0.8. Any other word may be an alias in its configuration.
documents::Read<std::string> read_ssh_host(std::string_view target) {
  const std::string_view host = target.substr(target.rfind('@') + 1);
  const bool is_numeric =
      host.contains('.') && host.find_first_not_of("0123456789.") == std::string_view::npos;
  if (is_numeric) return read_host_address(host);
  return std::string(host);
}

/// A file on this machine, where the home directory is known.
documents::Read<std::filesystem::path> read_local_path(std::string_view text) {
  if (text.empty()) return std::unexpected("found nothing; allowed: a file");
  std::string path(text);
  const char* const home = std::getenv("HOME");
  for (const std::string_view prefix : {"~/", "$HOME/", "${HOME}/"}) {
    if (home != nullptr && text.starts_with(prefix)) path.replace(0, prefix.size() - 1, home);
  }
  const std::string_view rule = broken_path_rule(path);
  if (rule.empty()) return path;
  return std::unexpected("found '" + shown(text) + "'; allowed: " + std::string(rule));
}

/// On one line: whatever is inside a flow collection is written in flow style too.
std::string yaml_of(YAML::Node node) {
  node.SetStyle(YAML::EmitterStyle::Flow);
  YAML::Emitter out;
  out << node;
  return out.c_str();
}

class InventoryReader {
 public:
  InventoryReader(std::filesystem::path directory, std::filesystem::path own_program,
                  Problems& problems)
      : directory_(std::move(directory)),
        program_(std::move(own_program)),
        problems_(problems) {}

  void read(const YAML::Node& root, Inventory& inventory) {
    const MapReader top(root, "", inventory_keys, problems_);
    top.read("cluster", inventory.cluster, read_name);
    read_path(top, "program", program_);
    read_path(top, "package", inventory.package);
    read_path(top, "ssh-config", inventory.ssh_config);
    has_package_ = top.has("package");
    if (top.has("program") && has_package_) {
      top.problem("package", "found beside 'program'; allowed: one of the two");
    }
    read_settings(top, settings_);
    const YAML::Node* const hosts = top.find("hosts");
    if (hosts != nullptr && (hosts->IsScalar() || hosts->IsMap())) {
      top.problem("hosts", "this is not a list; allowed: a list of hosts, as in [db1, db2, db3]");
      return;
    }
    if (hosts == nullptr || !hosts->IsSequence() || hosts->size() == 0) {
      top.problem("hosts", "found none; allowed: a list of hosts, as in [db1, db2, db3]");
      return;
    }
    if (hosts->size() > remote_hosts_max) {
      top.problem("hosts", "found " + std::to_string(hosts->size()) + "; allowed: at most " +
                               std::to_string(remote_hosts_max));
      return;
    }
    for (const YAML::Node& node : *hosts) {
      const std::string path = "hosts[" + std::to_string(inventory.hosts.size()) + "]";
      inventory.hosts.push_back(read_host(node, path));
      if (const auto target = read_ssh_host(inventory.hosts.back().ssh); !target) {
        problems_.push_back({documents::place_of(node.Mark()), path, target.error()});
      }
    }
  }

 private:
  void read_path(const MapReader& map, std::string_view key, std::filesystem::path& path) const {
    map.read(key, path, [&](std::string_view text) -> documents::Read<std::filesystem::path> {
      // Whether it is there matters only to the commands that install it.
      auto file = read_local_path(text);
      if (file) *file = directory_ / *file;
      return file;
    });
  }

  void read_settings(const MapReader& map, GivenSettings& settings) const {
    const YAML::Node* const node = map.find("settings");
    if (node == nullptr || node->IsNull()) return;
    if (!node->IsMap()) {
      map.problem("settings",
                  "found no map; allowed: settings of an agent, as in {log-level: debug}");
      return;
    }
    const agent::EmbeddedConfig config = agent::parse_config_map(*node);
    for (const agent::ConfigProblem& problem : config.raw.problems) {
      problems_.push_back({{problem.where.line, problem.where.column},
                           map.path_of("settings") + (problem.key.empty() ? "" : "." + problem.key),
                           problem.message});
    }
    for (const agent::Assignment& given : config.raw.assignments) {
      // By its main name, so that a host overrides a setting however either is spelt.
      const schema::Key* const known = schema::find_key(given.key);
      const std::string key = known == nullptr ? given.key : std::string(known->name);
      const documents::Place place{given.origin.line, given.origin.column};
      const auto* const own =
          std::ranges::find_if(own_settings, [&](const auto& one) { return one.first == key; });
      if (own != own_settings.end()) {
        problems_.push_back({place, map.path_of("settings") + "." + key,
                             "cannot be set here; " + std::string(own->second)});
        continue;
      }
      settings.insert_or_assign(key, GivenSetting{yaml_of(config.values.at(given.key)), place});
    }
  }

  RemoteHost read_host(const YAML::Node& node, const std::string& path) {
    RemoteHost host{.program = program_, .settings = settings_};
    if (node.IsScalar()) {
      take_name(node.Scalar(), documents::place_of(node.Mark()), path, host);
      host.ssh = host.name;
      return host;
    }
    const MapReader map(node, path, host_keys, problems_);
    if (!node.IsMap()) return host;
    if (const YAML::Node* const name = map.find("name"); name != nullptr && name->IsScalar()) {
      take_name(name->Scalar(), documents::place_of(name->Mark()), path + ".name", host);
    } else {
      map.problem("name", "found none; allowed: the host's name, which is also the member's");
    }
    host.ssh = host.name;
    map.read("ssh", host.ssh, read_inventory_word);
    split_port(map, host);
    remove_brackets(map, host);
    map.read("address", host.address, read_host_address);
    if (map.has("program") && has_package_) {
      map.problem("program", "found beside a 'package' for all hosts; allowed: one of the two");
    }
    read_path(map, "program", host.program);
    read_settings(map, host.settings);
    return host;
  }

  void take_name(const std::string& text, documents::Place place, const std::string& path,
                 RemoteHost& host) {
    const auto name = read_name(text);
    if (!name) {
      problems_.push_back({place, path, name.error()});
    } else if (!names_.insert(*name).second) {
      problems_.push_back({place, path, "found '" + *name + "' again; allowed: each host once"});
    } else {
      host.name = *name;
    }
  }

  /// ssh takes an IPv6 address without them.
  static void remove_brackets(const MapReader& map, RemoteHost& host) {
    const std::size_t begin = host.ssh.rfind('@') + 1;
    if (host.ssh[begin] != '[') return;
    const std::string inner = host.ssh.substr(begin + 1, host.ssh.size() - begin - 2);
    if (!host.ssh.ends_with(']') || !read_inventory_word(inner)) {
      return map.problem("ssh", "found '" + shown(host.ssh) + "'; allowed: as in [fd00::1]:2222");
    }
    host.ssh = host.ssh.substr(0, begin) + inner;
  }

  /// "admin@db2:2222" or "[fd00::1]:2222". Several colons otherwise: IPv6 without a port.
  static void split_port(const MapReader& map, RemoteHost& host) {
    const std::size_t colon = host.ssh.rfind(':');
    if (colon == std::string::npos) return;
    if (colon != host.ssh.find(':') && host.ssh[colon - 1] != ']') return;
    const std::string_view text = std::string_view(host.ssh).substr(colon + 1);
    const auto port = documents::read_count(text, 1, ssh_port_max);
    if (!port) {
      map.problem("ssh", "the port: " + port.error());
      return;
    }
    host.ssh_port = static_cast<std::uint16_t>(*port);
    host.ssh.resize(colon);
  }

  std::filesystem::path directory_;
  std::filesystem::path program_;
  GivenSettings settings_;
  bool has_package_ = false;
  std::set<std::string> names_;
  Problems& problems_;
};

/// "[databases]", or "db1 ansible_host=10.0.0.1".
bool has_ansible_ini_line(std::string_view text) {
  return std::ranges::any_of(std::views::split(text, '\n'), [](const auto& part) {
    const std::string_view line(part.begin(), part.end());
    const std::string_view content = trim(line.substr(0, line.find('#')));
    return (line.starts_with('[') && content.ends_with(']') && !content.contains(',')) ||
           (content.contains("ansible_") && content.contains('='));
  });
}

bool has_ansible_groups(const YAML::Node& root) {
  if (root["hosts"]) return false;
  bool has_group = false;
  for (const auto& entry : root) {
    const YAML::Node& group = entry.second;
    if (entry.first.Scalar() == "settings" || !group.IsMap()) continue;
    has_group = has_group || group["hosts"] || group["children"];
  }
  return has_group;
}

/// Only Ansible can expand its ranges, groups and variable files.
std::string ansible_advice(const std::string& file) {
  return "this is an Ansible inventory; convert it with: ansible-inventory -i " + shell_word(file) +
         R"jq( --list | jq '(._meta.hostvars | map_values(with_entries(.key |= )jq"
         R"jq(sub("_ssh_"; "_")))) as $v | {hosts: [[.[].hosts[]?] | unique[] | )jq"
         R"jq({name: ., ssh: ([([$v[.].ansible_user // empty, $v[.].ansible_host // .] | )jq"
         R"jq(.[-1] |= if contains(":") then "[\(.)]" else . end | join("@")), )jq"
         R"jq($v[.].ansible_port // empty] | join(":"))}]}' > rollcall-hosts.json)jq";
}

}  // namespace

std::expected<Inventory, Problems> parse_inventory(const std::string& text, const std::string& file,
                                                   const std::filesystem::path& own_program) {
  const auto root = documents::parse_yaml(text);
  if (root && root->IsMap() ? has_ansible_groups(*root)
                            : has_ansible_ini_line(text) || text.contains("$ANSIBLE_VAULT")) {
    return std::unexpected(Problems{{.message = ansible_advice(file)}});
  }
  if (!root) return std::unexpected(Problems{root.error()});
  Inventory inventory{.file = file};
  Problems problems;
  const std::filesystem::path directory = std::filesystem::absolute(file).parent_path();
  InventoryReader(directory, own_program, problems).read(*root, inventory);
  if (!problems.empty()) return std::unexpected(std::move(problems));
  return inventory;
}

std::expected<Inventory, Problems> read_inventory(const std::string& file,
                                                  const std::filesystem::path& own_program) {
  const auto text = documents::read_text(file, inventory_bytes_max);
  if (!text) return std::unexpected(Problems{{{}, "", text.error()}});
  return parse_inventory(*text, file, own_program);
}

}  // namespace rollcall::cli
