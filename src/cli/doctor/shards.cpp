// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/doctor/shards.hpp"

#include <algorithm>
#include <chrono>

#include "base/phrases.hpp"
#include "base/text.hpp"
#include "cli/output/group_name.hpp"

namespace rollcall::cli::doctor {
namespace {

/// The same as in the alert RollcallHandOverStuck.
constexpr std::chrono::seconds stuck_after{20};

std::string unowned_text(const ShardFacts& group) {
  const char* why = "no active worker";
  if (group.draining == group.workers) why = "all workers are drained";
  if (group.workers == 0) why = "no workers";
  return shown_group(group.group) + " (" + std::to_string(group.unowned) + " of " +
         std::to_string(group.shards) + ", " + why + ")";
}

std::string stuck_text(const ShardFacts& group) {
  return shown_group(group.group) + " (" +
         (group.condemned > 0
              ? counted(group.condemned, "condemned worker")
              : duration_text(std::chrono::floor<std::chrono::seconds>(group.stuck_for))) +
         ")";
}

/// Only a warning, because a group that is retired on purpose looks the same.
Finding unowned_finding(std::vector<ShardFacts> groups) {
  // Many retired groups must not hide one that is in use.
  std::ranges::stable_partition(groups, [](const ShardFacts& one) { return one.workers > 0; });
  Names texts(groups.size());
  std::ranges::transform(groups, texts.begin(), unowned_text);
  Finding finding{.check = "shards",
                  .verdict = Verdict::warning,
                  .text = "without an owner: " + first_few(texts, "more groups"),
                  .advice = {{"start a worker; to see all groups", "rollcall group shards"}}};
  if (std::ranges::any_of(groups, [](const ShardFacts& one) { return one.draining > 0; })) {
    finding.advice.push_back({"or end a drain", "rollcall group resume GROUP ID"});
  }
  if (groups.back().workers == 0) {
    finding.advice.push_back({"if a group is retired, use its name once without shards",
                              "rollcall group lead GROUP -- true"});
  }
  return finding;
}

}  // namespace

void judge_shards(const std::vector<ShardFacts>& groups, std::vector<Finding>& findings) {
  if (groups.empty()) return;
  std::vector<ShardFacts> unowned;
  Names stuck;
  std::uint64_t shards = 0;
  for (const ShardFacts& group : groups) {
    shards += group.shards;
    if (group.unowned > 0) unowned.push_back(group);
    if (group.condemned > 0 || group.stuck_for > stuck_after) stuck.push_back(stuck_text(group));
  }
  if (unowned.empty()) {
    findings.push_back({.check = "shards",
                        .text = counted(shards, "shard") + " in " +
                                counted(groups.size(), "group") + ", all owned"});
  } else {
    findings.push_back(unowned_finding(std::move(unowned)));
  }
  if (stuck.empty()) return;
  findings.push_back(
      {.check = "hand-overs",
       .verdict = Verdict::warning,
       .text = "shards are not released in " + first_few(stuck, "more groups"),
       .advice = {{"find the worker, then read its log", "rollcall group shards GROUP"}}});
}

}  // namespace rollcall::cli::doctor
