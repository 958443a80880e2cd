// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <iostream>
#include <iterator>
#include <span>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "base/documents/documents.hpp"
#include "base/phrases.hpp"
#include "base/schema/cut_off.hpp"
#include "cli/client/agent_client.hpp"
#include "cli/client/key_files.hpp"
#include "cli/commands.hpp"
#include "cli/output/leftovers.hpp"
#include "protocol/seal/key_ring.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/table.hpp"
#include "system/terminal/text.hpp"

/// keys: which keys the members of a cluster have, and changing them.
namespace rollcall::cli {
namespace {

using Clock = std::chrono::steady_clock;

/// The other members follow within moments; whichever has not by then is named.
constexpr std::chrono::seconds follow_time_max{10};
constexpr std::chrono::seconds save_time_max{2};
constexpr std::chrono::seconds news_time_max{5};
constexpr std::chrono::milliseconds keys_poll_interval{20};

struct KeysOptions {
  AgentOptions agent;
  std::string key;  // or its id
  std::string file;
  std::vector<std::string> cut_off;
  std::vector<std::string> expel;
  bool all = false;
};

using KeysAnswer = terminal::Outcome<client::Answer<api::Keys>>;

KeysAnswer ask_for_keys(const KeysOptions& options) {
  return ask(options.agent, "keys", api::list_keys);
}

// --- list ----------------------------------------------------------------------------------------

/// A row for each member: what it seals with, and what it understands.
void print_keys(const api::Keys& report) {
  terminal::Table table({{"MEMBER"}, {"ENCRYPTS WITH"}, {"ALSO DECRYPTS"}, {""}});
  for (const MemberKeys& member : report.members) {
    const std::vector<std::string>& ids = member.keys;
    const std::string name = printable(member.member);
    if (ids.empty()) {
      table.add({name, "", "",
                 terminal::Cell(member.running ? "not known yet" : "not running",
                                terminal::Paint::yellow)});
      continue;
    }
    const std::string others = joined(std::span(ids).subspan(1), " ");
    std::string note = ids == report.keys ? "" : "differs from this agent's keys";
    if (member.expelled) note = "expelled";
    if (!member.saved) {
      note += note.empty() ? "" : "; ";
      note += "not in its key file";
    }
    table.add({name,
               terminal::Cell(ids.front(), ids.front() == "open" ? terminal::Paint::yellow
                                                                 : terminal::Paint::none),
               others, terminal::Cell(note, terminal::Paint::yellow)});
  }
  std::cout << table.text(terminal::stdout_colours());
}

terminal::Outcome<terminal::ExitCode> run_list(const KeysOptions& options) {
  return present(options.agent, ask_for_keys(options), [&options](const api::Keys& report) {
    api::Keys listed = report;
    const auto is_gone = [](const MemberKeys& one) { return one.is_short_lived && !one.running; };
    const std::string note =
        options.all ? ""
                    : hide_leftovers(listed.members, "short-lived members that are gone", is_gone);
    print_keys(listed);
    if (!note.empty()) terminal::remark("keys", note);
    for (const std::string& one : differing_key_files(options.agent)) terminal::remark("keys", one);
  });
}

// --- Changing them -------------------------------------------------------------------------------

bool are_saved(const api::Keys& report) {
  return std::ranges::all_of(report.members, &MemberKeys::saved);
}

/// Whether it is to get the keys that the others have.
bool is_to_follow(const MemberKeys& member) {
  return member.running && !member.expelled;
}

/// Waits until all members that run have the keys of the agent asked, and a little longer until
/// they are in their files.
KeysAnswer wait_for_members(const KeysOptions& options) {
  const Clock::time_point deadline = Clock::now() + follow_time_max;
  const Clock::time_point saved_by = Clock::now() + save_time_max;
  for (;;) {
    auto report = ask_for_keys(options);
    if (!report) return report;
    if (report->agreed && (are_saved(*report) || Clock::now() > saved_by)) {
      return report;
    }
    if (Clock::now() < deadline) {
      std::this_thread::sleep_for(keys_poll_interval);
      continue;
    }
    std::vector<std::string> behind;
    for (const MemberKeys& member : report->members) {
      if (!is_to_follow(member) || member.keys == report->keys) continue;
      behind.push_back(printable(member.member));
    }
    return terminal::refused(
        "keys",
        "this agent has changed its keys, but " + first_few(behind) + " did not follow within 10 s",
        std::ranges::contains(report->keys, "open")
            ? "beyond loopback, a member takes 'open' only with --insecure; check 'rollcall keys "
              "list', and repeat the step"
            : "check 'rollcall keys list', and repeat the step");
  }
}

/// An agent that has joined just now learns the others' keys within moments. If it does not, it
/// refuses the change itself.
void wait_for_news(const KeysOptions& options) {
  const Clock::time_point deadline = Clock::now() + news_time_max;
  const auto is_known = [](const MemberKeys& member) {
    return !member.running || !member.keys.empty();
  };
  while (Clock::now() < deadline) {
    const auto report = ask_for_keys(options);
    if (!report || std::ranges::all_of(report->members, is_known)) return;
    std::this_thread::sleep_for(keys_poll_interval);
  }
}

template <class Body>
KeysAnswer change(const KeysOptions& options, const api::Operation<api::Keys, Body>& operation,
                  const client::Request<Body>& request) {
  wait_for_news(options);
  auto changed = ask(options.agent, "keys", operation, request);
  if (!changed) return changed;
  if (changed->keys.empty()) {
    return terminal::refused("keys", "the agent's answer names no key");
  }
  auto report = wait_for_members(options);
  if (report && report->keys != changed->keys) {
    return terminal::refused(
        "keys",
        "the keys were changed through another member at the same time, and that change won",
        "check 'rollcall keys list', and repeat the step if necessary");
  }
  return report;
}

KeysAnswer post_step(const KeysOptions& options, KeyStep step, const std::string& key) {
  KeyChange body{.step = step, .key = key, .cut_off = options.cut_off};
  // The members remember it for the steps that follow.
  if (step == KeyStep::add) body.expel = options.expel;
  return change(options, api::change_keys, {.body = std::move(body)});
}

KeysAnswer remove_key(const KeysOptions& options, const std::string& id) {
  client::Parameters query = {{"id", id}};
  if (!options.cut_off.empty()) {
    query.emplace_back("cut-off", joined(options.cut_off, ","));
  }
  return change(options, api::remove_key, {.query = std::move(query)});
}

std::string members_text(const api::Keys& report) {
  const auto running = std::ranges::count_if(report.members, is_to_follow);
  if (running == 1) return "the only member";
  return running == 2 ? "both members" : "all " + std::to_string(running) + " members";
}

terminal::Outcome<terminal::ExitCode> tell(const KeysOptions& options, const KeysAnswer& report,
                                           const std::string& what) {
  return present(options.agent, report, [&what](const api::Keys& keys) {
    std::cout << what << members_text(keys) << '\n';
  });
}

/// Whether nobody can read what is sent to the agent.
bool is_private(const AgentOptions& agent) {
  const auto servers = servers_of(agent);
  if (!servers) return true;  // asking it says what is wrong
  const http::ServerAddress& server = servers->front();
  return server.tls || !server.socket.empty() || server.host.starts_with("127.") ||
         server.host == "localhost" || server.host == "::1";
}

/// What was given on the command line, on standard input or in a file; "" if nothing was.
terminal::Outcome<std::string> text_given(const KeysOptions& options) {
  constexpr std::size_t bytes_max = 65'536;
  const bool is_piped = options.key == "-";
  if (!is_piped && options.file.empty()) return options.key;
  const std::string source = is_piped ? "standard input" : options.file;
  auto text = is_piped ? documents::read_text(std::cin, bytes_max)
                       : documents::read_text(options.file, bytes_max);
  if (!text) return terminal::bad_usage("keys", source + " " + text.error());
  if (text->empty()) return terminal::bad_usage("keys", source + " is empty");
  return *std::move(text);
}

/// The id of the key that was given by its id, or whole. A whole key does not leave this process.
terminal::Outcome<std::string> id_given(const KeysOptions& options) {
  const auto text = text_given(options);
  if (!text) return text;
  if (text->empty()) {
    return terminal::bad_usage("keys", "no key is given; 'rollcall keys list' shows them");
  }
  std::string id = text->substr(0, text->find_last_not_of(" \t\r\n") + 1);
  if (seal::parse_key_id(id)) return id;
  const auto keys = seal::KeyRing::parse(*text, "");
  if (keys && keys->keys().size() == 1) return seal::key_id_text(keys->first().id);
  return terminal::bad_usage(
      "keys",
      "this is neither a key nor a key's id (8 hexadecimal digits, as in 'rollcall keys list')");
}

/// Without a key the agent makes a new one, which then is never on its way in the open.
terminal::Outcome<terminal::ExitCode> run_add(const KeysOptions& options) {
  const auto key = text_given(options);
  if (!key) return std::unexpected(key.error());
  if (!key->empty() && !is_private(options.agent)) {
    return terminal::refused(
        "keys add", "the key would travel unencrypted to " + options.agent.http,
        "omit KEY so that the agent creates one, or run this on the agent's machine");
  }
  const auto report = post_step(options, KeyStep::add, *key);
  if (!report) return std::unexpected(report.error());
  KeysOptions added = options;
  added.key = key->empty() ? report->keys.back() : *key;
  added.file.clear();
  return tell(options, report, id_given(added).value_or("the key") + " is now known to ");
}

terminal::Outcome<terminal::ExitCode> run_use(const KeysOptions& options) {
  const auto id = id_given(options);
  if (!id) return std::unexpected(id.error());
  return tell(options, post_step(options, KeyStep::use, *id), *id + " is now used by ");
}

terminal::Outcome<terminal::ExitCode> run_remove(const KeysOptions& options) {
  const auto id = id_given(options);
  if (!id) return std::unexpected(id.error());
  return tell(options, remove_key(options, *id), *id + " was removed from ");
}

/// Members that do not run and may not be cut off: they would hold up the last step.
terminal::Outcome<void> refuse_if_members_are_absent(const KeysOptions& options,
                                                     const api::Keys& report) {
  std::vector<std::string> names;
  std::size_t short_lived = 0;
  for (const MemberKeys& member : report.members) {
    if (member.running || member.expelled || may_cut_off(options.cut_off, member) ||
        std::ranges::count(options.expel, member.member) > 0) {
      continue;
    }
    if (member.is_short_lived) {
      ++short_lived;
    } else {
      names.push_back(printable(member.member));
    }
  }
  if (names.empty() && short_lived == 0) return {};
  std::string absent = first_few(names);
  if (short_lived > 0) {
    absent += (names.empty() ? "" : ", and ") + counted(short_lived, "short-lived member");
  }
  return terminal::refused(
      "keys rotate",
      "these members are not running, and could not rejoin with the key that they have: " + absent +
          "; nothing was changed",
      names.empty() ? "if they are gone for good, add --cut-off @short-lived"
                    : "start them first; or, for members that are gone or will get a new key file, "
                      "add --cut-off NAME, or --cut-off @absent for all. To encrypt with a new key "
                      "before they are back, run 'rollcall keys add' and 'rollcall keys use ID'");
}

/// All steps at once, to a new key.
terminal::Outcome<terminal::ExitCode> run_rotate(const KeysOptions& options) {
  const auto before = ask_for_keys(options);
  if (!before) return std::unexpected(before.error());
  if (const auto ready = refuse_if_members_are_absent(options, *before); !ready) {
    return std::unexpected(ready.error());
  }
  const auto added = post_step(options, KeyStep::add, "");
  if (!added) return std::unexpected(added.error());
  const std::string id = added->keys.back();
  auto report = post_step(options, KeyStep::use, id);
  for (const std::string& old : before->keys) {
    if (!report) break;
    report = remove_key(options, old);
  }
  if (!report) {
    terminal::Failure failure = report.error();
    failure.why += " (key " + id + " was added; 'rollcall keys list' shows the current state)";
    // The new key is never shown, so nobody could give it to an agent without a key file.
    if (const auto now = ask_for_keys(options); failure.todo.empty() && now && !are_saved(*now)) {
      failure.todo =
          "for an agent with its key in ROLLCALL_KEY, give 'rollcall keys add' a key that you "
          "know, run 'rollcall keys use ID', and restart the agent with that key before you remove "
          "the others";
    }
    return std::unexpected(failure);
  }
  if (report->keys != std::vector<std::string>{id}) {
    return terminal::refused(
        "keys rotate",
        "somebody else changed the keys meanwhile: key " + id + " is not the only one",
        "check what is there with 'rollcall keys list', and run this again");
  }
  return tell(options, report, "key " + id + " is now the only key on ");
}

using Run = terminal::Outcome<terminal::ExitCode> (*)(const KeysOptions&);

struct Step {
  CLI::App& command;
  KeysOptions& options;
};

Step add_step(CLI::App& family, terminal::Invocation& invocation, const char* name,
              const char* help, Run run) {
  auto& command = terminal::add_command(family, name, help);
  return {command, on_run<KeysOptions>(command, invocation, run)};
}

void add_key(const Step& step, const char* type, const char* help) {
  step.command.add_option("key", step.options.key, help)->type_name(type);
  step.command.add_option("--file", step.options.file, "Read the key from a file")
      ->type_name("FILE")
      ->excludes("key");
}

std::string check_cut_off(const std::string& word) {
  if (!word.starts_with('@')) return terminal::check_name(word);
  if (word == all_absent || word == all_short_lived) return {};
  return "found '" + printable(word) + "'; allowed: a member's name, @short-lived or @absent";
}

void add_names(CLI::App& command, const char* flag, std::vector<std::string>& names,
               std::string (*check)(const std::string&), const char* help) {
  command.add_option(flag, names, help)
      ->type_name("NAME")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(check);
}

}  // namespace

void add_keys_command(CLI::App& program, terminal::Invocation& invocation) {
  auto& keys = terminal::add_command(program, "keys", "Show and change the cluster's keys");
  keys.require_subcommand(1);

  const Step list =
      add_step(keys, invocation, "list", "Show which member has which keys", run_list);
  list.command.add_flag("--all", list.options.all,
                        "List short-lived members that are gone, however many there are");
  const Step add =
      add_step(keys, invocation, "add", "Add a key that all members can open with", run_add);
  const Step use =
      add_step(keys, invocation, "use", "Have all members encrypt with this key", run_use);
  const Step remove =
      add_step(keys, invocation, "remove", "Remove a key from all members", run_remove);
  add_key(add, "KEY|-", "The key, or - to read it from standard input; default: a new one");
  for (const Step& step : {use, remove}) {
    add_key(step, "ID|KEY|-", "Its id as 'rollcall keys list' shows it, or the key itself");
  }
  const Step rotate = add_step(keys, invocation, "rotate",
                               "Create a new key, use it, and remove the others", run_rotate);
  for (const Step& step : {add, use, remove, rotate}) {
    add_names(step.command, "--cut-off", step.options.cut_off, check_cut_off,
              "A member that may be cut off; it then needs a new key file. @absent means all that "
              "are not running, and @short-lived those of them with 'vote: never'");
  }
  for (const Step& step : {add, rotate}) {
    add_names(step.command, "--expel", step.options.expel, terminal::check_name,
              "A member that gets no new keys from now on, for example after a theft; all "
              "others need identities (--identity-file)");
  }
  for (const Step& step : {list, add, use, remove, rotate}) {
    add_agent_flags(step.command, step.options.agent);
  }
}

}  // namespace rollcall::cli
