// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cmd_flag.hpp"

#include <algorithm>
#include <filesystem>
#include <initializer_list>
#include <map>
#include <ranges>
#include <utility>

#include "base/address.hpp"
#include "base/phrases.hpp"
#include "base/text.hpp"
#include "daemon/agent/config/config_sources.hpp"
#include "daemon/agent/config/foreign_names.hpp"

namespace rollcall::cli {
namespace {

using CmdValues = std::map<std::string, std::string>;

/// What follows the program's name, or `agent`, if it begins with a flag; else nothing.
std::vector<std::string> flags_of_line(const std::vector<std::string>& words) {
  const auto first = words.begin() + (!words.empty() && words.front() == "agent" ? 1 : 0);
  if (first == words.end() || !first->starts_with('-')) return {};
  return {first, words.end()};
}

/// Takes these flags out of the line.
CmdValues take_values(std::vector<std::string>& words,
                      std::initializer_list<std::string_view> names) {
  CmdValues values;
  const auto lookup = [names](const std::string& name) -> std::optional<KnownFlag> {
    const bool is_known = std::ranges::find(names, name) != names.end();
    return is_known ? std::optional(KnownFlag{.name = name}) : std::nullopt;
  };
  const std::vector<std::string> all = std::exchange(words, {});
  for (std::size_t i = 0; i < all.size(); ++i) {
    const auto flag = flag_in(all[i], lookup);
    if (!flag) {
      words.push_back(all[i]);
    } else if (all[i].contains('=')) {
      values[flag->name] = all[i].substr(all[i].find('=') + 1);
    } else {
      ++i;
      values[flag->name] = i < all.size() ? all[i] : "";
    }
  }
  return values;
}

std::unexpected<terminal::Failure> wrong_cmd_value(const char* flag, const std::string& value,
                                                   const std::string& allowed) {
  return std::unexpected(terminal::Failure{.code = terminal::ExitCode::usage,
                                           .what = flag,
                                           .why = "found '" + shown(value) + "'",
                                           .todo = "allowed: " + allowed});
}

std::unexpected<terminal::Failure> advise_line(std::string why,
                                               const std::vector<std::string>& words) {
  return terminal::bad_usage("command line", std::move(why),
                             "run: rollcall " + joined(words, " ", shell_word));
}

/// HOST:PORT of "http://HOST:PORT/".
std::string authority_of(std::string_view url) {
  if (url.contains("://")) url.remove_prefix(url.find("://") + 3);
  return std::string(url.substr(0, url.find('/')));
}

/// `given` has all three flags of GroupMembershipConsensus's server.
std::unexpected<terminal::Failure> advise_server_line(const CmdValues& given) {
  std::vector<std::string> peers;
  for (const auto url : std::views::split(given.at("cluster"), ',')) {
    peers.push_back(authority_of({url.begin(), url.end()}));
  }
  const std::string& id = given.at("id");
  const std::string count = std::to_string(peers.size());
  for (std::size_t i = 0; i < peers.size(); ++i) {
    if (id != std::to_string(i + 1)) continue;
    const std::string http = peers[i].substr(0, peers[i].rfind(':')) + ":" + given.at("port");
    std::vector<std::string> line = {
        "agent",  "--name",           "node" + id,          "--bind", peers[i], "--http", http,
        "--join", joined(peers, ","), "--bootstrap-expect", count};
    if (!std::ranges::all_of(peers, is_loopback_host)) line.emplace_back("--insecure");
    return advise_line("an agent has a name, and addresses in place of URLs", line);
  }
  return wrong_cmd_value("--id", id, "1 to " + count + ", its place in --cluster");
}

std::unexpected<terminal::Failure> advise_agent_line(std::vector<std::string> line) {
  const std::vector<std::string> ports = agent::missing_dgm_flags(line);
  std::string why = "a command is missing, and these are flags of an agent";
  if (!ports.empty()) why += "; the added flags open DGM's ports to the network";
  line.insert(line.begin(), "agent");
  line.insert(line.end(), ports.begin(), ports.end());
  if (!ports.empty()) line.emplace_back("--insecure");
  return advise_line(std::move(why), line);
}

/// mp2-node's script takes a host and the members' port: `monitor localhost 8080`.
terminal::Outcome<void> refuse_monitor_of_port(const std::vector<std::string>& words) {
  if (words.size() != 3 || words[1].starts_with('-')) return {};
  const std::string control = agent::control_address_of(words[2]);
  if (control.empty()) return {};
  return advise_line("monitor takes the address of the HTTP API, which is at -port plus 10,000",
                     {"monitor", "--http", words[1] + control.substr(control.rfind(':'))});
}

/// `rollcall -h members` asks for help.
bool names_a_topic(const std::vector<std::string>& words) {
  std::error_code ignored;
  return words.size() == 2 && words[0] == "-h" && !words[1].contains('.') &&
         !std::filesystem::is_regular_file(words[1], ignored);
}

}  // namespace

terminal::Outcome<void> refuse_foreign_line(const std::vector<std::string>& words,
                                            bool has_node_id) {
  if (words.empty() && has_node_id) {
    return advise_line("a command is missing, and NODE_ID is the name of an agent", {"agent"});
  }
  if (!words.empty() && words.front() == "monitor") return refuse_monitor_of_port(words);
  std::vector<std::string> flags = flags_of_line(words);
  if (flags.empty()) return {};
  CmdValues given = take_values(flags, {"id", "address", "clusterAddress", "cluster", "port"});
  const bool is_client =
      given.contains("clusterAddress") || (given.contains("id") && given.contains("address"));
  // GroupMembershipConsensus's defaults.
  given.insert({{"id", "1"},
                {"address", "127.0.0.1:10001"},
                {"clusterAddress", "127.0.0.1:22380"},
                {"port", "8001"}});
  if (is_client) {
    return advise_line(
        "a client joins a group with a command",
        {"group", "join", "a", given["id"], "--address", authority_of(given["address"]), "--keep",
         "--http", authority_of(given["clusterAddress"])});
  }
  if (given["cluster"].contains("://")) return advise_server_line(given);
  if (words.front() == "agent" || names_a_topic(words) || !agent::are_agent_flags(words)) return {};
  return advise_agent_line(words);
}

terminal::Outcome<std::vector<std::string>> without_cmd_flag(
    const std::vector<std::string>& words, const std::function<bool()>& has_default_agent) {
  std::vector<std::string> line = flags_of_line(words);
  CmdValues values = take_values(line, {"cmd", "arg1", "arg2", "port", "control-port"});
  if (!values.contains("cmd")) return words;
  const CmdValues commands = {{"list_mem", "members"},
                              {"list_self", "self"},
                              {"display_suspects", "suspects"},
                              {"display_protocol", "protocol"},
                              {"join", "join"},
                              {"leave", "leave"},
                              {"switch", "switch"}};
  const auto command = commands.find(values["cmd"]);
  if (command == commands.end()) {
    return wrong_cmd_value("-cmd", values["cmd"], joined(commands | std::views::keys));
  }
  if (values.contains("arg1")) line.insert(line.begin(), values["arg1"]);
  line.insert(line.begin(), command->second);
  if (values.contains("arg2")) {
    const std::string& word = values["arg2"];
    if (word != "suspect" && word != "nosuspect") {
      return wrong_cmd_value("-arg2", word, "suspect or nosuspect");
    }
    line.emplace_back(word == "suspect" ? "--suspicion=enabled" : "--suspicion=disabled");
  }
  std::vector<std::string> rest = line;
  const bool names_agent = values.contains("port") || !take_values(rest, {"http"}).empty();
  if (!names_agent && !has_default_agent()) values["port"] = "8080";
  if (values.contains("control-port")) {
    line.push_back("--http=127.0.0.1:" + values["control-port"]);
  } else if (values.contains("port")) {
    const std::string address = agent::control_address_of(values["port"]);
    if (address.empty()) return wrong_cmd_value("-port", values["port"], "1 to 55535");
    line.push_back("--http=" + address);
  }
  return line;
}

}  // namespace rollcall::cli
