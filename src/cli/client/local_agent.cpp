// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/client/local_agent.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <mutex>
#include <vector>

#include <sys/stat.h>
#include <unistd.h>

#include "base/documents/documents.hpp"
#include "cli/install/machine_files.hpp"
#include "cli/install/machine_unit.hpp"
#include "client/tokens.hpp"
#include "daemon/agent/config/config.hpp"

namespace rollcall::cli {
namespace {

using client::destinations_of;

constexpr std::size_t token_file_bytes_max = 4096;

bool is_present(const std::filesystem::path& path) {
  return ::access(path.c_str(), F_OK) == 0;
}

struct LocalAgent {
  MachinePaths paths{"/etc/rollcall"};
  /// The defaults, if the configuration is missing or invalid.
  schema::Settings settings;
  bool is_valid = false;
};

/// Read once: a running agent keeps its address when the file changes.
const LocalAgent& local_agent() {
  static const LocalAgent found = [] {
    LocalAgent local;
    if (auto config = agent::load_config_file(local.paths.config)) {
      local.settings = std::move(config->settings);
      local.is_valid = true;
    }
    return local;
  }();
  return found;
}

/// The first line, so that the output of 'rollcall token create' works too.
std::expected<std::string, std::string> token_in_file(const std::filesystem::path& file) {
  auto text = documents::read_text(file, token_file_bytes_max);
  if (!text) return text;
  std::string token = text->substr(0, text->find_first_of(" \t\r\n"));
  if (token.empty()) return std::unexpected("does not start with a token");
  return token;
}

/// A command that runs for long keeps its last token while the file is being replaced.
std::expected<std::string, std::string> latest_token_in(const std::string& file) {
  static std::mutex mutex;
  static std::map<std::string, std::string> by_file;
  auto token = token_in_file(file);
  const std::lock_guard lock(mutex);
  if (token) return by_file[file] = *token;
  const auto last = by_file.find(file);
  if (last != by_file.end()) return last->second;
  return token;
}

bool is_local_agent(const http::ServerAddress& server) {
  const auto own = http::parse_server(local_agent().settings.http);
  if (!own) return false;
  const auto asked = destinations_of(server);
  return std::ranges::find_first_of(asked, destinations_of(*own)) != asked.end();
}

/// The agent's user owns the key's directory or the data directory.
bool may_run_agent(uid_t user) {
  const auto owns = [user](const std::filesystem::path& path) {
    struct stat file{};
    return ::stat(path.c_str(), &file) == 0 && file.st_uid == user;
  };
  const LocalAgent& local = local_agent();
  return user == 0 || user == ::geteuid() || owns(own_key_path(local.paths.key).parent_path()) ||
         owns(local.settings.data_dir);
}

std::string advice_on_start() {
  const MachinePaths& paths = local_agent().paths;
  const std::string config = paths.config;
  if (!local_agent().is_valid && ::access(config.c_str(), R_OK) == 0) {
    return "its configuration is invalid; 'rollcall config check " + config + "' says why";
  }
  const bool is_installed = is_present("/etc/systemd/system/rollcall.service") ||
                            (has_packaged_unit(paths.config) && is_present("/run/systemd/system"));
  if (is_installed) {
    return "start it with 'systemctl start rollcall'; 'journalctl -u rollcall' shows its log";
  }
  if (is_present(paths.unit)) {
    return "start it with 'systemctl enable --now " + paths.unit.string() + "'";
  }
  return "start it as its user with 'rollcall agent --config " + config + "'";
}

}  // namespace

std::expected<std::string, http::ClientError> token_for(const http::ServerAddress& server,
                                                        const std::string& given) {
  if (given.starts_with('@')) return latest_token_in(given.substr(1)).value_or("");
  if (!given.empty()) return given;
  const auto token = token_in_file(local_agent().paths.operator_token);
  if (!token || !is_local_agent(server)) return "";
  return client::if_listener_is_trusted(*token, server, may_run_agent);
}

std::string token_file_problem(const std::string& given) {
  if (!given.starts_with('@')) return "";
  const auto token = latest_token_in(given.substr(1));
  return token ? "" : given.substr(1) + " " + token.error();
}

std::string advice_on_token() {
  const std::string file = local_agent().paths.operator_token;
  const std::string advice = "set ROLLCALL_TOKEN, or name a file with --token @FILE";
  if (is_present(file) && ::access(file.c_str(), R_OK) != 0) {
    return "run this as a user who can read " + file + "; or " + advice;
  }
  return advice + "; the operator's token is in " + file + " on the agent's machine";
}

bool has_default_agent() {
  if (agent::process_environment()("ROLLCALL_HTTP")) return true;
  const auto server = http::parse_server("127.0.0.1");
  return server && client::if_listener_is_trusted("", *server, may_run_agent).has_value();
}

std::string advice_on_absence(const http::ServerAddress& server) {
  if (!server.socket.empty()) return "check that it runs, and that its http-socket is this file";
  const LocalAgent& local = local_agent();
  const bool is_set_up = is_present(local.paths.config);
  if (is_set_up && is_local_agent(server)) return advice_on_start();
  const std::string other = "or name another one with --http HOST:PORT";
  if (std::ranges::none_of(destinations_of(server), &Address::is_loopback)) {
    return "check that it runs and that its API listens at that address, " + other;
  }
  if (server.port != http::client_port_default) return "start one with 'rollcall agent', " + other;
  if (!is_set_up) return "set one up on this machine with 'rollcall init', " + other;
  if (!local.is_valid) return advice_on_start();
  if (local.settings.http.empty()) return "the API is off in " + local.paths.config.string();
  return "this machine's agent is at --http " + local.settings.http;
}

}  // namespace rollcall::cli
