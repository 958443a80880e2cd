// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <cstdint>
#include <format>
#include <iostream>
#include <string>
#include <utility>
#include <vector>

#include <unistd.h>

#include "base/phrases.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "cli/client/log_stream.hpp"
#include "cli/commands/log_commands.hpp"
#include "daemon/agent/logs/line_matcher.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/table.hpp"
#include "system/terminal/text.hpp"

/// logs grep: one pattern, searched in the logs of all members.
namespace rollcall::cli {
namespace {

struct GrepOptions : AskedMembers {
  std::string pattern;
  bool has_pattern = false;
  std::vector<std::string> files;
  bool is_literal = false;
  bool ignores_case = false;
  bool counts = false;
  bool has_numbers = false;
  std::uint64_t lines_max = 0;
  std::string since;
  std::string until;
};

client::Parameters search_of(const GrepOptions& options) {
  client::Parameters search = {{"pattern", options.pattern}};
  if (options.is_literal) search.emplace_back("literal", "true");
  if (options.ignores_case) search.emplace_back("ignore_case", "true");
  if (options.counts) search.emplace_back("count", "true");
  if (options.has_numbers) search.emplace_back("numbers", "true");
  if (options.lines_max > 0) search.emplace_back("max", std::to_string(options.lines_max));
  if (!options.since.empty()) search.emplace_back("since", options.since);
  if (!options.until.empty()) search.emplace_back("until", options.until);
  for (const std::string& file : options.files) search.emplace_back("file", file);
  return search;
}

/// Prints lines as grep does, behind the member that has them.
class LinePrinter {
 public:
  void print(const api::Found& found) const {
    const std::string member = printable(found.member);
    for (const api::FoundLine& line : found.lines) {
      std::cout << terminal::painted(member, terminal::Paint::green, colours_) << colon_
                << terminal::painted(printable(line.file), terminal::Paint::dim, colours_)
                << colon_;
      if (line.line > 0) {
        std::cout << terminal::painted(std::to_string(line.line), terminal::Paint::yellow, colours_)
                  << colon_;
      }
      std::cout << text_of(line.text) << (line.cut ? "…\n" : "\n");
    }
  }

 private:
  /// Only a terminal can be commanded by what is in a log.
  [[nodiscard]] std::string text_of(const std::string& text) const {
    return is_terminal_ ? joined(split_at(text, '\t'), "\t", printable) : text;
  }

  bool is_terminal_ = ::isatty(STDOUT_FILENO) == 1;
  terminal::Colours colours_ = terminal::stdout_colours();
  std::string colon_ = terminal::painted(":", terminal::Paint::dim, colours_);
};

std::uint64_t found_by(const std::string& result) {
  return api::answer_or_default<api::SearchResult>(result).found;
}

void print_counts(const LogTally& tally, std::uint64_t total) {
  for (const auto& [member, result] : tally.results) {
    std::cout << printable(member) << ':' << found_by(result) << '\n';
  }
  std::cout << "total:" << total << '\n';
}

void print_summary(const LogTally& tally, std::uint64_t total) {
  const std::string text = std::format("{}; {} of {} members answered", counted(total, "line"),
                                       tally.results.size(), tally.asked);
  std::cout << terminal::painted(text, terminal::Paint::dim, terminal::Colours::on) << '\n';
}

terminal::Outcome<terminal::ExitCode> run_grep(const GrepOptions& options) {
  if (!options.has_pattern) {
    return terminal::bad_usage("logs grep", "the pattern is missing",
                               "put it first: rollcall logs grep PATTERN");
  }
  const agent::LinePattern pattern{.text = options.pattern,
                                   .kind = options.is_literal
                                               ? agent::LinePattern::Kind::literal
                                               : agent::LinePattern::Kind::expression,
                                   .ignores_case = options.ignores_case};
  if (const auto matcher = agent::LineMatcher::create(pattern); !matcher) {
    return terminal::bad_usage("logs grep", "'" + shown(options.pattern) + "': " + matcher.error(),
                               options.is_literal ? "" : "search for the text itself with -F");
  }
  const LinePrinter printer;
  const auto tally = search_logs(options, search_of(options), [&](const api::Found& found) {
    if (!options.counts) printer.print(found);
  });
  if (!tally) return std::unexpected(tally.error());
  std::uint64_t total = 0;
  for (const auto& [member, result] : tally->results) total += found_by(result);
  if (!options.agent.json) {
    if (options.counts) {
      print_counts(*tally, total);
    } else if (terminal::stdout_colours() == terminal::Colours::on) {
      print_summary(*tally, total);
    }
  }
  return total > 0 && tally->is_complete() ? terminal::ExitCode::done : terminal::ExitCode::refused;
}

}  // namespace

void add_log_grep(CLI::App& family, terminal::Invocation& invocation) {
  auto& grep =
      terminal::add_command(family, "grep", "Search the logs of all members, or of some, at once");
  auto& options = on_run<GrepOptions>(grep, invocation, run_grep, [&](GrepOptions& given) {
    given.has_pattern = grep.count("pattern") > 0;
    for (const std::string& word : invocation.take_rest()) {
      if (std::exchange(given.has_pattern, true)) {
        given.files.push_back(word);
      } else {
        given.pattern = word;
      }
    }
  });
  grep.add_option("pattern", options.pattern, "A regular expression, as RE2 reads it")
      ->type_name("PATTERN");
  grep.add_option("files", options.files,
                  "Search only these files: names or paths, which may have * and ?")
      ->type_name("FILE");
  grep.add_flag("-F,--fixed-strings", options.is_literal, "The pattern is a plain text");
  grep.add_flag("-i,--ignore-case", options.ignores_case, "Ignore case");
  grep.add_flag("-c,--count", options.counts,
                "Print only how many lines match: for each member, and in total");
  grep.add_flag("-n,--line-number", options.has_numbers, "Print the number of each line");
  grep.add_option("-m,--max-count", options.lines_max, "Stop after this many lines of each member")
      ->check(terminal::whole_number(1, 1'000'000'000))
      ->type_name("NUMBER");
  grep.add_option("--since", options.since, "Only lines logged since then: how long ago, or a time")
      ->type_name("TIME");
  grep.add_option("--until", options.until, "Only lines logged before then")->type_name("TIME");
  add_asked_members(grep, options, "10m");
  grep.footer("A pattern that begins with '-' goes after '--': rollcall logs grep -F -- '-x' FILE");
}

}  // namespace rollcall::cli
