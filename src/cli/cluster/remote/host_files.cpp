// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/remote/host_files.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <map>
#include <optional>

#include <yaml-cpp/yaml.h>

#include "base/address.hpp"
#include "base/founding.hpp"
#include "base/ids.hpp"
#include "cli/cluster/remote/host_facts.hpp"
#include "cli/cluster/remote/ssh.hpp"
#include "cli/install/machine_unit.hpp"
#include "daemon/agent/config/config.hpp"
#include "daemon/agent/config/config_file.hpp"
#include "protocol/seal/token.hpp"

namespace rollcall::cli {
namespace {

using documents::Problems;

constexpr std::string_view first_line =
    "# Written by 'rollcall cluster' from an inventory. Make changes there: this file is "
    "replaced,\n"
    "# unless somebody has edited it here. Checksum: ";

std::string checksum(std::string_view text) {
  std::array<char, 16> digits{};
  const auto end = std::to_chars(digits.begin(), digits.end(), hash_bytes(text), 16).ptr;
  return {digits.begin(), end};
}

/// The agent's user replaces the key when the cluster changes it. It could not create the other
/// paths that the settings name, so it gets those that are missing.
constexpr std::string_view user_script = R"sh(
if ! id rollcall >/dev/null 2>&1; then
  groupadd --system --force rollcall
  useradd --system --gid rollcall --home-dir /var/lib/rollcall --shell /usr/sbin/nologin rollcall
fi
cd /etc/rollcall
mkdir -p keys
if [ ! -L cluster.key ]; then
  mv cluster.key keys/
  ln -s keys/cluster.key cluster.key
fi
chown -R rollcall: keys /var/lib/rollcall
path_of() { sed -n "s/^$1: *//p" rollcall.yaml | tr -d "'\"" | sed -n 's/ *#.*//; /^\//p'; }
path=$(path_of generated-logs)
if [ -n "$path" ] && [ ! -e "$path" ]; then install -d -o rollcall "$path"; fi
path=$(path_of log-file)
if [ -n "$path" ] && [ ! -e "$path" ]; then install -D -o rollcall -m 640 /dev/null "$path"; fi
)sh";

/// Takes a lock, because a script of an interrupted run may still be at work. printf is a part of
/// the shell, so that no list of processes shows what it prints; cat says why a write failed.
/// `put` takes the steps of os::write_durably().
std::string begin_writing() {
  return "directory=" + shell_word(remote_path::directory) + R"sh(
set -e
umask 077
put() {
  printf '%s' "$3" | cat >"$1.part" && chmod "$2" "$1.part" && sync "$1.part" &&
    mv "$1.part" "$1" && sync "${1%/*}"
}
mkdir -p "$directory"
chmod 755 "$directory"
exec 9>>"$directory/.lock"
flock -w 60 9 || { echo "cannot lock $directory/.lock; another run may still hold it"; exit 1; }
)sh";
}

std::string put(const char* path, const char* mode, const std::string& text) {
  return "put " + shell_word(path) + " " + mode + " " + shell_word(text) + "\n";
}

std::string put_missing_key(const std::string& key) {
  return std::string("if [ ! -s ") + remote_path::key + " ]; then " +
         put(remote_path::key, "600", key) + "fi\n";
}

/// What an agent finds wrong, told of the inventory's lines.
Problems in_inventory(const agent::ConfigProblems& found, const RemoteHost& host) {
  Problems problems;
  for (const agent::ConfigProblem& problem : found) {
    const auto given = host.settings.find(problem.key);
    problems.push_back(
        {given == host.settings.end() ? documents::Place{} : given->second.place,
         "settings of " + host.name + (problem.key.empty() ? "" : ": " + problem.key),
         problem.message});
  }
  return problems;
}

std::expected<agent::Config, Problems> resolve(const std::string& text, const RemoteHost& host) {
  auto config = agent::resolve({agent::parse_config_text(text, "")});
  if (!config) return std::unexpected(in_inventory(config.error(), host));
  return *std::move(config);
}

using SettingLines = std::map<std::string, std::string, std::less<>>;

std::string text_of(const SettingLines& lines) {
  std::string text;
  for (const auto& [key, value] : lines) text.append(key).append(": ").append(value).append("\n");
  return text;
}

SettingLines given_lines(const RemoteHost& host) {
  SettingLines lines;
  for (const auto& [key, given] : host.settings) lines.emplace(key, given.value);
  return lines;
}

std::string with_port(const std::string& host, std::string_view port) {
  const bool is_ipv6 = host.contains(':') && !host.starts_with('[');
  return (is_ipv6 ? "[" + host + "]" : host) + ":" + std::string(port);
}

bool is_loopback(std::string_view address) {
  return address.starts_with("127.") || address == "::1" || address == "localhost";
}

/// Without what an agent reads anew at each attempt, and without remarks.
std::string in_force(std::string_view text) {
  std::string rest;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    const std::string_view line = text.substr(begin, end - begin);
    begin = end + 1;
    if (!line.starts_with('#') && !line.starts_with("join:")) rest.append(line).append("\n");
  }
  return rest;
}

}  // namespace

std::expected<std::string, Problems> member_address(const RemoteHost& host,
                                                    const std::string& reached_at) {
  const auto config = resolve(text_of(given_lines(host)), host);
  if (!config) return std::unexpected(config.error());
  if (!config->settings.advertise.empty()) return config->settings.advertise;
  const std::string& bind = config->settings.bind;
  const std::string port = bind.substr(bind.rfind(':') + 1);
  std::string address = host.address.empty() ? reached_at : host.address;
  if (const auto given = parse_host_port(address)) {
    if (std::to_string(given->port) != port) {
      return std::unexpected(
          Problems{{{},
                    host.name + ".address",
                    "found " + address + ", but its agent listens on port " + port +
                        "; leave out the port, or set it with 'bind' in settings"}});
    }
    address = given->host;
  }
  if (address.contains(':') && !bind.starts_with('[')) {
    return std::unexpected(
        Problems{{{},
                  host.name + ".address",
                  "found " + address + ", but its agent listens at " +
                      (bind.starts_with(':') ? "0.0.0.0" : "") + bind +
                      "; give an IPv4 address, or settings: {bind: '[::]:" + port + "'}"}});
  }
  if (!host.address.empty()) return with_port(address, port);
  if (reached_at.empty() || is_loopback(reached_at)) {
    return std::unexpected(Problems{{{},
                                     host.name + ".address",
                                     "ssh does not tell at which address other members reach this "
                                     "host; add it, as in {name: " +
                                         host.name + ", address: 10.0.0.1}"}});
  }
  return with_port(reached_at, port);
}

std::expected<std::string, Problems> remote_config(const Inventory& inventory,
                                                   const RemoteHost& host,
                                                   const std::vector<std::string>& members) {
  SettingLines lines = given_lines(host);
  YAML::Emitter join;
  join << YAML::Flow << members;
  lines.insert({{"cluster", "'" + inventory.cluster + "'"},
                {"name", "'" + host.name + "'"},
                {"key-file", remote_path::key},
                {"token-file", remote_path::tokens},
                {"data-dir", remote_path::data},
                {"http", "127.0.0.1:7480"},
                {"join", join.c_str()}});
  if (!host.address.empty()) {
    const auto advertise = member_address(host, "");
    if (!advertise) return std::unexpected(advertise.error());
    lines.emplace("advertise", "'" + *advertise + "'");
  }
  const std::string text = text_of(lines);
  const auto config = resolve(text, host);
  if (!config) return std::unexpected(config.error());
  if (config->settings.http.empty()) {
    return std::unexpected(
        Problems{{host.settings.at("http").place, "settings of " + host.name + ": http",
                  "found 'off'; allowed: an address, because this program asks the agent there"}});
  }
  return std::string(first_line) + checksum(text) + "\n" + text;
}

bool is_own_config(std::string_view text) {
  if (!text.starts_with(first_line)) return false;
  text.remove_prefix(first_line.size());
  const std::size_t end = text.find('\n');
  return end != std::string_view::npos && text.substr(0, end) == checksum(text.substr(end + 1));
}

bool needs_restart(std::string_view before, std::string_view after) {
  return in_force(before) != in_force(after);
}

std::string first_key_script(const std::string& key) {
  return begin_writing() + put_missing_key(key) + "cat " + remote_path::key;
}

std::string install_script(const NewHostFiles& files) {
  const std::string token = seal::new_token();
  std::string script = begin_writing() + "mkdir -p " + shell_word(remote_path::data) + "\n";
  if (files.may_found) {
    script += "touch " + shell_word(remote_path::data) + "/" + std::string(founding_file) + "\n";
  }
  if (!files.key.empty()) script += put_missing_key(files.key);
  script += std::string("if [ ! -s ") + remote_path::tokens + " ]; then\n" +
            put(remote_path::operator_token, "600", token + "\n") +
            put(remote_path::tokens, "644",
                "operate " + seal::token_hash(token) + " of rollcall cluster setup\n") +
            "fi\n";
  if (files.are_for_restart) script += "touch " + shell_word(remote_path::restart) + "\n";
  if (!files.config.empty()) script += put(remote_path::config, "644", files.config);
  const std::string unit = unit_text(
      {.program = remote_path::program,
       .config = remote_path::config,
       .data_directory = remote_path::data,
       .user = files.has_own_user ? std::optional(MachineUser{"rollcall"}) : std::nullopt});
  return script + std::string("if [ -e ") + remote_path::packaged_unit + " ]; then\n" +
         std::string(user_script) + "systemctl enable rollcall\nelse\n" +
         std::string(files.has_own_user && !files.keeps_unit ? user_script : "") +
         (files.keeps_unit ? std::string("[ -e ") + remote_path::unit + " ] || " : std::string()) +
         put(remote_path::unit, "644", unit) +
         // A package that was removed has left a mask.
         "DPKG_MAINTSCRIPT_PACKAGE=rollcall deb-systemd-helper unmask rollcall.service >/dev/null "
         "2>&1 || true\n"
         "systemctl daemon-reload\nsystemctl enable " +
         shell_word(remote_path::unit) + "\nfi\n" +
         // Owners, links, empty files and the enabled unit must survive a power cut too.
         "sync -f \"$directory\" " + shell_word(remote_path::data) + "\n";
}

}  // namespace rollcall::cli
