// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/cluster_probe.hpp"

#include <algorithm>
#include <chrono>

#include "cli/client/agent_client.hpp"

namespace rollcall::cli {

std::expected<launcher::AgentView, std::string> probe_agent(const std::string& http) {
  using namespace std::chrono_literals;
  const AgentOptions agent = agent_of_environment(http);
  const auto status = ask(agent, "cluster", api::get_status, {.timeout = 2s});
  if (!status) return std::unexpected(status.error().why);
  const auto list = ask(agent, "cluster", api::list_members, {.timeout = 2s});
  if (!list) return std::unexpected(list.error().why);
  if (list->members.empty()) return std::unexpected("malformed member list");
  launcher::AgentView view{.phase = std::string(to_text(status->phase)), .alive = {}};
  for (const auto& member : list->members) {
    ++view.members;
    if (member->state == MemberState::alive) view.alive.push_back(member->name);
  }
  std::ranges::sort(view.alive);
  return view;
}

std::expected<void, launcher::FaultRefusal> set_agent_faults(const std::string& http,
                                                             const std::string& document) {
  using namespace std::chrono_literals;
  // The launcher has written the body already.
  const api::Operation<api::None, api::Text> operation{
      .method = document.empty() ? api::clear_faults.method : api::set_faults.method,
      .pattern = api::set_faults.pattern};
  const auto done =
      ask(agent_of_environment(http), "cluster", operation, {.body = {document}, .timeout = 2s});
  if (done) return {};
  return std::unexpected(launcher::FaultRefusal{
      .why = done.error().why, .has_answered = done.error().code != terminal::ExitCode::no_agent});
}

}  // namespace rollcall::cli
