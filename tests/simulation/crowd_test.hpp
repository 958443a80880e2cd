// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "log_script_test.hpp"
#include "protocol/member/services/service_facts.hpp"

namespace rollcall::sim::agreement {

/// A founder with the log, through which many members join at once.
class Crowd : public LogScript {
 public:
  explicit Crowd(std::uint64_t seed = 1)
      : LogScript({.seed = seed,
                   .voter_replace_after = 30s,
                   .voter_age_min = 5min,
                   .snapshot_entries = 16'384,
                   .trailing_entries = 16'384,
                   .history_page_bytes = consensus::AgreementConfig().history_page_bytes}) {
    world.world().observe([this](const Observation& seen) {
      if (seen.event.kind == EventType::member_failed) failed.insert(seen.event.name);
    });
    start({.begins_alone = true, .has_seeds = false});
    world.run_for(1s);
  }

  void join(std::size_t count, const std::vector<std::size_t>& seeds = {0}) {
    for (; count > 0; --count) start({.has_seeds = false, .seeds = seeds});
  }
  [[nodiscard]] std::vector<std::size_t> running() const {
    std::vector<std::size_t> members;
    for (std::size_t member = 0; member < world.size(); ++member) {
      if (world.is_running(member)) members.push_back(member);
    }
    return members;
  }
  bool soon_all(const std::function<bool(std::size_t)>& holds, Duration limit) {
    return soon([&] { return std::ranges::all_of(running(), holds); }, limit);
  }
  [[nodiscard]] const gossip::Node& node(std::size_t member) const {
    return world.local(member).node();
  }
  /// It lists exactly those that run, with their services.
  [[nodiscard]] bool knows_all(std::size_t member) const {
    const gossip::MemberTable& table = node(member).members();
    return table.live_count() == running().size() &&
           std::ranges::all_of(table.live(), [&](gossip::Slot slot) {
             return table.facts().find(slot, std::to_underlying(gossip::Topic::services)) !=
                    nullptr;
           });
  }
  bool meets(Duration limit) {
    return soon_all([this](std::size_t member) { return knows_all(member); }, limit);
  }
  [[nodiscard]] const registry::Group& view(std::size_t member = 0) const {
    return world.log(member)->registry().cluster();
  }
  bool agrees(Duration limit = 10s) {
    const std::size_t size = running().size();
    return soon_all([&](std::size_t member) { return view(member).size() == size; }, limit);
  }

  std::set<std::string> failed;
};

}  // namespace rollcall::sim::agreement
