// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <iostream>
#include <optional>
#include <string>
#include <utility>

#include "client/client.hpp"
#include "system/http/client.hpp"
#include "system/terminal/failure.hpp"
#include "system/terminal/json.hpp"

namespace CLI {
class App;
}

namespace rollcall::cli {

/// Which agent a command talks to, and how its answer is shown.
struct AgentOptions {
  /// As http::parse_servers() reads it.
  std::string http = "127.0.0.1:7480";
  std::string token = {};
  /// What an agent behind TLS is checked by, and shown.
  http::TlsFiles tls = {};
  bool json = false;
};

/// Between two attempts to reach an agent: the first pause, which doubles up to the last.
constexpr std::chrono::milliseconds retry_pause_min{100};
constexpr std::chrono::milliseconds retry_pause_max{2000};

/// Gives a command --http, --token, --json and the files for TLS; all but --json also from the
/// environment.
void add_agent_flags(CLI::App& command, AgentOptions& options);
/// For the agent at this address, what the environment says of it.
AgentOptions agent_of_environment(const std::string& http);

/// A client of the agent; `what` is the command, for messages. Errors: usage.
terminal::Outcome<client::ApiClient> client_of(const AgentOptions& options,
                                               const std::string& what);

/// The addresses of the agents, read. There is at least one.
std::expected<std::vector<http::ServerAddress>, http::ClientError> servers_of(
    const AgentOptions& options);
/// The failure that an error of the client means to the user.
terminal::Failure failure_of(const http::ClientError& error, const AgentOptions& options,
                             const std::string& what);
/// The failure that an answer with an error status means to the user.
terminal::Failure failure_of_status(unsigned status, const std::string& body,
                                    const std::string& what);

/// Calls an operation of the agent.
///
/// Errors: no_agent when nothing (or nothing of rollcall's) answers; refused, with the agent's
///         own words, for a status other than 2xx; usage for an address that is none.
template <class T, class Body>
terminal::Outcome<client::AnswerOf<T>> ask(const AgentOptions& options, const std::string& what,
                                           const api::Operation<T, Body>& operation,
                                           const client::Request<Body>& request = {}) {
  const auto agent = client_of(options, what);
  if (!agent) return std::unexpected(agent.error());
  auto answer = agent->call(operation, request);
  if (!answer) return std::unexpected(failure_of(answer.error(), options, what));
  return *std::move(answer);
}

/// Sends a query that may take this long, and hands on each answer as it comes.
///
/// Errors: as ask(); and refused, if the query ended with an error.
terminal::Outcome<void> ask_members(const AgentOptions& options, const std::string& what,
                                    client::Request<api::Text> request,
                                    std::chrono::milliseconds time,
                                    const std::function<void(const QueryAnswer&)>& on_answer);

/// Flushes stdout, because whoever waits for a stream may be a program. Stops when nobody reads.
http::Flow flushed();

/// Prints an answer's body with indentation.
void print_body(const std::string& body);

/// Ends a command with its answer: as the agent sent it with --json, and otherwise through `print`.
template <class T, class Print>
terminal::Outcome<terminal::ExitCode> present(const AgentOptions& options,
                                              const terminal::Outcome<client::Answer<T>>& answer,
                                              const Print& print) {
  if (!answer) return std::unexpected(answer.error());
  if (options.json) {
    print_body(answer->body);
  } else {
    print(*answer);
  }
  return terminal::ExitCode::done;
}

/// Likewise, with a line that does not depend on the answer.
template <class T>
terminal::Outcome<terminal::ExitCode> present_line(
    const AgentOptions& options, const terminal::Outcome<client::Answer<T>>& answer,
    const std::string& line) {
  return present(options, answer, [&line](const T&) { std::cout << line << '\n'; });
}

/// Of an answer from what the agent has, where that may be out of date: by how much; else "".
std::string staleness_text(const std::optional<api::Freshness>& freshness);
/// Says so on stderr, of a command's answer that is shown to people.
void tell_staleness(const std::optional<api::Freshness>& freshness, const std::string& what);

}  // namespace rollcall::cli
