// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/witness_link.hpp"

#include <cerrno>
#include <utility>

#include "client/client.hpp"
#include "client/lease/tether.hpp"
#include "system/io/process/clock.hpp"
#include "system/io/process/process_limits.hpp"
#include "system/os/pidfd.hpp"

namespace rollcall::client {
namespace {

constexpr Duration witness_backoff = std::chrono::seconds(2);
constexpr const char* agent_is_elsewhere =
    "its agent is on another host or in another network namespace; on the same host, set the "
    "agent's http-socket and connect to unix:PATH";

std::string handover_failure(const http::ClientError& error) {
  if (error.code == http::ClientErrorCode::refused) return agent_is_elsewhere;
  const std::string told = api::answer_or_default<api::Error>(error.body).error.message;
  return "its agent cannot watch it: " + (told.empty() ? error.message : told);
}

}  // namespace

void WitnessLink::accept(const api::WitnessOffer& offer, bool is_local, Duration timeout,
                         std::function<void()> done) {
  const bool has_restarted = std::exchange(tried_socket_, offer.socket) != offer.socket;
  if (!has_restarted && io::current_instant() < retry_at_) return done();
  std::string failure = waiting_.empty() ? send(offer, is_local, timeout) : "";
  waiting_.push_back(std::move(done));
  if (!failure.empty()) finish(std::move(failure));
}

std::string WitnessLink::send(const api::WitnessOffer& offer, bool is_local, Duration timeout) {
  http::ClientRequest request = encode(api::add_witness, {.path = {offer.id}});
  http::ServerAddress server{.socket = agents_.server(agent_).socket};
  if (!server.socket.empty()) {
    request.token = agents_.token_for(agent_, std::nullopt).value_or("");
  } else if (is_local && offer.socket.starts_with('@')) {
    // Only in its own network namespace does the agent keep others from taking this name.
    server.socket = offer.socket;
  } else {
    return agent_is_elsewhere;
  }
  request.descriptors = {lease::Tether::of_this_process().reading_end()};
  for (const pid_t pid : {::getpid(), pid_t{1}}) {
    io::UniqueFd pidfd = os::open_pidfd(pid);
    if (!pidfd.is_open()) {
      return io::limit_text(errno).value_or(
          "pidfd_open is not available; it needs Linux 5.3, and a seccomp profile that allows it");
    }
    request.descriptors.push_back(pidfds_.emplace_back(std::move(pidfd)).get());
  }
  connection_.fetch(server, request, timeout, [this, offered = offer.id](auto response) {
    const auto body = body_of(std::move(response));
    if (body) id_ = offered;
    finish(body ? "" : handover_failure(body.error()));
  });
  return {};
}

void WitnessLink::finish(std::string failure) {
  pidfds_.clear();
  failure_ = std::move(failure);
  retry_at_ = failure_.empty() ? Instant() : io::current_instant() + witness_backoff;
  for (const auto& done : std::exchange(waiting_, {})) done();
}

}  // namespace rollcall::client
