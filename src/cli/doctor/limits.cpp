// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/doctor/limits.hpp"

namespace rollcall::cli::doctor {
namespace {

bool is_near(const LimitUsage& usage) {
  constexpr std::uint64_t warning_percent = 80;
  return 100 * usage.used >= warning_percent * usage.limit;
}

Finding near_limit(const LimitUsage& usage, const std::string& whose, std::vector<Advice> advice) {
  return {.check = "limits",
          .verdict = usage.used >= usage.limit ? Verdict::wrong : Verdict::warning,
          .text = whose + " limit '" + usage.name + "' is " + std::to_string(usage.limit) +
                  ", and " + std::to_string(usage.used) + " are in use",
          .advice = std::move(advice)};
}

std::vector<Advice> advice_for_groups(const LimitUsage& usage) {
  if (usage.name == "shards" || usage.name == "sharded_groups" || usage.name == "workers") {
    return {{"new workers are refused at the limit; look for groups that are no longer needed",
             "rollcall group shards"}};
  }
  std::vector<Advice> advice = {
      {"joins are refused at the limit; look for members that never leave", "rollcall groups"}};
  constexpr std::size_t limit_of_older_members = 10'000;
  if (usage.name == "groups" && usage.limit == limit_of_older_members) {
    advice.push_back({"this limit rises when all members are upgraded"});
  }
  return advice;
}

std::vector<Advice> advice_for_agent(const LimitUsage& usage) {
  if (usage.name == "open_files") {
    return {{"raise LimitNOFILE, then restart the agent", "systemctl edit rollcall"}};
  }
  if (usage.name == "serving" || usage.name == "service_bytes") {
    return {{"new services are refused at the limit; deregister those that are gone"}};
  }
  return {{"look for a client that leaks them, or spread the clients over more agents"}};
}

}  // namespace

void judge_limits(const AgentFacts& agent, std::vector<Finding>& findings) {
  for (const LimitUsage& usage : agent.limits) {
    if (is_near(usage)) findings.push_back(near_limit(usage, "the", advice_for_groups(usage)));
  }
  for (const LimitUsage& usage : agent.agent_limits) {
    if (!is_near(usage)) continue;
    findings.push_back(near_limit(usage, "this agent's", advice_for_agent(usage)));
  }
}

}  // namespace rollcall::cli::doctor
