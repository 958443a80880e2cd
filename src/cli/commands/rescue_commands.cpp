// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <iostream>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>
#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/phrases.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "cli/install/machine_user.hpp"
#include "cli/output/group_name.hpp"
#include "daemon/agent/config/config_sources.hpp"
#include "daemon/agent/lifecycle/rescue.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/table.hpp"
#include "system/terminal/text.hpp"

/// backup, restore, recover: for the day on which most voters are lost.
namespace rollcall::cli {
namespace {

constexpr std::string_view possibly_old_text =
    "The backup is one member's copy, and possibly old: it may lack the latest writes.\n";

std::string amount_text(const agent::AgreedFacts& facts) {
  return counted(facts.groups, "group") + " with " + counted(facts.clients, "member");
}

/// "a, b and c".
std::string list_text(const std::vector<std::string>& names) {
  std::string text;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (i > 0) text += i + 1 == names.size() ? " and " : ", ";
    text += names[i].empty() ? "a member with an unknown name" : names[i];
  }
  return printable(text);
}

// --- backup --------------------------------------------------------------------------------------
struct BackupOptions {
  AgentOptions agent;
  std::string file;
  bool show = false;
  bool local = false;
};

terminal::Outcome<terminal::ExitCode> show_backup(const BackupOptions& options) {
  const auto text = agent::backup_json(options.file);
  if (!text) return terminal::refused("backup", text.error().message);
  if (options.agent.json) {
    print_body(*text);
    return terminal::ExitCode::done;
  }
  terminal::Table table({{"GROUP"}, {"VIEW", terminal::Align::right}, {"LEADER"}, {"MEMBERS"}});
  const auto contents = api::answer_or_default<api::BackupContents>(*text);
  for (const api::Group& group : contents.groups) {
    table.add({shown_group(group.group), std::to_string(group.view), group.leader,
               joined(group.members, ", ", &api::GroupMember::id)});
  }
  std::cout << table.text(terminal::stdout_colours());
  if (contents.possibly_old) std::cout << possibly_old_text;
  return terminal::ExitCode::done;
}

terminal::Outcome<terminal::ExitCode> run_backup(const BackupOptions& options) {
  if (options.show) return show_backup(options);
  constexpr std::chrono::minutes timeout{2};
  client::Parameters query;
  if (options.local) query = {{"consistency", "local"}};
  auto answer = ask(options.agent, "backup", api::get_backup, {.query = query, .timeout = timeout});
  if (!answer && !options.local && !answer.error().why.contains("--local") &&
      (answer.error().agent_code == "no-quorum" || answer.error().agent_code == "timeout")) {
    answer.error().todo =
        "if this member has caught up since its start, --local saves its copy, which may be old";
  }
  if (!answer) return std::unexpected(answer.error());
  const auto facts = agent::save_backup(options.file, answer->body);
  if (!facts) return terminal::refused("backup", facts.error().message);
  if (options.agent.json) {
    terminal::print_json({{"file", options.file},
                          {"cluster", facts->cluster},
                          {"log", facts->log},
                          {"groups", facts->groups},
                          {"members", facts->clients},
                          {"possibly_old", options.local}});
  } else {
    std::cout << printable(options.file) << " contains the replicated state of cluster "
              << printable(facts->cluster) << ": " << amount_text(*facts) << '\n';
    if (options.local) {
      std::cout << possibly_old_text;
    }
  }
  return terminal::ExitCode::done;
}

void add_backup(CLI::App& program, terminal::Invocation& invocation) {
  auto& command = terminal::add_command(program, "backup", "Save the replicated state to a file");
  auto& options = on_run<BackupOptions>(command, invocation, run_backup);
  command.add_option("file", options.file, "The file; an existing one is replaced")
      ->required()
      ->type_name("FILE");
  command.add_flag("--local", options.local,
                   "Save this member's copy, which needs no majority and may be old");
  command.add_flag("--show", options.show, "List what the file contains, without asking an agent");
  add_agent_flags(command, options.agent);
}

/// How the others can be asked, where members seal what they say.
void add_key_options(CLI::App& command, seal::KeySource& keys) {
  command
      .add_option("--key-file", keys.file,
                  "The cluster's key file; or give the key itself in ROLLCALL_KEY")
      ->type_name("FILE")
      ->envname("ROLLCALL_KEY_FILE");
  keys.text = agent::process_environment()("ROLLCALL_KEY").value_or("");
}

void add_floor_option(CLI::App& command, std::uint64_t& floor) {
  command
      .add_option("--token-floor", floor,
                  "The highest fencing token given so far; needed if a clock was or is wrong")
      ->check(terminal::whole_number(0, agent::token_floor_max))
      ->type_name("TOKEN");
}

// --- restore -------------------------------------------------------------------------------------
struct RestoreOptions {
  seal::KeySource keys;
  std::string file;
  std::string directory;
  std::string cluster;
  std::uint64_t token_floor = 0;
};

terminal::Outcome<terminal::ExitCode> run_restore(const RestoreOptions& options) {
  const auto facts = agent::restore_backup(options.file, options.directory, options.cluster,
                                           options.keys, options.token_floor);
  if (!facts) return terminal::refused("restore", facts.error().message);
  give_to_owner(options.directory);
  std::cout << printable(options.directory) << " has a new Raft log with " << amount_text(*facts)
            << " of cluster " << printable(facts->cluster)
            << ".\nStart an agent with this --data-dir"
            << (options.cluster.empty() ? "" : " and --cluster")
            << " first, then the others with empty data directories.\n";
  if (facts->is_possibly_old) std::cout << possibly_old_text;
  return terminal::ExitCode::done;
}

void add_restore(CLI::App& program, terminal::Invocation& invocation) {
  auto& command = terminal::add_command(program, "restore", "Create a new Raft log from a backup");
  auto& options = on_run<RestoreOptions>(command, invocation, run_restore);
  command.add_option("file", options.file, "A file written by 'rollcall backup'")
      ->required()
      ->type_name("FILE");
  command
      .add_option("--data-dir", options.directory, "An empty data directory for the first agent")
      ->required()
      ->type_name("DIR");
  add_key_options(command, options.keys);
  add_floor_option(command, options.token_floor);
  command.add_option("--cluster", options.cluster, "A new name for the cluster")
      ->type_name("NAME")
      ->check(terminal::check_name);
}

// --- recover -------------------------------------------------------------------------------------
struct RecoverOptions {
  seal::KeySource keys;
  std::string directory;
  bool yes = false;
  std::uint64_t token_floor = 0;
};

bool confirm() {
  std::cout << "Continue? [y/N] " << std::flush;
  std::string answer;
  std::getline(std::cin, answer);
  return answer == "y" || answer == "Y" || answer == "yes";
}

/// Whether somebody has typed, or piped, anything at all.
bool has_input() {
  pollfd input{STDIN_FILENO, POLLIN, 0};
  int bytes = 0;
  return ::poll(&input, 1, 0) == 1 && ::ioctl(STDIN_FILENO, FIONREAD, &bytes) == 0 && bytes > 0;
}

/// Why nothing needs to be recovered, or nothing may be; nothing: it may.
std::optional<terminal::Failure> objection(const agent::Survivor& survivor,
                                           const std::vector<agent::Survivor::OtherVoter>& others) {
  std::vector<std::string> here;
  for (const auto& other : others) {
    if (other.answers) here.push_back(other.name);
  }
  const std::size_t voters = others.size() + (survivor.votes() ? 1 : 0);
  const std::size_t able = here.size() + (survivor.votes() ? 1 : 0);
  if (2 * able <= voters || (survivor.has_forked() && here.empty())) return std::nullopt;
  const std::string why =
      here.empty() ? survivor.member() + " is the only voter already"
                   : list_text(here) + (here.size() == 1 ? " answers" : " answer") +
                         (survivor.votes() ? ", and can form a majority with " + survivor.member()
                                           : ", and can form a majority");
  return terminal::Failure{.what = "recover",
                           .why = why + ", so there is nothing to recover",
                           .todo = "start the agent of " + survivor.member()};
}

void describe(const agent::Survivor& survivor,
              const std::vector<agent::Survivor::OtherVoter>& others) {
  std::vector<std::string> lost;
  for (const auto& other : others) {
    if (!other.answers) lost.push_back(other.name);
  }
  const agent::AgreedFacts facts = survivor.facts();
  std::cout << printable(survivor.member()) << " has the Raft log of cluster "
            << printable(facts.cluster) << " up to entry " << survivor.last_entry() << ": "
            << amount_text(facts) << ".\n";
  if (!survivor.votes()) {
    std::cout << "It is not a voter, and may lack the latest entries. If a voter still has its "
                 "disk, recover that one instead.\n";
  }
  std::cout << (lost.size() == 1 ? "This voter does not answer: " : "These voters do not answer: ")
            << list_text(lost)
            << ".\n"
               "Entries that only they had are lost. If they do come back, they stay apart as "
               "the old cluster, until you empty their data directories.\n";
}

terminal::Outcome<terminal::ExitCode> run_recover(const RecoverOptions& options) {
  auto survivor = agent::Survivor::open(options.directory);
  if (!survivor) return terminal::refused("recover", survivor.error().message);
  const auto others = survivor->find_others(options.keys);
  if (!others) return terminal::refused("recover", others.error().message);
  if (auto why = objection(*survivor, *others)) return std::unexpected(std::move(*why));
  describe(*survivor, *others);
  const bool is_asked = !options.yes && isatty(STDIN_FILENO) == 1;
  if (!options.yes && !is_asked && !survivor->votes()) {
    return terminal::refused("recover", "nothing was changed, because this member is not a voter",
                             "add --yes if no voter still has its disk");
  }
  // A script is not asked, but an answer that it gives counts.
  if (!options.yes && (is_asked || has_input()) && !confirm()) {
    return terminal::refused("recover", "nothing was changed");
  }
  const auto before = survivor->go_on_alone(options.token_floor);
  if (!before) return terminal::refused("recover", before.error().message);
  give_to_owner(options.directory);
  std::cout << printable(survivor->member())
            << " is now the only voter. Start its agent, then the other voters with empty data "
               "directories: they vote again once they have caught up.\n"
               "The previous log is in "
            << printable(before->string()) << "; remove that file once everything works.\n";
  return terminal::ExitCode::done;
}

void add_recover(CLI::App& program, terminal::Invocation& invocation) {
  auto& command = terminal::add_command(
      program, "recover", "Make one surviving voter the only one, after most were lost for good");
  auto& options = on_run<RecoverOptions>(command, invocation, run_recover);
  command
      .add_option("--data-dir", options.directory,
                  "The data directory of the surviving voter; stop its agent first")
      ->required()
      ->type_name("DIR");
  add_key_options(command, options.keys);
  add_floor_option(command, options.token_floor);
  command.add_flag("--yes", options.yes, "Do not ask for confirmation");
}

}  // namespace

void add_rescue_commands(CLI::App& program, terminal::Invocation& invocation) {
  add_backup(program, invocation);
  add_restore(program, invocation);
  add_recover(program, invocation);
}

}  // namespace rollcall::cli
