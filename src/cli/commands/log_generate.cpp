// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <cstdint>
#include <iostream>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "base/numbers.hpp"
#include "base/text.hpp"
#include "cli/client/log_stream.hpp"
#include "cli/commands.hpp"
#include "cli/commands/log_commands.hpp"
#include "daemon/agent/logs/log_order.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/table.hpp"
#include "system/terminal/text.hpp"

/// logs generate: a log for tests on all members.
namespace rollcall::cli {
namespace {

struct GenerateOptions : AskedMembers {
  std::string size = "100MB";
  std::string rate;
  std::vector<std::string> texts;
  std::uint64_t seed = 1;
  std::string begin;
};

/// "100MB" or "64KiB"; a number alone is in bytes.
std::optional<std::uint64_t> parse_bytes(const std::string& text) {
  struct Unit {
    std::string_view name;
    std::uint64_t bytes;
  };
  constexpr std::array<Unit, 9> units = {{{"", 1},
                                          {"B", 1},
                                          {"kB", 1'000},
                                          {"KB", 1'000},
                                          {"MB", 1'000'000},
                                          {"GB", 1'000'000'000},
                                          {"KiB", 1U << 10U},
                                          {"MiB", 1U << 20U},
                                          {"GiB", 1U << 30U}}};
  std::string_view rest = text;
  const auto number = take_number<std::uint64_t>(rest);
  if (!number) return std::nullopt;
  for (const Unit& unit : units) {
    if (unit.name != rest) continue;
    if (*number > std::numeric_limits<std::uint64_t>::max() / unit.bytes) return std::nullopt;
    return *number * unit.bytes;
  }
  return std::nullopt;
}

std::string check_bytes(const std::string& text) {
  return parse_bytes(text) ? "" : "'" + text + "' is not a size, such as 500kB, 100MB or 1GB";
}

/// "TEXT=COUNT": the text may have a '=', too.
std::optional<agent::CountedText> parse_text(const std::string& text) {
  const std::size_t equals = text.rfind('=');
  if (equals == std::string::npos || equals == 0) return std::nullopt;
  const auto count = parse_number<decltype(agent::CountedText::count)>(text.substr(equals + 1));
  if (!count) return std::nullopt;
  return agent::CountedText{.text = text.substr(0, equals), .count = *count};
}

std::string check_text(const std::string& text) {
  return parse_text(text) ? "" : "'" + text + "' is not TEXT=COUNT, such as ERROR=20";
}

std::string check_begin(const std::string& text) {
  return parse_time(text) ? "" : "'" + text + "' is not a time, such as 2026-01-31T12:00:00Z";
}

agent::LogOrder order_of(const GenerateOptions& options) {
  agent::LogOrder order;
  order.recipe.bytes = parse_bytes(options.size).value_or(0);
  order.recipe.seed = options.seed;
  order.recipe.begin = agent::LogTime(agent::default_begin);
  if (const auto begin = parse_time(options.begin)) {
    order.recipe.begin = std::chrono::floor<std::chrono::milliseconds>(*begin);
  }
  for (const std::string& text : options.texts) {
    order.recipe.texts.push_back(parse_text(text).value_or(agent::CountedText()));
  }
  order.bytes_per_second = parse_bytes(options.rate).value_or(0);
  return order;
}

/// What each member has written, and how many lines have each text.
void print_results(const LogTally& tally) {
  std::vector<terminal::Column> columns = {
      {"MEMBER"}, {"FILE"}, {"BYTES", terminal::Align::right}, {"LINES", terminal::Align::right}};
  const auto first = api::answer_or_default<api::GeneratedLog>(tally.results.begin()->second);
  for (const api::CountedText& text : first.texts) {
    columns.push_back({printable(text.text), terminal::Align::right});
  }
  terminal::Table table(columns);
  for (const auto& [member, result] : tally.results) {
    const auto log = api::answer_or_default<api::GeneratedLog>(result);
    std::vector<terminal::Cell> row = {member, log.file, std::to_string(log.bytes),
                                       std::to_string(log.lines)};
    for (const api::CountedText& text : log.texts) row.emplace_back(std::to_string(text.count));
    row.resize(columns.size(), terminal::Cell(""));
    table.add(std::move(row));
  }
  std::cout << table.text(terminal::stdout_colours());
}

terminal::Outcome<terminal::ExitCode> run_generate(const GenerateOptions& options) {
  const auto tally = generate_logs(options, agent::to_api(order_of(options)));
  if (!tally) return std::unexpected(tally.error());
  if (!options.agent.json && !tally->results.empty()) print_results(*tally);
  return tally->is_complete() ? terminal::ExitCode::done : terminal::ExitCode::refused;
}

}  // namespace

void add_log_generate(CLI::App& family, terminal::Invocation& invocation) {
  auto& generate =
      terminal::add_command(family, "generate", "Write a log for tests on all members, or some");
  auto& options = on_run<GenerateOptions>(generate, invocation, run_generate);
  generate.add_option("--size", options.size, "How long the log of each member is")
      ->check(check_bytes)
      ->type_name("SIZE")
      ->capture_default_str();
  generate
      .add_option("--rate", options.rate, "Write this much a second; default: as fast as possible")
      ->check(check_bytes)
      ->type_name("SIZE");
  generate
      .add_option("--text", options.texts,
                  "Put this text into this many lines of each log; repeatable")
      ->expected(1)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll)
      ->check(check_text)
      ->type_name("TEXT=COUNT");
  generate.add_option("--seed", options.seed, "The same seed makes the same logs")
      ->check(terminal::whole_number(0, std::numeric_limits<std::uint64_t>::max()))
      ->type_name("NUMBER")
      ->capture_default_str();
  generate
      .add_option("--begin", options.begin,
                  "The time of the first line; default: 2026-01-01T00:00:00Z")
      ->check(check_begin)
      ->type_name("TIME");
  add_asked_members(generate, options, "10m");
}

void add_log_commands(CLI::App& program, terminal::Invocation& invocation) {
  auto& family = terminal::add_command(program, "logs", "Search the logs of all members");
  family.require_subcommand(1);
  add_log_grep(family, invocation);
  add_log_generate(family, invocation);
}

}  // namespace rollcall::cli
