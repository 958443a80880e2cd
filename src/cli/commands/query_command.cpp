// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <cstddef>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "terminal/table.hpp"
#include "terminal/text.hpp"

/// query: a question to the programs on several members, and what they answer.
namespace rollcall::cli {
namespace {

struct QueryOptions {
  AgentOptions agent;
  std::string name;
  std::string payload;
  std::vector<std::string> members;
  std::vector<std::string> tags;
  std::string service;
  std::string timeout = "10s";
};

std::string target_of(const QueryOptions& options) {
  std::string target = "/v1/queries/" + http::percent_encoded(options.name) + "?follow=true";
  const auto add = [&target](std::string_view name, const std::string& value) {
    target.append("&").append(name).append("=").append(http::percent_encoded(value));
  };
  for (const std::string& member : options.members) add("member", member);
  for (const std::string& tag : options.tags) add("tag", tag);
  if (!options.service.empty()) add("service", options.service);
  add("timeout", options.timeout);
  return target;
}

/// What one query has come to.
struct Tally {
  std::size_t asked = 0;
  std::size_t answered = 0;
  bool has_end = false;
  std::string error;
  std::vector<std::string> without_handler;
};

/// Each line behind the member's name, so that answers can be searched and sorted.
void print_answer(const Json& answer) {
  const std::string member = printable(field_text(answer, "member"));
  const std::string text = field_text(answer, "text");
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    const bool is_last_break = end == text.size() && begin == end && begin > 0;
    if (!is_last_break) {
      std::cout << member << ": " << printable(text.substr(begin, end - begin)) << '\n';
    }
    begin = end + 1;
  }
}

/// Often only some members are to answer: the others are told in one line.
void print_without_handler(std::vector<std::string> members, const std::string& name) {
  constexpr std::size_t named_max = 5;
  if (members.empty()) return;
  std::ranges::sort(members);
  std::string text;
  for (std::size_t i = 0; i < std::min(members.size(), named_max); ++i) {
    text += (i == 0 ? "" : ", ") + members[i];
  }
  if (members.size() > named_max) {
    text += " and " + std::to_string(members.size() - named_max) + " others";
  }
  std::cerr << "rollcall: query: no handler for '" << printable(name)
            << "' (--handler query:" << printable(name) << "=COMMAND) on " << printable(text)
            << '\n';
}

void on_event(const QueryOptions& options, const http::StreamEvent& event, Tally& tally) {
  const Json json = Json::parse(event.data, nullptr, /*allow_exceptions=*/false);
  if (!json.is_object()) return;
  if (event.type == "end") {
    tally.asked = json.value("asked", std::size_t{0});
    tally.answered = json.value("answered", std::size_t{0});
    tally.error = field_text(json, "error");
    tally.has_end = true;
  } else if (event.type == "answer") {
    if (options.agent.json) {
      std::cout << event.data << '\n';
    } else if (field_text(json, "state") == "answered") {
      print_answer(json);
    } else if (field_text(json, "state") == "unknown") {
      tally.without_handler.push_back(field_text(json, "member"));
    } else if (field_text(json, "state") != "heard") {
      std::cerr << "rollcall: query: " << printable(field_text(json, "member")) << ": "
                << printable(field_text(json, "text")) << '\n';
    }
    std::cout << std::flush;  // whoever waits for it may be a program
  }
}

Outcome<ExitCode> run_query(const QueryOptions& options) {
  const auto server = server_of(options.agent);
  if (!server) return std::unexpected(failure_of(server.error(), options.agent, "query"));
  // The answer begins with the first word of a member.
  http::FollowTimeouts timeouts;
  timeouts.open += std::chrono::ceil<std::chrono::milliseconds>(
      parse_duration(options.timeout).value_or(Duration::zero()));
  Tally tally;
  const auto end =
      http::follow(*server,
                   {.method = "POST",
                    .target = target_of(options),
                    .body = options.payload,
                    .token = options.agent.token},
                   timeouts, {.opened = {}, .event = [&](const http::StreamEvent& event) {
                                on_event(options, event, tally);
                                return std::cout.good() ? http::Flow::go_on : http::Flow::stop;
                              }});
  if (!end) return std::unexpected(failure_of(end.error(), options.agent, "query"));
  if (!tally.has_end || !tally.error.empty()) {
    return std::unexpected(Failure{
        .code = ExitCode::refused,
        .what = "query",
        .why = tally.error.empty() ? "the agent stopped before all answers were in" : tally.error,
        .todo = "ask again"});
  }
  if (tally.asked == 0) {
    return std::unexpected(Failure{.code = ExitCode::refused,
                                   .what = "query",
                                   .why = "no member matches, so none was asked",
                                   .todo = "check 'rollcall members' and 'rollcall services'"});
  }
  if (!options.agent.json && stdout_colours() == Colours::on) {
    std::cout << painted(std::to_string(tally.answered) + " of " + std::to_string(tally.asked) +
                             " answered",
                         Paint::dim, Colours::on)
              << '\n';
  }
  print_without_handler(tally.without_handler, options.name);
  const bool is_done =
      tally.answered > 0 && tally.answered + tally.without_handler.size() == tally.asked;
  return is_done ? ExitCode::done : ExitCode::refused;
}

}  // namespace

void add_query_command(CLI::App& program, Invocation& invocation) {
  auto& query =
      add_command(program, "query",
                  "Send a query to the handlers on all members, or on some, and print the answers");
  auto options = std::make_shared<QueryOptions>();
  query.add_option("name", options->name, "The query's name")->required()->type_name("NAME");
  query.add_option("payload", options->payload, "The query's payload")->type_name("TEXT");
  const auto add_list = [&query](const char* flag, std::vector<std::string>& list, const char* help,
                                 const char* type) {
    query.add_option(flag, list, help)->allow_extra_args(false)->type_name(type);
  };
  add_list("--member", options->members, "Ask only this member; repeatable", "MEMBER");
  add_list("--tag", options->tags, "Ask only members with this tag; repeatable", "K=V");
  query.add_option("--service", options->service, "Ask only members that offer this service")
      ->type_name("NAME");
  query.add_option("--timeout", options->timeout, "How long to wait for answers")
      ->type_name("DURATION")
      ->capture_default_str();
  add_agent_flags(query, options->agent);
  query.footer("A text that begins with '-' stands behind '--': rollcall query load -- -1");
  query.callback([options, &invocation] {
    take_text_behind(invocation, options->payload);
    invocation.action = [options] { return run_query(*options); };
  });
}

}  // namespace rollcall::cli
