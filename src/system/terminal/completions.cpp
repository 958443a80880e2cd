// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/completions.hpp"

#include <algorithm>
#include <string_view>

#include "base/phrases.hpp"

namespace rollcall::terminal {
namespace {

using Commands = std::vector<CommandNote>;

/// With those of `agent`, where it understands them.
std::vector<FlagNote> flags_of(const Commands& commands, const CommandNote& command) {
  std::vector<FlagNote> flags = command.flags;
  const auto agent = std::ranges::find(commands, "agent", &CommandNote::path);
  if (!command.takes_agent_flags || agent == commands.end()) return flags;
  for (const FlagNote& flag : agent->flags) {
    const bool is_own = std::ranges::any_of(command.flags, [&flag](const FlagNote& own) {
      return own.names.front() == flag.names.front();
    });
    if (!is_own) flags.push_back(flag);
  }
  return flags;
}

/// Between single quotes, as bash and zsh read them.
std::string shell_quoted(std::string_view text) {
  std::string result = "'";
  for (const char c : text) result += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return result + "'";
}

std::string fish_quoted(std::string_view text) {
  std::string result = "'";
  for (const char c : text) {
    if (c == '\'' || c == '\\') result += '\\';
    result += c;
  }
  return result + "'";
}

void fill_in(std::string& text, std::string_view mark, const std::string& value) {
  text.replace(text.find(mark), mark.size(), value);
}

/// What may stand where an argument does: words of a few, or a file.
ValueNote value_of_arguments(const CommandNote& command) {
  ValueNote value;
  for (const ArgumentNote& argument : command.arguments) {
    const auto& choices = argument.value.choices;
    value.choices.insert(value.choices.end(), choices.begin(), choices.end());
    value.place = std::max(value.place, argument.value.place);
  }
  return value;
}

// --- bash ----------------------------------------------------------------------------------------

constexpr const char* bash_script = R"(# Completes rollcall in bash: rollcall completion bash
_rollcall() {
  local word=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD - 1]}
  local at='' i commands flags values files
  COMPREPLY=()
  for ((i = 1; i <= COMP_CWORD; i++)); do
    commands='' flags='' values='' files=''
    case $at in
@COMMANDS@    esac
    ((i == COMP_CWORD)) && break
    if [[ ${COMP_WORDS[i]} == -- ]]; then  # a command to run stands behind it
      compopt -o default
      return
    fi
    [[ " $commands " == *" ${COMP_WORDS[i]} "* ]] && at=${at:+$at }${COMP_WORDS[i]}
    [[ $at == help ]] && at=''
  done
  if [[ $word == '=' ]]; then  # --flag=VALUE is three words here
    word=''
  elif [[ $before == '=' ]]; then
    before=${COMP_WORDS[COMP_CWORD - 2]}
  fi
  if [[ $word == -* ]]; then
    values=$flags files=''
  else
    values="$commands $values"
    case "$at $before" in
@VALUES@    esac
  fi
  [[ -n $files ]] && compopt -o filenames
  mapfile -t COMPREPLY < <(
    compgen -W "$values" -- "$word"
    [[ -n $files ]] && compgen "$files" -- "$word"
  )
}
complete -F _rollcall rollcall
)";

std::string bash_files(ValueNote::Place place) {
  if (place == ValueNote::Place::none) return "''";
  return place == ValueNote::Place::file ? "-f" : "-d";
}

// --- zsh -----------------------------------------------------------------------------------------

constexpr const char* zsh_script = R"(#compdef rollcall
# Completes rollcall in zsh: rollcall completion zsh
_rollcall() {
  local at='' before=$words[CURRENT-1] files='' i
  local -a commands flags values
  for ((i = 2; i <= CURRENT; i++)); do
    commands=() flags=() values=() files=''
    case $at in
@COMMANDS@    esac
    ((i == CURRENT)) && break
    if [[ $words[i] == -- ]]; then  # a command to run stands behind it
      shift $i words
      ((CURRENT -= i))
      _normal
      return
    fi
    ((${commands[(I)${(b)words[i]}:*]})) && at="${at:+$at }$words[i]"
    [[ $at == help ]] && at=''
  done
  if [[ $PREFIX == --*=* ]]; then
    before=${PREFIX%%=*}
    compset -P 1 '*='
  elif [[ $PREFIX == -* ]]; then
    _describe -o flag flags
    return
  fi
  case "$at $before" in
@VALUES@  esac
  (($#commands)) && _describe command commands
  (($#values)) && compadd -a values
  [[ $files == file ]] && _files
  [[ $files == directory ]] && _files -/
  return 0
}
if [[ $funcstack[1] == _rollcall ]]; then
  _rollcall "$@"
else
  compdef _rollcall rollcall
fi
)";

std::string zsh_files(ValueNote::Place place) {
  if (place == ValueNote::Place::none) return "''";
  return place == ValueNote::Place::file ? "file" : "directory";
}

/// "'name:what it is' …"
std::string zsh_item(const std::string& name, const std::string& help) {
  return " " + shell_quoted(name + ":" + help);
}

// --- fish ----------------------------------------------------------------------------------------

constexpr const char* fish_script = R"(# Completes rollcall in fish: rollcall completion fish
set -g __rollcall_commands @PATHS@
# Whether the words so far name this command.
function __rollcall_at
    set -l at
    for word in (commandline -opc)[2..-1]
        test "$word" = --; and return 1
        set -l next (string trim -- "$at $word")
        contains -- "$next" $__rollcall_commands; and set at "$next"
        test "$at" = help; and set at
    end
    test "$at" = "$argv"
end
complete -c rollcall -f
complete -c rollcall -n 'contains -- -- (commandline -opc)' -F
)";

/// The end of a line that completes a value.
std::string fish_value(const ValueNote& value) {
  const std::string words =
      value.choices.empty() ? "" : " -a " + fish_quoted(joined(value.choices, " "));
  if (value.place == ValueNote::Place::file) return " -r -F" + words;
  if (value.place == ValueNote::Place::directory) {
    return " -x -a '(__fish_complete_directories)'" + words;
  }
  return value.type.empty() ? "" : " -x" + words;
}

std::string fish_flag(const std::string& begin, const FlagNote& flag) {
  const std::string& name = flag.names.front();
  const std::string option =
      name.starts_with("--") ? " -l " + name.substr(2) : " -s " + name.substr(1);
  return begin + option + fish_value(flag.value) + " -d " + fish_quoted(flag.help) + "\n";
}

}  // namespace

std::string bash_completion(const Commands& commands) {
  std::string cases;
  std::string values;
  for (const CommandNote& command : commands) {
    std::string parts;
    for (const CommandNote::Part& part : command.parts) parts.append(part.name).append(" ");
    std::string flags;
    for (const FlagNote& flag : flags_of(commands, command)) {
      flags.append(flag.names.front()).append(" ");
      if (flag.value.type.empty()) continue;
      for (const std::string& name : flag.names) {
        values += "      " + shell_quoted(command.path + " " + name) +
                  ") values=" + shell_quoted(joined(flag.value.choices, " ")) +
                  " files=" + bash_files(flag.value.place) + " ;;\n";
      }
    }
    const ValueNote arguments = value_of_arguments(command);
    cases += "      " + shell_quoted(command.path) + ") commands=" + shell_quoted(parts) +
             " flags=" + shell_quoted(flags) +
             " values=" + shell_quoted(joined(arguments.choices, " ")) +
             " files=" + bash_files(arguments.place) + " ;;\n";
  }
  std::string script = bash_script;
  fill_in(script, "@COMMANDS@", cases);
  fill_in(script, "@VALUES@", values);
  return script;
}

std::string zsh_completion(const Commands& commands) {
  std::string cases;
  std::string values;
  for (const CommandNote& command : commands) {
    std::string parts;
    for (const CommandNote::Part& part : command.parts) parts += zsh_item(part.name, part.summary);
    std::string flags;
    for (const FlagNote& flag : flags_of(commands, command)) {
      flags += zsh_item(flag.names.front(), flag.help);
      if (flag.value.type.empty()) continue;
      for (const std::string& name : flag.names) {
        values += "    (" + shell_quoted(command.path + " " + name) + ") commands=() values=(" +
                  joined(flag.value.choices, " ") + ") files=" + zsh_files(flag.value.place) +
                  " ;;\n";
      }
    }
    const ValueNote arguments = value_of_arguments(command);
    cases.append("      (").append(shell_quoted(command.path));
    cases.append(") commands=(").append(parts).append(") flags=(").append(flags);
    cases.append(") values=(").append(joined(arguments.choices, " "));
    cases.append(") files=").append(zsh_files(arguments.place)).append(" ;;\n");
  }
  std::string script = zsh_script;
  fill_in(script, "@COMMANDS@", cases);
  fill_in(script, "@VALUES@", values);
  return script;
}

std::string fish_completion(const Commands& commands) {
  std::string script = fish_script;
  std::string paths;
  for (const CommandNote& command : commands) {
    if (!command.path.empty()) paths += " " + fish_quoted(command.path);
    const std::string begin =
        "complete -c rollcall -n " +
        fish_quoted(command.path.empty() ? "__rollcall_at" : "__rollcall_at " + command.path);
    for (const CommandNote::Part& part : command.parts) {
      script += begin + " -a " + part.name + " -d " + fish_quoted(part.summary) + "\n";
    }
    const ValueNote arguments = value_of_arguments(command);
    if (!arguments.choices.empty()) {
      script += begin + " -a " + fish_quoted(joined(arguments.choices, " ")) + "\n";
    }
    if (arguments.place != ValueNote::Place::none) script += begin + " -F\n";
    for (const FlagNote& flag : flags_of(commands, command)) script += fish_flag(begin, flag);
  }
  fill_in(script, " @PATHS@", paths);
  return script;
}

}  // namespace rollcall::terminal
