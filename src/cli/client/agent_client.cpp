// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/client/agent_client.hpp"

#include <format>
#include <map>
#include <mutex>

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "cli/client/local_agent.hpp"
#include "daemon/agent/config/config_sources.hpp"
#include "system/terminal/command_setup.hpp"

namespace rollcall::cli {
namespace {

std::string advice_for(unsigned status) {
  switch (status) {
    case 401:
      return advice_on_token();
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
  const auto has = [&reason](std::string_view words) { return reason.contains(words); };
  if (has("it is not for")) return "use a name or address that the certificate covers";
  if (has("expired") || has("not yet valid")) {
    return "renew it, or correct this machine's clock if that is wrong";
  }
  return "name a PEM file with the CA that issued it: --ca-file FILE, or ROLLCALL_CA_FILE";
}

terminal::Failure not_an_agent(const AgentOptions& options, const std::string& what,
                               const std::string& why) {
  return {.code = terminal::ExitCode::no_agent,
          .what = what,
          .why = "the server at " + options.http + " is not a rollcall agent (" + why + ")",
          .todo = "name the agent's HTTP address with --http HOST:PORT"};
}

/// All requests of a command share it, so that they reach the same agent.
std::shared_ptr<client::ApiClient::Routing> routing_for(const std::string& http,
                                                        std::size_t entries) {
  static std::mutex mutex;
  static std::map<std::string, std::shared_ptr<client::ApiClient::Routing>> by_address;
  const std::scoped_lock lock(mutex);
  auto& routing = by_address[http];
  if (!routing) routing = std::make_shared<client::ApiClient::Routing>(entries);
  return routing;
}

}  // namespace

void add_agent_flags(CLI::App& command, AgentOptions& options) {
  command
      .add_option("--http", options.http,
                  "The agent's HTTP address or unix:PATH; several with commas")
      ->envname("ROLLCALL_HTTP")
      ->type_name("[https://]HOST:PORT")
      ->capture_default_str();
  command
      .add_option("--token", options.token,
                  "The agent's token, or @FILE with it; default, for this machine's agent only: "
                  "@/etc/rollcall/operator.token")
      ->envname("ROLLCALL_TOKEN")
      ->type_name("TOKEN");
  command
      .add_option("--ca-file", options.tls.authorities,
                  "CAs to check the certificate of an https:// agent against; default: the "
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
  // Help lists them after the command's own flags.
  for (const char* name : {"--http", "--token", "--ca-file", "--cert-file", "--cert-key-file"}) {
    command.get_option(name)->group("Connection");
  }
}

AgentOptions agent_of_environment(const std::string& http) {
  const auto variable = agent::process_environment();
  return {.http = http,
          .token = variable("ROLLCALL_TOKEN").value_or(""),
          .tls = {.certificate = variable("ROLLCALL_CERT_FILE").value_or(""),
                  .key = variable("ROLLCALL_CERT_KEY_FILE").value_or(""),
                  .authorities = variable("ROLLCALL_CA_FILE").value_or("")}};
}

std::expected<std::vector<http::ServerAddress>, http::ClientError> servers_of(
    const AgentOptions& options) {
  auto servers = http::parse_servers(agent::without_quotes(options.http));
  if (!servers) return servers;
  for (http::ServerAddress& server : *servers) {
    if (!server.tls) continue;
    server.tls = options.tls;
    if (server.tls->key.empty()) server.tls->key = options.tls.certificate;
  }
  return servers;
}

terminal::Failure failure_of(const http::ClientError& error, const AgentOptions& options,
                             const std::string& what) {
  switch (error.code) {
    case http::ClientErrorCode::bad_address:
      return {.code = terminal::ExitCode::usage,
              .what = what,
              .why = "--http: " + error.message,
              .todo = "write it as 127.0.0.1:7480 or [::1]:7480"};
    case http::ClientErrorCode::exhausted:
      return {.code = terminal::ExitCode::no_agent, .what = what, .why = error.message};
    case http::ClientErrorCode::not_http:
      return not_an_agent(options, what, error.message);
    case http::ClientErrorCode::bad_status:
      return failure_of_status(error.status, error.body, what);
    case http::ClientErrorCode::not_tls:
      return {.code = terminal::ExitCode::no_agent,
              .what = what,
              .why = "the server at " + options.http + " does not use TLS",
              .todo = "write --http " + without_scheme(options.http),
              .answers = true};
    case http::ClientErrorCode::untrusted:
      return {.code = terminal::ExitCode::no_agent,
              .what = what,
              .why = options.http + ": " + error.message,
              .todo = advice_on_certificate(error.message),
              .answers = true};
    case http::ClientErrorCode::unknown_here:
      return {.code = terminal::ExitCode::no_agent,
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
  return {.code = terminal::ExitCode::no_agent,
          .what = what,
          .why = "no agent answers at " + options.http + " (" + error.message + ")",
          .todo = advice_on_absence(
              servers_of(options).value_or(std::vector{http::ServerAddress()}).front())};
}

terminal::Failure failure_of_status(unsigned status, const std::string& body,
                                    const std::string& what) {
  const api::ErrorDetail error = api::answer_or_default<api::Error>(body).error;
  terminal::Failure failure{
      .code = terminal::ExitCode::refused, .what = what, .todo = advice_for(status)};
  if (!error.message.empty()) {
    failure.why = error.message;
    failure.agent_code = error.code;
    const std::string field = error.field.value_or("");
    if (failure.agent_code == "invalid-value" && !field.empty()) {
      failure.why = field + ": " + failure.why;
    }
    if (failure.agent_code == "token-missing") failure.why = "this agent requires a token";
    if (failure.agent_code == "tls-needed") {
      failure.why = "this agent uses TLS";
      failure.todo = "give its address as https://HOST:PORT, with --http or in ROLLCALL_HTTP";
      return failure;
    }
    // The agent's own sentence says what to do where there is something.
    if (status != 401) failure.todo.clear();
    if (failure.agent_code == "role-too-low") {
      failure.todo = "give a token with that role with --token @FILE, or in ROLLCALL_TOKEN";
    }
    if (!error.problems.empty()) failure.why.clear();
    for (const auto& [name, message] : error.problems) {
      failure.add_problem(std::format("{}: {}", name, message));
    }
  } else {
    failure.why = "the agent answered with HTTP status " + std::to_string(status);
  }
  return failure;
}

terminal::Outcome<client::ApiClient> client_of(const AgentOptions& options,
                                               const std::string& what) {
  const auto servers = servers_of(options);
  if (!servers) return std::unexpected(failure_of(servers.error(), options, what));
  if (const std::string problem = token_file_problem(options.token); !problem.empty()) {
    return terminal::bad_usage(what, "--token: " + problem);
  }
  return client::ApiClient(
      *servers, [given = options.token](const auto& server) { return token_for(server, given); },
      routing_for(options.http, servers->size()));
}

terminal::Outcome<void> ask_members(const AgentOptions& options, const std::string& what,
                                    client::Request<api::Text> request,
                                    std::chrono::milliseconds time,
                                    const std::function<void(const QueryAnswer&)>& on_answer) {
  const auto agent = client_of(options, what);
  if (!agent) return std::unexpected(agent.error());
  request.query.emplace_back("timeout", duration_text(time));
  const auto pass_on = [&on_answer](const QueryAnswer& answer) {
    on_answer(answer);
    return http::Flow::go_on;
  };
  const auto patience = time + std::chrono::seconds(2);
  const auto end =
      agent->follow_query(std::move(request), {.open = patience, .silence = patience}, pass_on);
  if (!end) return std::unexpected(failure_of(end.error(), options, what));
  if (*end && !(*end)->error.empty()) return terminal::refused(what, (*end)->error, "try again");
  return {};
}

http::Flow flushed() {
  return std::cout.flush().good() ? http::Flow::go_on : http::Flow::stop;
}

void print_body(const std::string& body) {
  terminal::print_json(terminal::Json::parse(body));
}

std::string staleness_text(const std::optional<api::Freshness>& freshness) {
  constexpr std::chrono::seconds worth_telling{2};
  if (!freshness) return "";
  if (!freshness->stale_ms) {
    return "this agent has not read the Raft log yet, so its disk may hold more than this; "
           "'rollcall status' shows why";
  }
  const auto age = std::chrono::floor<std::chrono::seconds>(freshness->stale_ms->age);
  if (age < worth_telling) return "";
  return std::format("this answer may be out of date by {} s; 'rollcall status' shows why",
                     age.count());
}

void tell_staleness(const std::optional<api::Freshness>& freshness, const std::string& what) {
  const std::string text = staleness_text(freshness);
  if (!text.empty()) terminal::remark(what, text);
}

}  // namespace rollcall::cli
