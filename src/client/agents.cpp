// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/agents.hpp"

#include <utility>

#include "client/lease_requests.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::client {
namespace {

/// The pool shrinks to this many idle connections, soon after a burst of requests.
constexpr std::size_t idle_connections_max = 2;
constexpr Duration trim_delay = std::chrono::seconds(1);

ErrorCode code_of_answer(unsigned status, std::string_view word) {
  if (word == "stopping") return ErrorCode::unreachable;
  if (word == "unknown-group") return ErrorCode::unknown_member;
  if (status == 401 || status == 403) return ErrorCode::denied;
  for (int number = 0; number <= static_cast<int>(ErrorCode::denied); ++number) {
    if (to_text(static_cast<ErrorCode>(number)) == word) return static_cast<ErrorCode>(number);
  }
  if (status == 429 || status == 503) return ErrorCode::overloaded;
  if (status == 409) return ErrorCode::not_allowed;
  return status >= 500 ? ErrorCode::storage : ErrorCode::invalid_option;
}

Error error_of_failure(const http::ClientError& error, const std::string& address, bool is_read) {
  using Code = http::ClientErrorCode;
  if (error.code == Code::exhausted) return {ErrorCode::overloaded, error.message};
  const api::ErrorDetail told = api::answer_or_default<api::Error>(error.body).error;
  if (!told.code.empty()) return error_of(error.status, told);
  const std::string why =
      error.status == 0 ? error.message : "HTTP status " + std::to_string(error.status);
  if (error.code == Code::untrusted || error.code == Code::unknown_here ||
      error.code == Code::not_tls) {
    return {ErrorCode::denied, address + ": " + why};
  }
  if (!is_read && !error.is_unsent) {
    return {ErrorCode::timeout,
            "the outcome is unknown: the agent at " + address + " did not answer (" + why + ")"};
  }
  return {ErrorCode::unreachable, "no agent answers at " + address + " (" + why + ")"};
}

/// Not if this process lacks something, or if it has only asked for too much.
bool may_be_fault_of_agent(const http::ClientError& error) {
  return error.code != http::ClientErrorCode::exhausted && error.status != 403 &&
         !error.body.contains("too-many-watches");
}

Refusal refusal_of(const http::ClientError& error, const http::ServerAddress& server,
                   bool is_read) {
  return {error_of_failure(error, http::server_text(server), is_read), error.status,
          error.is_unsent,
          api::answer_or_default<api::Error>(error.body).error.code == "unknown-path"};
}

}  // namespace

Error error_of(unsigned status, const api::ErrorDetail& told) {
  if (told.code == "token-missing") {
    return {ErrorCode::denied, "the agent requires a token: give one, or set ROLLCALL_TOKEN",
            "token"};
  }
  if (told.code == "unknown-path") {
    return {code_of_answer(status, told.code),
            "the agent lacks this operation; upgrade it if it is older than this library (" +
                told.message + ")"};
  }
  return {code_of_answer(status, told.code), told.message, told.field.value_or("")};
}

// --- Agents --------------------------------------------------------------------------------------

Agents::Agents(io::EventLoop& loop, Config config, std::function<void()> on_working)
    : loop_(loop),
      config_(std::move(config)),
      list_(std::make_shared<io::ServerList>(config_.servers.size())),
      on_working_(std::move(on_working)),
      latest_token_(config_.first_token),
      trim_alarm_(loop,
                  [this] {
                    while (idle_.size() > idle_connections_max) idle_.pop_back();
                  }),
      probe_alarm_(loop, [this] { send_probes(); }) {
  for (auto& one : config_.servers) one.cache = std::make_shared<http::ServerCache>();
}

Agents::~Agents() = default;

http::ServerAddress Agents::server(std::size_t agent) const {
  http::ServerAddress address = config_.servers.at(list_->entry_of(agent));
  address.listed = {.list = list_, .index = agent};
  return address;
}

OwnCluster::Attempt Agents::prepare(http::ClientRequest& request, std::size_t agent) {
  OwnCluster::Attempt attempt = cluster_.prepare(request, server(agent));
  if (versions_.is_supported(agent)) return attempt;
  request.objection = [this, agent, judge = std::move(request.objection)](const auto& head) {
    if (!head.cluster.empty()) versions_.on_supported(agent);
    return judge(head);
  };
  return attempt;
}

void Agents::on_failure(std::size_t agent, ErrorCode code) {
  if (code == ErrorCode::unreachable) versions_.on_unreachable(agent);
  if (!election::AgentChoice::is_fault_of_agent(code)) return;
  list_->on_failure(agent);
  choice_.on_failure(agent, code, cluster_.is_gone() ? 0 : list_->next(agent),
                     io::current_instant());
  plan_probes();
}

void Agents::on_stale() {
  choice_.on_stale(io::current_instant());
  plan_probes();
}

/// Later, because the calls within the answer may still turn out to have failed.
void Agents::on_answer(std::size_t agent) {
  if (count() == 1) return;
  choice_.on_answer(agent);
  loop_.post([this, agent] {
    if (agent == current()) on_working_();
  });
}

void Agents::plan_probes() {
  const Instant due = choice_.next_probe_at();
  if (due != never) probe_alarm_.ring_within(due - io::current_instant());
}

/// Any group will do: only an agent with a majority can say that there is none of this name.
void Agents::send_probes() {
  using election::AgentChoice;
  const auto probes = choice_.take_probes(count(), io::current_instant());
  plan_probes();
  // A client that only serves asks no agent but the first, and must find out whether all refuse it.
  if (cluster_.is_refused_by(0) && current() != 0) {
    fetch(current(), encode(api::get_health, {}), AgentChoice::probe_timeout, [](const Reply&) {});
  }
  const auto request =
      read_request("rollcall.probe", Consistency::linearizable, AgentChoice::probe_timeout);
  for (const AgentChoice::Probe& probe : probes) {
    // An agent that is too old would pass the probe. It gets one again once it is upgraded.
    if (versions_.is_refused(probe.agent)) {
      versions_.check(probe.agent, [](const std::optional<Error>&) {});
      continue;
    }
    fetch(probe.agent, encode(api::get_group, request), request.timeout,
          [this, probe](const Reply& reply) {
            if (!reply && AgentChoice::is_fault_of_agent(reply.error().error.code)) return;
            choice_.on_probe_passed(probe, io::current_instant());
            plan_probes();
            on_working_();
          });
  }
}

Token Agents::token_for(std::size_t agent, const std::optional<std::string>& in_use) {
  if (config_.token.empty()) return in_use ? *in_use : config_.fallback_token(server(agent));
  // An unreadable file may be in the middle of its replacement. Only the agent revokes a token.
  if (Token token = token_of(config_.token)) latest_token_ = *std::move(token);
  return latest_token_;
}

void Agents::fetch(std::size_t agent, http::ClientRequest request, Duration timeout, OnReply done) {
  if (idle_.empty()) idle_.emplace_back(*this, http::ClientConnection::Use::kept);
  const auto channel = idle_.begin();
  channel->fetch(agent, std::move(request), timeout,
                 [this, channel, done = std::move(done)](Reply reply) {
                   idle_.splice(idle_.begin(), busy_, channel);
                   if (idle_.size() > idle_connections_max) trim_alarm_.ring_within(trim_delay);
                   done(std::move(reply));
                 });
  busy_.splice(busy_.end(), idle_, channel);
}

// --- Channel -------------------------------------------------------------------------------------

Channel::Channel(Agents& agents, http::ClientConnection::Use use)
    : agents_(agents),
      connection_(agents.loop().io(), use) {}

bool Channel::authorise(std::size_t agent, http::ClientRequest& request, const OnError& on_error) {
  on_token_error_.reset();
  if (!connection_.is_open_to(agents_.server(agent))) {
    connection_.close();
    connection_.lend_descriptor();  // for the token's file
    token_.reset();
  }
  Token token = agents_.token_for(agent, token_);
  if (token) {
    token_ = request.token = *std::move(token);
    return true;
  }
  connection_.close();
  token.error().is_unsent = true;
  on_token_error_ = std::make_shared<OnError>(on_error);
  agents_.loop().post([weak = std::weak_ptr(on_token_error_), error = token.error()] {
    if (const auto report = weak.lock()) (*report)(error);
  });
  return false;
}

void Channel::fetch(std::size_t agent, http::ClientRequest request, Duration timeout,
                    OnReply done) {
  const OwnCluster::Attempt attempt = agents_.prepare(request, agent);
  const auto on_error = [this, agent, done, attempt,
                         is_read = request.method == "GET"](const http::ClientError& error) {
    agents_.cluster().on_failure(attempt);
    Refusal refusal = refusal_of(error, agents_.server(agent), is_read);
    if (error.status == 401) connection_.close();  // so that the default token is read again
    if (may_be_fault_of_agent(error)) agents_.on_failure(agent, refusal.error.code);
    done(std::unexpected(std::move(refusal)));
  };
  if (!authorise(agent, request, on_error)) return;
  connection_.fetch(agents_.server(agent), request, timeout,
                    [this, agent, on_error, done = std::move(done)](auto response) {
                      auto body = body_of(std::move(response));
                      if (body) agents_.on_answer(agent);
                      body ? done(*std::move(body)) : on_error(body.error());
                    });
}

void Channel::follow(std::size_t agent, std::string target,
                     std::function<void(const http::StreamEvent&)> on_event, OnEnd on_end,
                     std::function<void()> on_open) {
  follow(agent, {.target = std::move(target)}, http::watch_timeouts,
         Reader{std::move(on_event), std::move(on_end), std::move(on_open)});
}

void Channel::follow(std::size_t agent, http::ClientRequest request,
                     const http::FollowTimeouts& timeouts, Reader reader) {
  const OwnCluster::Attempt attempt = agents_.prepare(request, agent);
  const auto on_error = [this, agent, attempt,
                         on_end = reader.on_end](const http::ClientError& error) {
    agents_.cluster().on_failure(attempt);
    Refusal refusal = refusal_of(error, agents_.server(agent), /*is_read=*/true);
    // An agent that only refuses streams still serves leases.
    if (error.status == 0 && error.code != http::ClientErrorCode::exhausted) {
      agents_.on_failure(agent, refusal.error.code);
    }
    on_end(std::move(refusal));
  };
  if (!authorise(agent, request, on_error)) return;
  // A stream ends when the client's id changes, so that the agent can compare the new one.
  const auto compared = std::make_shared<std::string>(request.cluster);
  request.objection = [compared, judge = std::move(request.objection)](const auto& head) {
    if (!head.cluster.empty()) *compared = head.cluster;
    return judge(head);
  };
  const auto pass_on = [&cluster = agents_.cluster(), compared,
                        on_event = std::move(reader.on_event)](const http::StreamEvent& event) {
    if (cluster.id() != *compared) return http::Flow::stop;
    on_event(event);
    return http::Flow::go_on;
  };
  connection_.follow(agents_.server(agent), request, timeouts, {std::move(reader.on_open), pass_on},
                     [on_error, on_end = std::move(reader.on_end)](const auto& end) {
                       end ? on_end(std::nullopt) : on_error(end.error());
                     });
}

}  // namespace rollcall::client
