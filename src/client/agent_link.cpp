// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/agent_link.hpp"

#include <condition_variable>
#include <cstdlib>
#include <filesystem>

#include "base/schema/errors.hpp"
#include "client/feed_reader.hpp"
#include "client/lease/scheduler.hpp"
#include "client/lease/unique_id.hpp"
#include "client/lease_requests.hpp"
#include "client/remote_leases.hpp"
#include "client/servings.hpp"
#include "client/too_old.hpp"
#include "system/io/process/background.hpp"
#include "system/io/process/exceptions.hpp"
#include "system/io/process/forks.hpp"

namespace rollcall::client {
namespace {

void default_to_variable(std::string& value, const char* name) {
  const char* const found = std::getenv(name);
  if (value.empty() && found != nullptr) value = found;
}

/// Files are read again later, when the program may have changed its directory.
std::string absolute_path(const std::string& path) {
  std::error_code error;
  const std::filesystem::path whole = std::filesystem::absolute(path, error);
  return error ? path : whole.string();
}

std::expected<std::vector<http::ServerAddress>, Error> servers_of(const ClientOptions& options) {
  auto servers = http::parse_servers(options.http);
  if (!servers) return std::unexpected(invalid_option("http", servers.error().message));
  for (http::ServerAddress& server : *servers) {
    if (!server.tls) continue;
    for (const auto& [name, file] : {std::pair{"ca-file", options.ca_file},
                                     {"cert-file", options.cert_file},
                                     {"cert-key-file", options.cert_key_file}}) {
      if (file.empty() || ::access(file.c_str(), R_OK) == 0) continue;
      return std::unexpected(invalid_option(name, "cannot read " + file));
    }
    server.tls = {.certificate = options.cert_file,
                  .key = options.cert_key_file.empty() ? options.cert_file : options.cert_key_file,
                  .authorities = options.ca_file};
  }
  return *std::move(servers);
}

/// If the agent refuses the request and is too old, the error says so.
void fetch_from_agent(Agents& agents, const http::ClientRequest& request, Duration timeout,
                      const OnReply& done) {
  const bool is_for_first = is_for_first_agent(request);
  const std::size_t agent = is_for_first ? 0 : agents.current();
  agents.fetch(agent, request, timeout, [&agents, agent, is_for_first, done](Reply reply) {
    if (reply || !may_be_due_to_version(reply.error().status)) return done(std::move(reply));
    agents.versions().check(
        agent, [refusal = reply.error(), is_for_first, done](std::optional<Error> too_old) {
          if (too_old && is_for_first) too_old->code = ErrorCode::not_allowed;
          done(std::unexpected(too_old ? Refusal{*std::move(too_old), refusal.status} : refusal));
        });
  });
}

}  // namespace

/// Apart from the loop, the pool and the scheduler, these belong to the loop's thread.
struct AgentLink::Parts {
  explicit Parts(Agents::Config config)
      : agents(loop, std::move(config), [this] {
          leases.move_to_current_agent();
          watches.move_to_current_agent();
        }) {}

  io::EventLoop loop{"rollcall-client"};
  io::CallbackPool pool{loop};
  Agents agents;
  Watches watches{agents};
  Servings servings{agents, pool};
  RemoteLeases leases{agents, watches, [this] { scheduler.renew_all(); }};
  lease::Scheduler scheduler{loop, pool, leases};
};

ClientOptions AgentLink::with_defaults(ClientOptions options) {
  default_to_variable(options.http, "ROLLCALL_HTTP");
  default_to_variable(options.token, "ROLLCALL_TOKEN");
  default_to_variable(options.ca_file, "ROLLCALL_CA_FILE");
  default_to_variable(options.cert_file, "ROLLCALL_CERT_FILE");
  default_to_variable(options.cert_key_file, "ROLLCALL_CERT_KEY_FILE");
  if (options.http.empty()) options.http = "127.0.0.1:" + std::to_string(http::client_port_default);
  for (std::string* file : {&options.ca_file, &options.cert_file, &options.cert_key_file}) {
    *file = absolute_path(*file);
  }
  if (options.token.starts_with('@')) options.token = '@' + absolute_path(options.token.substr(1));
  return options;
}

AgentLink::Result<std::shared_ptr<AgentLink>> AgentLink::open(const ClientOptions& options,
                                                              const TokenSource& fallback_token) {
  if (options.timeout < std::chrono::milliseconds(100) ||
      options.timeout > std::chrono::minutes(1)) {
    return std::unexpected(invalid_option(
        "timeout", "found " + duration_text(options.timeout) + "; allowed: 100ms to 1m"));
  }
  const auto servers = servers_of(options);
  if (!servers) return std::unexpected(servers.error());
  const Token token = token_of(options.token);
  if (!token) {
    if (token.error().code == http::ClientErrorCode::exhausted) {
      return std::unexpected(Error{ErrorCode::overloaded, token.error().message});
    }
    return std::unexpected(invalid_option("token", token.error().message));
  }
  return io::or_error([&]() -> Result<std::shared_ptr<AgentLink>> {
    auto parts =
        std::make_unique<Parts>(Agents::Config{*servers, options.token, fallback_token, *token});
    return io::owned_by_this_process(new AgentLink(std::move(parts), options.timeout));
  });
}

AgentLink::AgentLink(std::unique_ptr<Parts> parts, Duration timeout)
    : timeout_(timeout),
      parts_(std::move(parts)) {}

AgentLink::~AgentLink() {
  parts_->loop.stop();
}

std::optional<Error> AgentLink::why_closed() const {
  if (closing_.stop_requested()) return Error{ErrorCode::closed, "the client is closed"};
  return std::nullopt;
}

void AgentLink::close() {
  if (closing_.request_stop()) {
    parts_->scheduler.halt(*why_closed());
    parts_->loop.post([this] { parts_->watches.close(); });
    parts_->loop.post([this] { parts_->servings.close(); });
  }
  parts_->scheduler.await_releases(timeout_);
}

AgentLink::Result<Candidate> AgentLink::lead(const CandidateOptions& options,
                                             Candidate::OnChange on_change) {
  if (auto closed = why_closed()) return std::unexpected(*std::move(closed));
  return lease::Scheduler::stand({shared_from_this(), &parts_->scheduler}, options,
                                 std::move(on_change));
}

AgentLink::Result<Subscription> AgentLink::follow(Feed feed) {
  if (auto closed = why_closed()) return std::unexpected(*std::move(closed));
  return io::or_error([&]() -> Result<Subscription> {
    return read_feed(std::move(feed),
                     {shared_from_this(), parts_->agents, parts_->watches, parts_->pool});
  });
}

AgentLink::Result<Serving> AgentLink::serve(api::ServedService wanted, AbsentAgent absent_agent) {
  if (auto closed = why_closed()) return std::unexpected(*std::move(closed));
  return io::or_error([&] {
    return parts_->servings.serve(std::move(wanted), absent_agent, shared_from_this(), closing(),
                                  timeout_);
  });
}

AgentLink::Result<void> AgentLink::report(const std::string& id, const api::Report& body) {
  return parts_->servings.report(id, body, [&]() -> Result<void> {
    const auto answer = call(api::report_service, {.path = {id}, .body = body});
    if (!answer) return std::unexpected(answer.error());
    return {};
  });
}

// --- Calls that wait -----------------------------------------------------------------------------

AgentLink::Result<std::string> AgentLink::Attempts::conclude(Result<std::string> last) const {
  if (last || !may_have_written || !election::AgentChoice::is_fault_of_agent(last.error().code)) {
    return last;
  }
  return std::unexpected(Error{
      ErrorCode::timeout,
      "the outcome is unknown: an agent stopped during the request; " + last.error().message});
}

AgentLink::Result<std::string> AgentLink::fetch_with_retries(const http::ClientRequest& request) {
  Result<std::string> body;
  Attempts attempts;
  io::poll_until(closing(), timeout_, [&] {
    body = fetch(request, timeout_ + answer_margin, attempts);
    return body || body.error().code != ErrorCode::unreachable || !has_answered_;
  });
  return attempts.conclude(std::move(body));
}

AgentLink::Result<std::string> AgentLink::fetch(const http::ClientRequest& request,
                                                Duration timeout, Attempts& attempts) {
  std::optional<Error> refusal;  // it says more than an address at which nobody answers
  for (std::size_t tried = 1;; ++tried) {
    auto body = await_reply(request, timeout, attempts);
    if (body || is_for_first_agent(request)) return body;
    const ErrorCode code = body.error().code;
    const bool may_be_done =
        request.method != "GET" && (code == ErrorCode::timeout || code == ErrorCode::storage);
    if (may_be_done || !election::AgentChoice::is_fault_of_agent(code)) return body;
    if (code != ErrorCode::unreachable) refusal = body.error();
    if (tried >= parts_->agents.distinct_count()) {
      return std::unexpected(refusal.value_or(body.error()));
    }
  }
}

AgentLink::Result<std::string> AgentLink::await_reply(const http::ClientRequest& request,
                                                      Duration timeout, Attempts& attempts) {
  if (auto closed = why_closed()) return std::unexpected(*std::move(closed));
  struct Inbox {
    std::mutex mutex;
    std::condition_variable_any filled;
    std::optional<Reply> reply;
  };
  const auto inbox = std::make_shared<Inbox>();
  const auto deliver = [inbox](Reply reply) {
    const std::scoped_lock lock(inbox->mutex);
    inbox->reply = std::move(reply);
    inbox->filled.notify_all();
  };
  parts_->loop.post([&agents = parts_->agents, request, timeout, deliver] {
    fetch_from_agent(agents, request, timeout, deliver);
  });
  std::unique_lock lock(inbox->mutex);
  // The connection has the real timeout. This one matters only after an exception on the loop.
  inbox->filled.wait_for(lock, request.stop.stop_possible() ? request.stop : closing(),
                         timeout + std::chrono::seconds(2),
                         [&] { return inbox->reply.has_value(); });
  if (!inbox->reply) {
    const Error unknown{ErrorCode::timeout, "the outcome is unknown: the request was interrupted"};
    return std::unexpected(request.method == "GET" ? why_closed().value_or(unknown) : unknown);
  }
  Reply& reply = *inbox->reply;
  if (reply || reply.error().status != 0) has_answered_ = true;
  if (reply) return *std::move(reply);
  Refusal& refusal = reply.error();
  const bool is_stopping = refusal.status == 503 && refusal.error.code == ErrorCode::unreachable;
  if (is_stopping && request.method != "GET") attempts.may_have_written = true;
  return std::unexpected(std::move(refusal.error));
}

std::string default_candidate_id() {
  return lease::unique_id();
}

}  // namespace rollcall::client
