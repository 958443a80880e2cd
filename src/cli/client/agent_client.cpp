// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/client/agent_client.hpp"

#include <cstdint>
#include <iostream>
#include <utility>

#include <CLI/App.hpp>
#include <CLI/Config.hpp>
#include <CLI/Formatter.hpp>
#include <nlohmann/json.hpp>

#include "agent/config/config_sources.hpp"

namespace rollcall::cli {
namespace {

std::string advice_for(unsigned status) {
  switch (status) {
    case 401:
      return "give the agent's token with --token";
    case 404:
      return "the agent may run an older version; 'rollcall status' shows it";
    case 503:
      return "'rollcall status' shows how the agent is doing";
    default:
      return "";
  }
}

std::string without_scheme(const std::string& address) {
  const std::size_t scheme = address.find("://");
  return scheme == std::string::npos ? address : address.substr(scheme + 3);
}

/// What mends a certificate that was refused for this reason.
std::string advice_on_certificate(const std::string& reason) {
  const auto has = [&reason](std::string_view words) {
    return reason.find(words) != std::string::npos;
  };
  if (has("it is not for")) return "use a name or address that the certificate covers";
  if (has("expired") || has("not yet valid")) {
    return "renew it, or correct this machine's clock if that is wrong";
  }
  return "name a PEM file with the authority that issued it: --ca-file FILE, or ROLLCALL_CA_FILE";
}

/// Of an error that lists all that is wrong: the first field with its message, the others below.
void list_problems(const Json& error, Failure& failure) {
  const auto problems = error.find("problems");
  if (problems == error.end() || !problems->is_array() || problems->empty()) return;
  failure.why.clear();
  for (const Json& problem : *problems) {
    const std::string text = field_text(problem, "field") + ": " + field_text(problem, "message");
    if (failure.why.empty()) {
      failure.why = text;
    } else {
      failure.details.push_back("also " + text);
    }
  }
}

Failure not_an_agent(const AgentOptions& options, const std::string& what, const std::string& why) {
  return {.code = ExitCode::no_agent,
          .what = what,
          .why = "the server at " + options.http + " is not a rollcall agent (" + why + ")",
          .todo = "name the agent's HTTP address with --http HOST:PORT"};
}

}  // namespace

void add_agent_flags(CLI::App& command, AgentOptions& options) {
  command.add_option("--http", options.http, "The agent's HTTP address")
      ->envname("ROLLCALL_HTTP")
      ->type_name("[https://]HOST:PORT")
      ->capture_default_str();
  command.add_option("--token", options.token, "The agent's token, if it requires one")
      ->envname("ROLLCALL_TOKEN")
      ->type_name("TOKEN");
  command
      .add_option("--ca-file", options.tls.authorities,
                  "Authorities to check the certificate of an https:// agent against; default: the "
                  "system's")
      ->envname("ROLLCALL_CA_FILE")
      ->type_name("FILE");
  command
      .add_option("--cert-file", options.tls.certificate,
                  "The client certificate for an agent that requires one")
      ->envname("ROLLCALL_CERT_FILE")
      ->type_name("FILE");
  command
      .add_option("--cert-key-file", options.tls.key,
                  "The private key of that certificate; default: taken from the certificate's file")
      ->envname("ROLLCALL_CERT_KEY_FILE")
      ->type_name("FILE");
  command.add_flag("--json", options.json, "Print the agent's answer as JSON");
}

AgentOptions agent_of_environment(const std::string& http) {
  const auto variable = agent::process_environment();
  return {.http = http,
          .token = variable("ROLLCALL_TOKEN").value_or(""),
          .tls = {.certificate = variable("ROLLCALL_CERT_FILE").value_or(""),
                  .key = variable("ROLLCALL_CERT_KEY_FILE").value_or(""),
                  .authorities = variable("ROLLCALL_CA_FILE").value_or("")}};
}

std::expected<http::ServerAddress, http::ClientError> server_of(const AgentOptions& options) {
  auto server = http::parse_server(agent::without_quotes(options.http));
  if (server && server->tls) {
    server->tls = options.tls;
    if (server->tls->key.empty()) server->tls->key = options.tls.certificate;
  }
  return server;
}

Failure failure_of(const http::ClientError& error, const AgentOptions& options,
                   const std::string& what) {
  switch (error.code) {
    case http::ClientErrorCode::bad_address:
      return {.code = ExitCode::usage,
              .what = what,
              .why = "--http: " + error.message,
              .todo = "write it as 127.0.0.1:7480 or [::1]:7480"};
    case http::ClientErrorCode::not_http:
      return not_an_agent(options, what, error.message);
    case http::ClientErrorCode::bad_status:
      return failure_of_status(error.status, error.body, what);
    case http::ClientErrorCode::not_tls:
      return {.code = ExitCode::no_agent,
              .what = what,
              .why = "the server at " + options.http + " does not use TLS",
              .todo = "write --http " + without_scheme(options.http),
              .answers = true};
    case http::ClientErrorCode::untrusted:
      return {.code = ExitCode::no_agent,
              .what = what,
              .why = options.http + ": " + error.message,
              .todo = advice_on_certificate(error.message),
              .answers = true};
    case http::ClientErrorCode::unknown_here:
      return {.code = ExitCode::no_agent,
              .what = what,
              .why = options.http + ": " + error.message,
              .todo = "give a certificate that its --http-client-ca-file accepts: --cert-file FILE",
              .answers = true};
    case http::ClientErrorCode::no_such_host:
    case http::ClientErrorCode::refused:
    case http::ClientErrorCode::timeout:
    case http::ClientErrorCode::broken:
      break;
  }
  return {.code = ExitCode::no_agent,
          .what = what,
          .why = "no agent answers at " + options.http + " (" + error.message + ")",
          .todo = "start one with 'rollcall agent', or name another one with --http HOST:PORT"};
}

Failure failure_of_status(unsigned status, const std::string& body, const std::string& what) {
  const Json json = Json::parse(body, nullptr, /*allow_exceptions=*/false);
  const Json error = json.is_object() ? json.value("error", Json()) : Json();
  Failure failure{.code = ExitCode::refused, .what = what, .todo = advice_for(status)};
  if (error.is_object() && error.contains("message")) {
    failure.why = field_text(error, "message");
    failure.agent_code = field_text(error, "code");
    const std::string field = field_text(error, "field");
    if (failure.agent_code == "invalid-value" && !field.empty()) {
      failure.why = field + ": " + failure.why;
    }
    if (failure.agent_code == "tls-needed") {
      failure.why = "this agent uses TLS";
      failure.todo = "give its address as https://HOST:PORT, with --http or in ROLLCALL_HTTP";
      return failure;
    }
    // The agent's own sentence says what to do where there is something.
    if (status != 401) failure.todo.clear();
    if (failure.agent_code == "role-too-low") {
      failure.todo = "give a token with that role with --token";
    }
    list_problems(error, failure);
  } else {
    failure.why = "the agent answered with HTTP status " + std::to_string(status);
  }
  return failure;
}

Outcome<Json> ask(const AgentOptions& options, const Question& question) {
  const auto server = server_of(options);
  if (!server) return std::unexpected(failure_of(server.error(), options, question.what));
  const auto answer = http::fetch(*server,
                                  {.method = question.method,
                                   .target = question.target,
                                   .body = question.body,
                                   .token = options.token,
                                   .if_match = question.if_match,
                                   .stop = question.stop},
                                  question.timeout);
  if (!answer) return std::unexpected(failure_of(answer.error(), options, question.what));
  if (answer->status / 100 != 2) {
    return std::unexpected(failure_of_status(answer->status, answer->body, question.what));
  }
  Json json = Json::parse(answer->body, nullptr, /*allow_exceptions=*/false);
  if (json.is_discarded()) {
    return std::unexpected(not_an_agent(options, question.what, "its answer is not JSON"));
  }
  return json;
}

std::string staleness_text(const Json& answer) {
  constexpr double worth_telling_ms = 2'000;
  constexpr double ms_of_second = 1'000;
  if (!answer.is_object() || !answer.contains("stale_ms")) return "";
  const Json& stale = answer.at("stale_ms");
  if (stale.is_null()) {
    return "this agent has not read the replicated log yet; 'rollcall status' shows why";
  }
  if (!stale.is_number() || stale.get<double>() < worth_telling_ms) return "";
  const auto seconds = static_cast<std::uint64_t>(stale.get<double>() / ms_of_second);
  return "this answer may be out of date by " + std::to_string(seconds) +
         " s; 'rollcall status' shows why";
}

void tell_staleness(const Json& answer, const std::string& what) {
  const std::string text = staleness_text(answer);
  if (!text.empty()) std::cerr << "rollcall: " << what << ": " << text << '\n';
}

const Json& field_in(const Json& object, const std::string& key) {
  static const Json nothing;
  if (!object.is_object()) return nothing;
  const auto found = object.find(key);
  return found == object.end() ? nothing : *found;
}

std::string field_text(const Json& object, const std::string& key) {
  if (!object.is_object() || !object.contains(key)) return "";
  const Json& value = object.at(key);
  return value.is_string() ? value.get<std::string>()
                           : value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

}  // namespace rollcall::cli
