// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <format>
#include <iostream>
#include <limits>
#include <optional>

#include "base/phrases.hpp"
#include "base/text.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/client/view_follower.hpp"
#include "cli/commands.hpp"
#include "cli/commands/group_options.hpp"
#include "cli/output/group_name.hpp"
#include "cli/output/group_text.hpp"
#include "cli/output/leftovers.hpp"
#include "cli/output/shown_pairs.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/table.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

struct ReadOptions {
  AgentOptions agent;
  std::string group;
  bool linearizable = false;
  bool stored = false;
  bool all = false;
  ShownPairs shown_meta;
  std::string prefix;
  std::string held_at;  // an agent's name
  bool has_problems_first = false;
  std::optional<std::uint64_t> limit;

  [[nodiscard]] client::Parameters query() const {
    client::Parameters query;
    if (stored || linearizable) {
      query.emplace_back("consistency", stored ? "stored" : "linearizable");
    }
    if (!prefix.empty()) query.emplace_back("prefix", prefix);
    if (!held_at.empty()) query.emplace_back("agent", held_at);
    if (has_problems_first) query.emplace_back("order", "problems");
    if (limit) query.emplace_back("limit", std::to_string(*limit));
    return query;
  }
};

void add_read_flags(CLI::App& command, ReadOptions& options) {
  command.add_flag("--linearizable", options.linearizable,
                   "Read the latest committed state instead of this agent's copy; needs a quorum");
  command
      .add_flag("--stored", options.stored,
                "Show this agent's copy even if it has not caught up; it may be far out of date")
      ->excludes("--linearizable");
  command.add_option("--limit", options.limit, "List only the first N")
      ->check(terminal::whole_number(1, std::numeric_limits<std::uint32_t>::max()))
      ->type_name("N");
  add_agent_flags(command, options.agent);
}

void remark_on_limit(const std::string& what, std::uint64_t shown, std::uint64_t total) {
  if (shown < total) {
    terminal::remark(what, std::format("the first {} of {} are shown", shown, total));
  }
}

void print_groups(const api::Groups& answer, const ReadOptions& options) {
  std::vector<api::GroupSummary> rows(answer.groups.begin(), answer.groups.end());
  std::string note;
  if (!options.all) {
    // The queue of deploy/debian/after-upgrade. Groups cannot be deleted.
    std::erase_if(
        rows, [](const auto& one) { return one.group == "rollcall-restart" && one.members == 0; });
    note = hide_leftovers(rows, "empty groups", [](const auto& one) { return one.members == 0; });
  }
  std::cout << groups_text(rows, std::chrono::system_clock::now(), terminal::stdout_colours());
  remark_on_limit("groups", answer.count, answer.total);
  if (answer.unknown_leases > 0) {
    terminal::remark("groups", "not listed: " + counted(answer.unknown_leases, "lease") +
                                   " whose agent is not known, as after an upgrade");
  }
  if (!note.empty()) terminal::remark("groups", note);
  tell_staleness(answer.freshness, "groups");
}

terminal::Outcome<terminal::ExitCode> run_groups(const ReadOptions& options) {
  const auto answer = ask(options.agent, "groups", api::list_groups, {.query = options.query()});
  // An empty list must not make a mistyped host look free.
  if (answer && answer->total == 0 && !options.held_at.empty()) {
    const auto member = ask(options.agent, "groups", api::get_member, {.path = {options.held_at}});
    if (!member) return std::unexpected(member.error());
  }
  return present(options.agent, answer,
                 [&options](const api::Groups& list) { print_groups(list, options); });
}

terminal::Outcome<terminal::ExitCode> run_group_members(const ReadOptions& options) {
  const auto answer = ask(options.agent, "group members", api::get_group,
                          {.path = {options.group}, .query = options.query()});
  return present(options.agent, answer, [&options](const api::Group& group) {
    std::cout << group_members_text(group, options.shown_meta, std::chrono::system_clock::now(),
                                    terminal::stdout_colours());
    remark_on_limit("group members", group.members.size(), group.count);
    tell_staleness(group.freshness, "group members");
  });
}

void add_members(CLI::App& family, terminal::Invocation& invocation) {
  auto& members =
      terminal::add_command(family, "members", "List the members of a group, the leader first");
  auto& options = on_run<ReadOptions>(members, invocation, run_group_members);
  add_group_word(members, options.group);
  options.shown_meta.add_flags(members, "meta");
  add_read_flags(members, options);
}

struct WatchOptions {
  AgentOptions agent;
  std::string group;
  std::optional<std::uint64_t> since;
};

void add_watch(CLI::App& family, terminal::Invocation& invocation) {
  auto& watch = terminal::add_command(family, "watch", "Follow the views of a group");
  auto& options = on_run<WatchOptions>(watch, invocation, [](const WatchOptions& given) {
    const auto target = client::target_of(api::watch_group.pattern, {&given.group, 1});
    return follow_views(given.agent, "group watch", target, given.since);
  });
  add_group_word(watch, options.group);
  watch
      .add_option("--since", options.since, "Start after this view instead of with the current one")
      ->check(terminal::whole_number(0, std::numeric_limits<std::uint64_t>::max()))
      ->type_name("VIEW");
  add_agent_flags(watch, options.agent);
}

struct MemberOptions {
  AgentOptions agent;
  std::string group;
  std::string id;
  bool is_now = false;
  std::optional<std::uint64_t> incarnation;
};

/// A worker with shards stays in its group until its lease ends.
bool is_still_a_worker(const MemberOptions& options, const std::string& what) {
  const auto map = ask(options.agent, what, api::get_shards, {.path = {options.group}});
  return map && std::ranges::count(map->workers, options.id, &ShardMap::Worker::id) > 0;
}

/// `done` is what to say between the id and the group.
terminal::Outcome<terminal::ExitCode> take_out(const MemberOptions& options,
                                               const std::string& what,
                                               const client::Parameters& query,
                                               std::string_view done) {
  const auto answer = ask(options.agent, what, api::leave_group,
                          {.path = {options.group, options.id}, .query = query});
  const bool may_stay = !options.is_now && !options.incarnation;
  if (answer && may_stay && is_still_a_worker(options, what)) {
    const std::string text = std::format(
        "{} is condemned: it stays in {}, with the shards that it does not release, until its "
        "lease ends",
        options.id, shown_group(options.group));
    if (options.agent.json) terminal::remark(what, text);
    return present_line(options.agent, answer, text);
  }
  if (answer && answer->stays) {
    return present_line(
        options.agent, answer,
        std::format("{} is told to stop; it stays in {} until it releases its lease, or that ends",
                    options.id, shown_group(options.group)));
  }
  return present(options.agent, answer, [&](const api::GroupChange& change) {
    std::cout << std::format("{} {} {} (view {})\n", options.id, done, shown_group(options.group),
                             change.view);
  });
}

terminal::Outcome<terminal::ExitCode> run_group_leave(const MemberOptions& options) {
  client::Parameters query;
  if (options.incarnation) query.emplace_back("incarnation", std::to_string(*options.incarnation));
  return take_out(options, "group leave", query, "has left");
}

terminal::Outcome<terminal::ExitCode> run_group_remove(const MemberOptions& options) {
  client::Parameters query{{"cause", "removed"}};
  if (options.is_now) query.emplace_back("now", "true");
  return take_out(options, "group remove", query, "was removed from");
}

terminal::Outcome<terminal::ExitCode> run_group_heartbeat(const MemberOptions& options) {
  const auto answer = ask(options.agent, "group heartbeat", api::renew_lease,
                          {.path = {options.group, options.id}});
  return present_line(options.agent, answer,
                      options.id + " has renewed its lease in " + shown_group(options.group));
}

MemberOptions& add_member_words(
    CLI::App& command, terminal::Invocation& invocation,
    terminal::Outcome<terminal::ExitCode> (*run)(const MemberOptions&)) {
  auto& options = on_run<MemberOptions>(command, invocation, run);
  add_group_word(command, options.group);
  add_id_word(command, options.id);
  add_agent_flags(command, options.agent);
  return options;
}

void add_group_member_commands(CLI::App& family, terminal::Invocation& invocation) {
  auto& leave =
      terminal::add_command(family, "leave", "Take a client out of a group on its own behalf");
  auto& leaving = add_member_words(leave, invocation, run_group_leave);
  leave
      .add_option("--incarnation", leaving.incarnation,
                  "Release your own turn, by the view in which you joined")
      ->check(terminal::whole_number(1, std::numeric_limits<std::uint64_t>::max()))
      ->type_name("VIEW");
  leave.footer("The holder of an election, a lock, a semaphore or shards is only told to stop.");

  add_member_words(terminal::add_command(family, "heartbeat", "Renew a client's lease once"),
                   invocation, run_group_heartbeat);

  auto& remove = terminal::add_command(
      family, "remove", "Take a client out of a group; a holder goes once it has stopped");
  auto& removed = add_member_words(remove, invocation, run_group_remove);
  remove.add_flag("--now", removed.is_now,
                  "The holder is dead, so let its successor start at once");
  remove.footer(
      "A holder is told to stop, and its successor starts after its release or the end of its "
      "lease.\nWith --now, a holder that still runs works beside its successor.");
}

}  // namespace

void add_group_commands(CLI::App& program, terminal::Invocation& invocation) {
  auto& groups =
      terminal::add_command(program, "groups", "List the groups and locks, with their holders");
  auto& options = on_run<ReadOptions>(groups, invocation, run_groups);
  groups.add_flag("--all", options.all, "List empty groups, however many there are");
  groups.add_option("--prefix", options.prefix, "Only the names that begin with this")
      ->type_name("PREFIX");
  groups
      .add_option("--agent", options.held_at,
                  "Only the groups with a member that took its lease through this agent")
      ->check(terminal::check_name)
      ->type_name("NAME");
  groups.add_flag("--problems-first", options.has_problems_first,
                  "Begin with unowned and stuck shards, drains, and groups with waiters");
  add_read_flags(groups, options);

  auto& family =
      terminal::add_command(program, "group", "Join, leave, follow and lead named groups");
  family.require_subcommand(1);
  add_group_join_command(family, invocation);
  add_group_lead_command(family, invocation);
  add_group_member_commands(family, invocation);
  add_members(family, invocation);
  add_watch(family, invocation);
  add_group_shard_commands(family, invocation);
}

}  // namespace rollcall::cli
