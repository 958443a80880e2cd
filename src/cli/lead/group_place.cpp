// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/lead/group_place.hpp"

#include "client/lease_requests.hpp"

namespace rollcall::cli {

bool may_be_granted_later(const terminal::Failure& failure) {
  return failure.agent_code == "no-quorum" || failure.agent_code == "overloaded" ||
         failure.agent_code == "timeout" || failure.agent_code == "not-ready";
}

ChangeAnswer take_place(const AgentOptions& agent, const GroupPlace& place) {
  return ask(agent, place.what, api::join_group,
             {.path = {place.group, place.id}, .body = place.spec});
}

ChangeAnswer give_up_place(const AgentOptions& agent, const GroupPlace& place,
                           std::uint64_t incarnation, ReleaseCause cause) {
  return ask(agent, place.what, api::leave_group,
             client::release_request({place.group, place.id, incarnation}, cause,
                                     Groups::default_timeout));
}

terminal::Outcome<api::Group> agreed_group(const AgentOptions& agent, const std::string& what,
                                           const std::string& group) {
  auto answer = ask(agent, what, api::get_group,
                    {.path = {group}, .query = {{"consistency", "linearizable"}}});
  if (!answer && answer.error().agent_code == "unknown-group") return api::Group();
  return answer;
}

}  // namespace rollcall::cli
