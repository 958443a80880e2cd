// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/program.hpp"

#include <algorithm>
#include <array>
#include <exception>
#include <iostream>
#include <optional>
#include <utility>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>

#include "base/flags.hpp"
#include "base/phrases.hpp"
#include "base/suggest.hpp"
#include "base/version.hpp"

namespace rollcall::terminal {
namespace {

using Words = std::vector<std::string>;

int exit_status(ExitCode code) {
  return static_cast<int>(code);
}

int fail(const Failure& failure) {
  std::cout.flush();
  std::cerr << to_text(failure);
  return exit_status(failure.code);
}

/// What was printed must have arrived: a full disk behind stdout is a failure.
int finish(ExitCode code) {
  std::cout.flush();
  if (std::cout.good()) return exit_status(code);
  return fail({.code = ExitCode::refused,
               .what = "output",
               .why = "could not be written",
               .todo = "check where it was sent"});
}

Words command_names(const CLI::App& app) {
  Words names;
  for (const CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; })) {
    names.push_back(command->get_name());
  }
  return names;
}

/// The word that was probably meant; empty if none is near.
std::string nearest(const std::string& typed, const Words& words) {
  const std::vector<std::string_view> views(words.begin(), words.end());
  return std::string(rollcall::nearest(typed, views));
}

std::string program_path(const CLI::App& app) {
  if (app.get_parent() == nullptr) return "rollcall";
  return program_path(*app.get_parent()) + " " + app.get_name();
}

/// The command's name for messages: "cluster up".
std::string what_of(const CLI::App& app) {
  const std::string path = program_path(app);
  return path == "rollcall" ? "command line" : path.substr(std::string("rollcall ").size());
}

/// For words that people try as commands; empty for any other.
std::string advice_for_word(const std::string& word) {
  if (word == "lock" || word == "lead") {
    return "to run a command under a lock, use 'rollcall group lead NAME -- COMMAND'";
  }
  if (word == "locks") return "a lock is a group, so 'rollcall groups' lists them";
  if (word == "shards" || word == "owner") return "did you mean 'rollcall group " + word + "'?";
  if (word == "drain") return "did you mean 'rollcall group drain' or 'rollcall service drain'?";
  return {};
}

Failure unknown_command(const CLI::App& app, const std::string& word) {
  const std::string meant = nearest(word, command_names(app));
  const std::string family = app.get_parent() == nullptr ? "" : " " + what_of(app);
  std::string todo = family.empty() || family == " group" ? advice_for_word(word) : "";
  if (todo.empty()) {
    todo = meant.empty() ? "'rollcall help" + family + "' lists all commands"
                         : "did you mean 'rollcall" + family + " " + meant + "'?";
  }
  return {.code = ExitCode::usage,
          .what = what_of(app),
          .why = "unknown command '" + word + "'",
          .todo = std::move(todo)};
}

/// Finds the long flags of a command and of its families.
FlagLookup long_flags_of(const CLI::App& command) {
  return [&command](const std::string& name) -> std::optional<KnownFlag> {
    for (const CLI::App* app = &command; app != nullptr; app = app->get_parent()) {
      if (const CLI::Option* const option = app->get_option_no_throw("--" + name)) {
        return KnownFlag{.name = name, .takes_value = option->get_items_expected_max() > 0};
      }
    }
    return std::nullopt;
  };
}

/// How many words a flag of the family itself takes; 0: it has none of that name.
std::size_t words_of_flag(const CLI::App& app, const std::string& word) {
  const auto flag = flag_in(word == "-h" ? "--help" : word, long_flags_of(app));
  if (!flag) return 0;
  return flag->takes_value && !word.contains('=') ? 2 : 1;
}

Failure misuse_of(const CLI::App& command, std::string why) {
  return {.code = ExitCode::usage,
          .what = what_of(command),
          .why = std::move(why),
          .todo = "'" + program_path(command) + " --help' shows what is allowed"};
}

Failure missing_command(const CLI::App& app, const Words& words) {
  const bool has_flags =
      std::ranges::any_of(words, [](const std::string& word) { return word.starts_with('-'); });
  const std::string names = joined(command_names(app));
  return {.code = ExitCode::usage,
          .what = what_of(app),
          .why = "a command is missing",
          .todo = (has_flags ? "put it before its flags; it is one of " : "it is one of ") + names};
}

Failure unknown_words(const CLI::App& app, const Words& words) {
  Words flags;
  for (const CLI::Option* option : app.get_options()) {
    for (const std::string& name : option->get_lnames()) flags.push_back("--" + name);
  }
  const std::string& word = words.front();
  const bool is_flag = word.starts_with('-') && word != "-";
  const std::string meant = nearest(word.substr(0, word.find('=')), flags);
  const bool takes_command = app.get_footer().find(" -- ") != std::string::npos;
  const std::string help = (takes_command ? "the rest of the line goes after '--'; '" : "'") +
                           program_path(app) + " --help' shows what is allowed";
  return {.code = ExitCode::usage,
          .what = what_of(app),
          .why = is_flag ? "unknown flag " + word : "'" + word + "' is not expected here",
          .todo = is_flag && !meant.empty() ? "did you mean " + meant + "?" : help};
}

/// What stands before "--" is ours; what stands behind it goes to an agent or a command.
Words take_rest(Words words, Invocation& invocation) {
  const auto separator = std::ranges::find(words, "--");
  if (separator == words.end()) return words;
  invocation.has_rest = true;
  invocation.rest.assign(separator + 1, words.end());
  words.erase(separator, words.end());
  return words;
}

bool asks_for_help(const Words& words) {
  return std::ranges::any_of(words, [](const std::string& word) {
    return word == "-h" || word == "-help" || word == "--help";
  });
}

int show_version() {
  std::cout << "rollcall " << version() << " (commit " << build_commit() << ")\n";
  return finish(ExitCode::done);
}

const OwnReader* own_reader_of(const Program& program, std::string_view command) {
  const auto found = std::ranges::find(program.own_readers, command, &OwnReader::command);
  return found == program.own_readers.end() ? nullptr : &*found;
}

int run_own_reader(const OwnReader& reader, Line line) {
  const Outcome<int> outcome = reader.run(line);
  return outcome ? *outcome : fail(outcome.error());
}

/// One command line, read and run.
class Run {
 public:
  explicit Run(const Program& program) : program_(program) {
    app_.set_help_flag();
    app_.require_subcommand(1);
    program.add_commands(app_, invocation_);
    add_command(app_, "help", "Show the commands, or all flags of one");
    add_command(app_, "version", "Show the version of this program");
  }

  int run(const Words& all) {
    const Words words = take_rest(all, invocation_);
    if (words.empty()) {
      std::cerr << program_.overview();
      return exit_status(ExitCode::usage);
    }
    const std::string& first = words.front();
    if (first == "help") return show_help(Words(words.begin() + 1, words.end()));
    if (asks_for_help(words)) return show_help(words);
    if (first == "version" || first == "-version" || first == "--version" || first == "-V") {
      return show_version();
    }

    if (const auto failure = parse(words)) return fail(*failure);
    if (invocation_.has_rest) {
      return fail({.code = ExitCode::usage,
                   .what = first,
                   .why = "nothing is allowed after '--'",
                   .todo = "'rollcall help " + first + "' shows what is allowed"});
    }
    const Outcome<ExitCode> outcome = invocation_.action();
    return outcome ? finish(*outcome) : fail(outcome.error());
  }

 private:
  /// The command that the words name, as deep as they do.
  Outcome<CLI::App*> find_command(const Words& words) {
    CLI::App* app = &app_;
    for (std::size_t i = 0; i < words.size(); ++i) {
      const std::string& word = words[i];
      const Words names = command_names(*app);
      if (names.empty()) break;
      if (word.starts_with('-')) {
        const std::size_t own = words_of_flag(*app, word);
        if (own == 0) break;
        i += own - 1;
        continue;
      }
      if (std::ranges::find(names, word) == names.end()) {
        return std::unexpected(unknown_command(*app, word));
      }
      app = app->get_subcommand(word);
    }
    return app;
  }

  int show_help(const Words& words) {
    if (const auto* reader = words.empty() ? nullptr : own_reader_of(program_, words.front())) {
      const std::array line{reader->command.c_str(), "--help"};
      return run_own_reader(*reader, line);
    }
    const Outcome<CLI::App*> command = find_command(words);
    if (!command) return fail(command.error());
    std::cout << (*command == &app_ ? program_.overview()
                                    : (*command)->help(program_path(*(*command)->get_parent())));
    return finish(ExitCode::done);
  }

  /// Reads the line; nothing means that it is understood and the action is set.
  std::optional<Failure> parse(const Words& words) {
    const Outcome<CLI::App*> command = find_command(words);
    if (!command) return command.error();
    if (!command_names(**command).empty()) return missing_command(**command, words);
    // Help has been handled. CLI11 would read -handler as -h and more short flags.
    for (CLI::App* app = *command; app != nullptr; app = app->get_parent()) {
      app->set_help_flag("--help");
    }
    const auto all = normalize_flags(words, long_flags_of(**command));
    if (!all) return misuse_of(**command, all.error());
    try {
      // CLI11 reads a list from its end.
      app_.parse(Words(all->rbegin(), all->rend()));
    } catch (const CLI::ExtrasError&) {
      return unknown_words(**command, app_.remaining(/*recurse=*/true));
    } catch (const CLI::ParseError& error) {
      return misuse_of(**command, error.what());
    }
    return std::nullopt;
  }

  const Program& program_;
  CLI::App app_;
  Invocation invocation_;
};

}  // namespace

CLI::App& add_command(CLI::App& parent, const std::string& name, const std::string& summary) {
  CLI::App& command = *parent.add_subcommand(name, summary);
  command.set_help_flag("-h,--help", "Show this help");
  return command;
}

int run_program(const Program& program, int argc, const char* const* argv) {
  const Line arguments(argv, static_cast<std::size_t>(argc));
  const Line line = arguments.subspan(arguments.empty() ? 0 : 1);
  try {
    if (const auto* reader = line.empty() ? nullptr : own_reader_of(program, line.front())) {
      return run_own_reader(*reader, line);
    }
    return Run(program).run(Words(line.begin(), line.end()));
  } catch (const std::exception& error) {
    return fail({.code = ExitCode::refused, .what = "internal error", .why = error.what()});
  }
}

}  // namespace rollcall::terminal
