// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/output/shard_text.hpp"

#include <algorithm>
#include <format>
#include <map>

#include "base/phrases.hpp"
#include "cli/output/group_name.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

constexpr std::size_t ranges_shown_max = 6;
/// A shorter wait for a release gets no advice.
constexpr std::chrono::seconds stuck_time_min{2};

terminal::Cell worker_state_cell(ShardMap::WorkerState state) {
  switch (state) {
    case ShardMap::WorkerState::draining:
      return {"draining", terminal::Paint::yellow};
    case ShardMap::WorkerState::condemned:
      return {"condemned", terminal::Paint::red};
    case ShardMap::WorkerState::active:
      break;
  }
  return {"active", terminal::Paint::green};
}

terminal::Cell address_cell(const ShardMap::Worker& worker) {
  return worker.address.empty() ? "-" : worker.address;
}

terminal::Cell stuck_cell(std::uint32_t asked, Duration stuck_for) {
  if (asked == 0) return "-";
  return {terminal::age_text(stuck_for),
          stuck_for < stuck_time_min ? terminal::Paint::none : terminal::Paint::yellow};
}

terminal::Cell red_unless_zero(std::uint32_t count) {
  return {std::to_string(count), count > 0 ? terminal::Paint::red : terminal::Paint::none};
}

/// A line, or nothing if the worker needs no attention.
std::string advice_on_worker(const std::string& group, const ShardMap::Worker& worker) {
  if (worker.state == ShardMap::WorkerState::condemned) {
    return std::format(
        "{} was removed, or did not release its shards in time. They move when its lease ends.\n",
        worker.id);
  }
  if (worker.asked == 0 || worker.stuck_for < stuck_time_min) return "";
  return std::format(
      "{0} has released nothing for {1}, and is condemned when its hand-over time is up. Restart "
      "it, or condemn it now: rollcall group remove {2} {0}\n",
      worker.id, terminal::age_text(worker.stuck_for), group_argument(group));
}

}  // namespace

std::string ranges_text(const std::vector<std::uint32_t>& numbers) {
  if (numbers.empty()) return "-";
  std::vector<std::string> ranges;
  std::size_t next = 0;
  while (next < numbers.size() && ranges.size() < ranges_shown_max) {
    const std::uint32_t first = numbers[next++];
    std::uint32_t last = first;
    while (next < numbers.size() && numbers[next] == last + 1) last = numbers[next++];
    ranges.push_back(first == last ? std::to_string(first) : std::format("{}-{}", first, last));
  }
  const std::size_t rest = numbers.size() - next;
  return joined(ranges, ",") + (rest == 0 ? "" : std::format(" and {} more", rest));
}

const ShardMap::Worker* find_worker(const ShardMap& map, const std::string& id) {
  const auto found = std::ranges::find(map.workers, id, &ShardMap::Worker::id);
  return found == map.workers.end() ? nullptr : &*found;
}

std::string shard_groups_text(const api::ShardSummaries& list, terminal::Colours colours) {
  constexpr terminal::Align right = terminal::Align::right;
  terminal::Table table({{"GROUP"},
                         {"SHARDS", right},
                         {"UNOWNED", right},
                         {"WORKERS", right},
                         {"CONDEMNED", right},
                         {"ASKED", right},
                         {"STUCK", right},
                         {"MOVES", right}});
  for (const api::ShardSummary& one : list.groups) {
    table.add({shown_group(one.group), std::to_string(one.shards), red_unless_zero(one.unowned),
               std::to_string(one.workers), red_unless_zero(one.condemned),
               std::to_string(one.asked), stuck_cell(one.asked, one.stuck_ms),
               std::to_string(one.moves)});
  }
  return table.text(colours);
}

std::string workers_text(const ShardMap& map, terminal::Colours colours) {
  std::map<std::string_view, std::vector<std::uint32_t>> owned;
  std::map<std::string_view, std::vector<std::uint32_t>> asked;
  for (const ShardMap::Shard& shard : map.shards) {
    owned[shard.owner].push_back(shard.shard);
    if (shard.is_asked) asked[shard.owner].push_back(shard.shard);
  }
  terminal::Table table({{"WORKER"},
                         {"STATE"},
                         {"ADDRESS"},
                         {"SHARDS", terminal::Align::right},
                         {"OWNS"},
                         {"ASKED"},
                         {"STUCK", terminal::Align::right}});
  std::string advice;
  for (const ShardMap::Worker& worker : map.workers) {
    table.add({worker.id, worker_state_cell(worker.state), address_cell(worker),
               std::to_string(worker.shards), ranges_text(owned[worker.id]),
               ranges_text(asked[worker.id]), stuck_cell(worker.asked, worker.stuck_for)});
    advice += advice_on_worker(map.group, worker);
  }
  if (const auto& unowned = owned[""]; !unowned.empty()) {
    advice +=
        std::format("No owner for {} ({}), because no worker is active. Start or resume one.\n",
                    counted(unowned.size(), "shard"), ranges_text(unowned));
  }
  return table.text(colours) + (advice.empty() ? "" : "\n" + advice);
}

std::string shards_text(const ShardMap& map, const std::vector<ShardMap::Shard>& shards,
                        terminal::Colours colours) {
  terminal::Table table({{"SHARD", terminal::Align::right},
                         {"OWNER"},
                         {"ADDRESS"},
                         {"TOKEN", terminal::Align::right},
                         {"STATE"}});
  for (const ShardMap::Shard& shard : shards) {
    const std::string number = std::to_string(shard.shard);
    if (const ShardMap::Worker* const owner = find_worker(map, shard.owner)) {
      table.add({number, owner->id, address_cell(*owner), std::to_string(shard.token),
                 shard.is_asked ? terminal::Cell("asked", terminal::Paint::yellow)
                                : terminal::Cell("owned")});
    } else {
      table.add({number, "-", "-", "-", terminal::Cell("unowned", terminal::Paint::red)});
    }
  }
  return table.text(colours);
}

}  // namespace rollcall::cli
