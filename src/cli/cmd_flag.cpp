// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cmd_flag.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <utility>

#include "agent/config/foreign_names.hpp"
#include "base/phrases.hpp"
#include "base/text.hpp"

namespace rollcall::cli {
namespace {

using CmdValues = std::map<std::string, std::string>;

/// Takes the flags of the control client out of the line.
CmdValues take_cmd_values(std::vector<std::string>& words) {
  CmdValues values;
  const auto lookup = [](const std::string& name) -> std::optional<KnownFlag> {
    const bool is_known = name == "cmd" || name == "arg1" || name == "arg2" || name == "port" ||
                          name == "control-port";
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

std::unexpected<Failure> wrong_cmd_value(const char* flag, const std::string& value,
                                         const std::string& allowed) {
  return std::unexpected(Failure{.code = ExitCode::usage,
                                 .what = flag,
                                 .why = "found '" + shown(value) + "'",
                                 .todo = "allowed: " + allowed});
}

}  // namespace

Outcome<std::vector<std::string>> without_cmd_flag(const std::vector<std::string>& words) {
  if (words.empty() || !words.front().starts_with('-')) return words;
  std::vector<std::string> line = words;
  CmdValues values = take_cmd_values(line);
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
