// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/command_tree.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "base/split.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::terminal {
namespace {

bool is_word(std::string_view text) {
  const auto is_of_word = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
  };
  return text != "-" && !text.empty() && std::ranges::all_of(text, is_of_word);
}

/// "enabled|disabled" is a choice of two, "DURATION|auto" has one word that is known.
ValueNote note_of_type(const std::string& type) {
  ValueNote note{.type = type, .choices = {}};
  for (const std::string& part : split_at(type, '|')) {
    if (is_word(part)) note.choices.push_back(part);
    if (part == "FILE" || part == "PATH") note.place = ValueNote::Place::file;
    if (part == "DIR") note.place = ValueNote::Place::directory;
  }
  return note;
}

FlagNote note_of_flag(const CLI::Option& option) {
  FlagNote note{.names = {}, .help = option.get_description(), .value = {}};
  for (const std::string& name : option.get_lnames()) note.names.push_back("--" + name);
  for (const std::string& name : option.get_snames()) note.names.push_back("-" + name);
  if (option.get_type_size_max() == 0) return note;
  note.value = note_of_type(option.get_type_name());
  if (!option.get_default_str().empty() && !note.help.contains("efault")) {
    note.help +=
        (note.help.ends_with('.') ? " Default: " : "; default: ") + option.get_default_str();
  }
  return note;
}

ArgumentNote note_of_argument(const CLI::Option& option) {
  return {.name = option.get_name(/*positional=*/true),
          .help = option.get_description(),
          .value = note_of_type(option.get_type_name()),
          .is_required = option.get_required(),
          .is_list = option.get_items_expected_max() > 1};
}

std::vector<const CLI::App*> parts_of(const CLI::App& app) {
  return app.get_subcommands([](const CLI::App*) { return true; });
}

CommandNote note_of_command(const CLI::App& app, std::string path) {
  CommandNote note{.path = std::move(path),
                   .summary = app.get_description(),
                   .footer = app.get_footer(),
                   .flags = {},
                   .arguments = {},
                   .parts = {},
                   .takes_agent_flags = app.get_allow_extras()};
  for (const CLI::Option* option : app.get_options()) {
    if (option->nonpositional()) {
      note.flags.push_back(note_of_flag(*option));
    } else {
      note.arguments.push_back(note_of_argument(*option));
    }
  }
  for (const CLI::App* part : parts_of(app)) {
    note.parts.push_back({part->get_name(), part->get_description()});
  }
  return note;
}

}  // namespace

std::vector<CommandNote> describe(const CLI::App& program) {
  std::vector<CommandNote> notes;
  // The last one is next, so that a family's commands follow it.
  std::vector<std::pair<const CLI::App*, std::string>> open = {{&program, ""}};
  while (!open.empty()) {
    const auto [app, path] = std::move(open.back());
    open.pop_back();
    notes.push_back(note_of_command(*app, path));
    auto parts = parts_of(*app);
    std::ranges::reverse(parts);
    for (const CLI::App* part : parts) {
      open.emplace_back(part, (path.empty() ? "" : path + " ") + part->get_name());
    }
  }
  return notes;
}

}  // namespace rollcall::terminal
