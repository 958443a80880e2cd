// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <stop_token>
#include <string>

#include "http/client.hpp"
#include "terminal/failure.hpp"
#include "terminal/json.hpp"

namespace CLI {
class App;
}

namespace rollcall::cli {

/// Which agent a command talks to, and how its answer is shown.
struct AgentOptions {
  /// "HOST:PORT", or the same behind "https://".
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

/// One question to an agent.
struct Question {
  /// The command that asks, for messages.
  std::string what;
  std::string method = "GET";
  std::string target;
  std::string body = {};
  std::chrono::milliseconds timeout{10'000};
  /// The header If-Match; none if empty.
  std::string if_match = {};
  /// Ends the question early; it then fails with no_agent.
  std::stop_token stop = {};
};

/// The agent's answer of status 2xx, as JSON.
///
/// Errors: no_agent when nothing (or nothing of rollcall's) answers; refused, with the agent's
///         own words, for any other status; usage for an address that is none.
Outcome<Json> ask(const AgentOptions& options, const Question& question);

/// The address of the agent, read.
std::expected<http::ServerAddress, http::ClientError> server_of(const AgentOptions& options);
/// The failure that an error of the client means to the user.
Failure failure_of(const http::ClientError& error, const AgentOptions& options,
                   const std::string& what);
/// The failure that an answer with an error status means to the user.
Failure failure_of_status(unsigned status, const std::string& body, const std::string& what);

/// Of an answer from what the agent has, where that may be out of date: by how much; else "".
std::string staleness_text(const Json& answer);
/// Says so on stderr, of a command's answer that is shown to people.
void tell_staleness(const Json& answer, const std::string& what);

/// A field as it is; null if it is not there, or if this is no object.
const Json& field_in(const Json& object, const std::string& key);
/// A field as text: a string as it is, anything else as JSON; empty if it is not there.
std::string field_text(const Json& object, const std::string& key);

}  // namespace rollcall::cli
