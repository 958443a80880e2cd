// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "daemon/agent/config/config_file.hpp"
#include "daemon/agent/config/foreign_names.hpp"

namespace CLI {
class App;
}

namespace rollcall::agent {

/// What the environment says. Looked up by name, so that a test can give its own.
using Environment = std::function<std::optional<std::string>(const std::string& name)>;
/// `docker --env-file` and the like keep the quotes that a shell would take away.
std::string without_quotes(std::string value);
/// The process's own, without quotes around them; an empty variable counts as none.
Environment process_environment();
/// Names of all variables of the process that begin with ROLLCALL_.
std::vector<std::string> own_variables();

/// ROLLCALL_<KEY> for every key, and, behind them, NODE_ID, NODE_IP, NODE_PORT and SEED_NODES.
RawConfig read_environment(const Environment& environment);

struct Config;
/// Names of older systems that say something else than what is in force, as sentences.
std::vector<std::string> overruled_variables(const Environment& environment, const Config& config);

/// What is in the environment but will not be heeded, as sentences for a warning.
std::vector<std::string> ignored_variables(const std::vector<std::string>& own);

/// What the flags say. `arguments` is without the program's and the command's name.
struct ParsedFlags {
  bool help = false;
  std::optional<std::string> config_file;
  RawConfig raw;
  ForeignHints hints;
};
ParsedFlags parse_flags(const std::vector<std::string>& arguments);

/// Whether all words are flags of an agent, with their values.
bool are_agent_flags(const std::vector<std::string>& words);

/// Gives a command the flags that parse_flags() reads: for what is made from the tree of commands.
void add_flags(CLI::App& command);

/// What --help prints.
std::string help_text();

}  // namespace rollcall::agent
