// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <format>
#include <iostream>
#include <optional>
#include <thread>

#include <nlohmann/json.hpp>

#include "base/phrases.hpp"
#include "cli/commands/group_options.hpp"
#include "cli/output/group_name.hpp"
#include "cli/output/shard_text.hpp"
#include "system/terminal/command_setup.hpp"

/// group shards, group owner, group drain, group resume.
namespace rollcall::cli {
namespace {

using WorkerState = ShardMap::WorkerState;

constexpr std::uint32_t shard_number_max = 4095;
constexpr std::chrono::milliseconds drain_poll_interval{200};

struct ShardCommandOptions {
  AgentOptions agent;
  std::string group;
  std::string id;
  std::optional<std::string> key;
  std::vector<std::string> rest;  // after "--"
  std::optional<std::uint32_t> shard;
  std::string wait;
  std::string successor;
  bool lists_each = false;
  bool linearizable = false;
};

terminal::Outcome<client::Answer<ShardMap>> read_shard_map(const ShardCommandOptions& options,
                                                           const std::string& what) {
  client::Parameters query;
  if (options.linearizable) query.emplace_back("consistency", "linearizable");
  auto map = ask(options.agent, what, api::get_shards, {.path = {options.group}, .query = query});
  if (map && map->stale_for && !options.agent.json) {
    tell_staleness(api::Freshness{.stale_ms = api::Staleness{.age = *map->stale_for}}, what);
  }
  return map;
}

terminal::Outcome<terminal::ExitCode> run_group_shards(const ShardCommandOptions& options) {
  const std::string what = "group shards";
  if (options.group.empty()) {
    return present(options.agent, ask(options.agent, what, api::list_shards), [](const auto& list) {
      std::cout << shard_groups_text(list, terminal::stdout_colours());
      tell_staleness(list.freshness, "group shards");
    });
  }
  return present(options.agent, read_shard_map(options, what), [&options](const ShardMap& map) {
    std::cout << (options.lists_each ? shards_text(map, map.shards, terminal::stdout_colours())
                                     : workers_text(map, terminal::stdout_colours()));
  });
}

terminal::Outcome<terminal::ExitCode> run_group_owner(ShardCommandOptions& options) {
  const std::string what = "group owner";
  if (options.rest.size() + (options.key ? 1 : 0) + (options.shard ? 1 : 0) != 1) {
    return terminal::bad_usage(what, "it needs either a key or --shard");
  }
  if (!options.rest.empty()) options.key = options.rest.front();
  const auto map = read_shard_map(options, what);
  if (!map) return std::unexpected(map.error());
  const auto count = static_cast<std::uint32_t>(map->shards.size());
  const std::uint32_t number =
      options.key && count > 0 ? shard_of(*options.key, count) : options.shard.value_or(0);
  if (number >= count) {
    return terminal::bad_usage(
        what, std::format("--shard: found {}, but {} has {}, numbered from 0", number,
                          options.group, counted(count, "shard")));
  }
  const ShardMap::Shard& shard = map->shards[number];
  const ShardMap::Worker* const owner = find_worker(*map, shard.owner);
  if (owner == nullptr) {
    return terminal::refused(
        what, std::format("shard {} of {} has no owner", number, shown_group(options.group)),
        "start or resume a worker");
  }
  if (options.agent.json) {
    terminal::print_json({{"group", map->group},
                          {"view", map->view},
                          {"shard", number},
                          {"owner", owner->id},
                          {"address", owner->address},
                          {"token", shard.token},
                          {"asked", shard.is_asked}});
  } else {
    std::cout << shards_text(*map, {shard}, terminal::stdout_colours());
  }
  return terminal::ExitCode::done;
}

bool is_transient(const terminal::Failure& failure) {
  return failure.code == terminal::ExitCode::no_agent || may_be_granted_later(failure);
}

/// A drained member is usually a holder, so a long queue is only read as far as needed.
terminal::Outcome<bool> has_incarnation(const ShardCommandOptions& options, const std::string& what,
                                        std::uint64_t incarnation) {
  constexpr std::uint64_t growth = 16;
  const auto is_meant = [&](const api::GroupMember& one) {
    return one.id == options.id && one.since == incarnation;
  };
  for (std::uint64_t limit = growth;; limit *= growth) {
    const auto group =
        ask(options.agent, what, api::get_group,
            {.path = {options.group},
             .query = {{"consistency", "linearizable"}, {"limit", std::to_string(limit)}}});
    if (!group) return std::unexpected(group.error());
    if (std::ranges::any_of(group->members, is_meant)) return true;
    if (group->count <= limit) return false;
  }
}

/// Reads the group until that incarnation is gone. Outlasts a restart of the agent.
terminal::Outcome<void> await_lease_end(const ShardCommandOptions& options, const std::string& what,
                                        std::uint64_t incarnation) {
  using Clock = std::chrono::steady_clock;
  const auto end = Clock::now() + parse_duration(options.wait).value_or(Duration::zero());
  for (;; std::this_thread::sleep_for(drain_poll_interval)) {
    const auto is_there = has_incarnation(options, what, incarnation);
    const bool is_late = Clock::now() >= end;
    if (!is_there && (is_late || !is_transient(is_there.error()))) {
      return std::unexpected(is_there.error());
    }
    if (is_there && !*is_there) return {};
    if (is_late) {
      return terminal::refused(
          what, options.id + " is still in " + shown_group(options.group) + " after --wait",
          "it goes when it releases its lease, or when that ends");
    }
  }
}

/// Why the drained member went in a view after that one. Empty if that is not known.
std::string cause_of_departure(const ShardCommandOptions& options, std::uint64_t after_view) {
  const auto agent = client_of(options.agent, "group drain");
  if (!agent) return {};
  std::string cause;
  const auto on_event = [&](const http::StreamEvent& event) {
    if (event.type != "view") return http::Flow::stop;
    for (const auto& one : api::answer_or_default<api::ViewChange>(event.data).left) {
      if (one.id != options.id) continue;
      cause = one.cause;
      return http::Flow::stop;
    }
    return http::Flow::go_on;
  };
  static_cast<void>(agent->follow(
      api::watch_group, {.path = {options.group}, .query = {{"since", std::to_string(after_view)}}},
      {.silence = std::chrono::seconds(2)}, on_event));
  return cause;
}

/// Only a release shows that the work has stopped.
terminal::Outcome<void> expect_release(const ShardCommandOptions& options, const std::string& what,
                                       std::uint64_t after_view) {
  const std::string cause = cause_of_departure(options, after_view);
  if (cause == "left") return {};
  std::string why = " did not release its lease, which has " +
                    (cause == "expired" ? "run out" : "ended as '" + cause + "'");
  if (cause.empty()) why = " is gone, but the agent does not say whether it released its lease";
  return terminal::refused(what, options.id + why,
                           "if it hangs, it may still be working, so stop its process");
}

/// Reads the map until the worker has no shards or is gone. Outlasts a restart of the agent.
terminal::Outcome<client::Answer<ShardMap>> await_drained(const ShardCommandOptions& options,
                                                          const std::string& what) {
  using Clock = std::chrono::steady_clock;
  const auto end = Clock::now() + parse_duration(options.wait).value_or(Duration::zero());
  for (;; std::this_thread::sleep_for(drain_poll_interval)) {
    auto map = read_shard_map(options, what);
    const bool is_late = Clock::now() >= end;
    if (!map) {
      if (is_late || !is_transient(map.error())) return map;
      continue;
    }
    const ShardMap::Worker* const worker = find_worker(*map, options.id);
    if (worker != nullptr && worker->state == WorkerState::active) {
      return terminal::refused(
          what, options.id + " is active again: it was resumed, or has joined again");
    }
    if (worker == nullptr || worker->shards == 0 || options.wait.empty()) return map;
    if (is_late) {
      return terminal::refused(
          what,
          std::format("{} still has {} after --wait, and goes on draining", options.id,
                      counted(worker->shards, "shard")),
          "to see what is stuck, run: rollcall group shards " + group_argument(options.group));
    }
  }
}

terminal::Outcome<terminal::ExitCode> run_group_drain(ShardCommandOptions& options) {
  const std::string what = "group drain";
  client::Parameters query;
  if (!options.successor.empty()) query.emplace_back("to", options.successor);
  const auto answer = ask(options.agent, what, api::drain_worker,
                          {.path = {options.group, options.id}, .query = query});
  if (!answer) return std::unexpected(answer.error());
  const auto present_departure = [&]() -> terminal::Outcome<terminal::ExitCode> {
    if (const auto released = expect_release(options, what, answer->view); !released) {
      return std::unexpected(released.error());
    }
    return present_line(options.agent, answer,
                        options.id + " has left " + shown_group(options.group));
  };
  if (answer->incarnation != 0 && options.wait.empty()) {
    return present_line(
        options.agent, answer,
        options.id + " is asked to stop; it stays in " + shown_group(options.group) +
            " until it releases its lease, or that ends" +
            (options.successor.empty() ? "" : "; then " + options.successor + " leads"));
  }
  if (answer->incarnation != 0) {
    const auto ended = await_lease_end(options, what, answer->incarnation);
    if (!ended) return std::unexpected(ended.error());
    return present_departure();
  }
  options.linearizable = true;
  const auto map = await_drained(options, what);
  if (!map) return std::unexpected(map.error());
  if (std::ranges::count(map->workers, WorkerState::active, &ShardMap::Worker::state) == 0) {
    terminal::remark(what, "no worker of " + shown_group(options.group) +
                               " is active, so released shards have no owner");
  }
  const ShardMap::Worker* const worker = find_worker(*map, options.id);
  if (worker == nullptr) return present_departure();
  if (worker->state == WorkerState::condemned) {
    terminal::remark(what,
                     options.id +
                         " is condemned, so its lease will end; it can then join again and get "
                         "shards, unless you stop its process");
  }
  return present_line(options.agent, answer,
                      std::format("{} is {} and has {} of {}", options.id,
                                  worker->state == WorkerState::draining ? "draining" : "condemned",
                                  counted(worker->shards, "shard"), shown_group(options.group)));
}

terminal::Outcome<terminal::ExitCode> run_group_resume(ShardCommandOptions& options) {
  const std::string what = "group resume";
  const auto answer =
      ask(options.agent, what, api::resume_worker, {.path = {options.group, options.id}});
  if (answer && !answer->changed) {  // it was active already, or is condemned
    options.linearizable = true;
    const auto map = read_shard_map(options, what);
    if (!map) return std::unexpected(map.error());
    const ShardMap::Worker* const worker = find_worker(*map, options.id);
    if (worker == nullptr || worker->state == WorkerState::condemned) {
      return terminal::refused(what, options.id + " is condemned, which cannot be undone",
                               "it can join again after its lease has ended");
    }
  }
  return present_line(options.agent, answer,
                      options.id + " is active in " + shown_group(options.group));
}

CLI::Option* add_linearizable_flag(CLI::App& command, ShardCommandOptions& options) {
  return command.add_flag(
      "--linearizable", options.linearizable,
      "Read the latest committed state instead of this agent's copy; needs a quorum");
}

void add_shard_reads(CLI::App& family, terminal::Invocation& invocation) {
  auto& shards =
      terminal::add_command(family, "shards", "Show who owns the shards, and what is stuck");
  auto& shown = on_run<ShardCommandOptions>(shards, invocation, run_group_shards);
  auto* const group =
      shards.add_option("group", shown.group, "Default: list the groups with shards")
          ->check(terminal::check_group_name)
          ->type_name("GROUP");
  add_group_flag(shards, *group);
  shards.add_flag("--each", shown.lists_each, "Show a row for each shard, with its fencing token")
      ->needs(group);
  add_linearizable_flag(shards, shown)->needs(group);
  add_agent_flags(shards, shown.agent);

  auto& owner = terminal::add_command(family, "owner", "Show the worker that owns a key's shard");
  auto& asked = on_run<ShardCommandOptions>(
      owner, invocation, run_group_owner,
      [&invocation](ShardCommandOptions& given) { given.rest = invocation.take_rest(); });
  add_group_word(owner, asked.group);
  owner.add_option("key", asked.key, "Any text; it is hashed as in the libraries")
      ->type_name("KEY");
  owner.add_option("--shard", asked.shard, "A shard's number, instead of a key")
      ->check(terminal::whole_number(0, shard_number_max))
      ->type_name("NUMBER");
  add_linearizable_flag(owner, asked);
  add_agent_flags(owner, asked.agent);
  owner.footer(
      "Put a key that begins with '-' after '--'.\nExit code: 1 if the shard has no owner.");
}

}  // namespace

void add_group_shard_commands(CLI::App& family, terminal::Invocation& invocation) {
  add_shard_reads(family, invocation);

  auto& drain = terminal::add_command(family, "drain",
                                      "Safely take away a leadership, a lock or a worker's shards");
  auto& drained = on_run<ShardCommandOptions>(drain, invocation, run_group_drain);
  add_group_word(drain, drained.group);
  add_id_word(drain, drained.id);
  terminal::add_duration(
      drain, "--wait", drained.wait,
      "Wait up to this long until it has released everything; exit with 1 otherwise");
  drain
      .add_option("--to", drained.successor,
                  "The waiter that leads next; default: the one that has waited longest")
      ->check(terminal::check_name)
      ->type_name("ID");
  add_agent_flags(drain, drained.agent);
  drain.footer(
      "A holder is asked to stop, and its successor starts after its release or the end of its "
      "lease.\nA worker is asked for all its shards, and gets no more until 'group resume'.");

  auto& resume = terminal::add_command(family, "resume", "End the drain of a worker");
  auto& resumed = on_run<ShardCommandOptions>(resume, invocation, run_group_resume);
  add_group_word(resume, resumed.group);
  add_id_word(resume, resumed.id);
  add_agent_flags(resume, resumed.agent);
}

}  // namespace rollcall::cli
