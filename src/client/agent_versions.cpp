// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/agent_versions.hpp"

#include <cstdio>
#include <utility>

#include "base/releases.hpp"
#include "client/agents.hpp"
#include "client/client.hpp"
#include "client/too_old.hpp"

namespace rollcall::client {

void AgentVersions::check(std::size_t agent, OnVerdict done) {
  if (is_supported(agent)) return done(std::nullopt);
  read_version(agent, [this, agent, done = std::move(done)](const auto& version) {
    if (version && is_before_previous_release(*version)) return done(on_too_old(agent, *version));
    if (version) on_supported(agent);
    done(std::nullopt);
  });
}

void AgentVersions::refuse(std::size_t agent, std::function<void(Error)> done) {
  read_version(agent, [this, agent, done = std::move(done)](const auto& version) {
    done(on_too_old(agent, version.value_or("")));
  });
}

void AgentVersions::on_supported(std::size_t agent) {
  supported_.insert(agent);
  refused_.erase(agent);
}

void AgentVersions::read_version(std::size_t agent,
                                 std::function<void(std::optional<std::string>)> done) {
  agents_.fetch(
      agent, encode(api::get_status, {}), election::AgentChoice::probe_timeout,
      [done = std::move(done)](const Reply& reply) {
        if (reply) return done(api::answer_or_default<api::Status>(*reply).version);
        const unsigned status = reply.error().status;
        done(status == 403 || status == 404 ? std::optional<std::string>("") : std::nullopt);
      });
}

Error AgentVersions::on_too_old(std::size_t agent, const std::string& version) {
  supported_.erase(agent);
  refused_.insert(agent);
  agents_.on_failure(agent, ErrorCode::not_ready);
  std::string text = too_old_text(agents_.server(agent), version);
  if (refused_.size() >= agents_.distinct_count()) return {ErrorCode::not_allowed, std::move(text)};
  // If another agent serves the program, that never sees the error.
  if (reported_.insert(agent).second) std::fprintf(stderr, "rollcall: %s\n", text.c_str());
  return {ErrorCode::not_ready, std::move(text)};
}

}  // namespace rollcall::client
