// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace CLI {
class App;
}

/// The commands of a program as they are, for what is made from them: completions and manuals.
namespace rollcall::terminal {

/// The value of a flag, or a positional argument.
struct ValueNote {
  /// "HOST:PORT"; empty: a flag without a value.
  std::string type;
  /// The words that are allowed, where it is one of a few.
  std::vector<std::string> choices;
  enum class Place : std::uint8_t { none, file, directory } place = Place::none;
};

struct FlagNote {
  /// "--json"; a short name such as "-h" stands behind the long one.
  std::vector<std::string> names;
  std::string help;
  ValueNote value;
};

struct ArgumentNote {
  std::string name;
  std::string help;
  ValueNote value;
  bool is_required = false;
  bool is_list = false;
};

struct CommandNote {
  /// "cluster up"; empty: the program itself.
  std::string path;
  std::string summary;
  std::string footer;
  std::vector<FlagNote> flags;
  std::vector<ArgumentNote> arguments;
  /// The commands of a family, by name.
  struct Part {
    std::string name;
    std::string summary;
  };
  std::vector<Part> parts;
  /// Whether it understands the flags of `agent` besides its own.
  bool takes_agent_flags = false;
};

/// All commands, each before its parts.
std::vector<CommandNote> describe(const CLI::App& program);

}  // namespace rollcall::terminal
