// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <format>
#include <iostream>
#include <string>
#include <string_view>
#include <vector>

#include "base/phrases.hpp"
#include "base/split.hpp"
#include "base/text.hpp"
#include "base/unicode_controls.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/client/log_stream.hpp"
#include "cli/commands.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/table.hpp"
#include "system/terminal/text.hpp"

/// query: a question to the programs on several members, and what they answer.
namespace rollcall::cli {
namespace {

struct QueryOptions : AskedMembers {
  std::string name;
  std::string payload;
};

/// Each line behind the member's name, so that answers can be searched and sorted.
void print_answer(const QueryAnswer& answer) {
  std::string_view text = answer.text;
  if (text.ends_with('\n')) text.remove_suffix(1);
  for (const std::string& line : split_at(text, '\n')) {
    std::cout << printable(answer.member) << ": " << joined(split_at(line, '\t'), "\t", printable)
              << '\n';
  }
}

/// Often only some members are to answer: the others are told in one line.
void print_without_handler(std::vector<std::string> members, const std::string& name) {
  if (members.empty()) return;
  std::ranges::sort(members);
  terminal::remark("query", std::format("no handler for '{0}' (--handler query:{0}=COMMAND) on {1}",
                                        name, first_few(members)));
}

http::Flow show_answer(const AgentOptions& agent, const client::Answer<QueryAnswer>& answer,
                       std::vector<std::string>& without_handler) {
  if (agent.json) {
    std::cout << escape_unicode_controls(answer.body) << '\n';
  } else if (answer.state == AnswerState::answered) {
    print_answer(answer);
  } else if (answer.state == AnswerState::unknown) {
    without_handler.push_back(answer.member);
  } else if (answer.state != AnswerState::heard) {
    terminal::remark("query", answer.member + ": " + answer.text);
  }
  return flushed();
}

terminal::Outcome<terminal::ExitCode> run_query(const QueryOptions& options) {
  const auto agent = client_of(options.agent, "query");
  if (!agent) return std::unexpected(agent.error());
  // The answer begins with the first word of a member.
  http::FollowTimeouts timeouts;
  timeouts.open += std::chrono::ceil<std::chrono::milliseconds>(
      parse_duration(options.timeout).value_or(Duration::zero()));
  std::vector<std::string> without_handler;
  const auto end = agent->follow_query(
      {.path = {options.name}, .query = options.parameters(), .body = {options.payload}}, timeouts,
      [&](const auto& answer) { return show_answer(options.agent, answer, without_handler); });
  if (!end) return std::unexpected(failure_of(end.error(), options.agent, "query"));
  const api::QueryEnd tally =
      end->value_or(api::QueryEnd{.error = "the agent stopped before all answers were in"});
  if (!tally.error.empty()) {
    return terminal::refused("query", tally.error, "ask again");
  }
  if (tally.asked == 0) {
    return terminal::refused("query", "no member matches, so none was asked",
                             "check 'rollcall members' and 'rollcall services'");
  }
  if (!options.agent.json && terminal::stdout_colours() == terminal::Colours::on) {
    std::cout << terminal::painted(std::to_string(tally.answered) + " of " +
                                       std::to_string(tally.asked) + " answered",
                                   terminal::Paint::dim, terminal::Colours::on)
              << '\n';
  }
  print_without_handler(without_handler, options.name);
  const bool is_done = tally.answered > 0 && tally.answered + without_handler.size() == tally.asked;
  return is_done ? terminal::ExitCode::done : terminal::ExitCode::refused;
}

}  // namespace

void add_query_command(CLI::App& program, terminal::Invocation& invocation) {
  auto& query = terminal::add_command(
      program, "query",
      "Send a query to the handlers on all members, or on some, and print the answers");
  auto& options =
      on_run<QueryOptions>(query, invocation, run_query, [&invocation](QueryOptions& given) {
        terminal::take_text_behind(invocation, given.payload);
      });
  query.add_option("name", options.name, "The query's name")->required()->type_name("NAME");
  query.add_option("payload", options.payload, "The query's payload")->type_name("TEXT");
  add_asked_members(query, options, "10s");
  query.footer("A text that begins with '-' goes after '--': rollcall query load -- -1");
}

}  // namespace rollcall::cli
