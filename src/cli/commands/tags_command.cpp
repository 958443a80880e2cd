// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <iostream>
#include <string>
#include <vector>

#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"
#include "system/terminal/text.hpp"

namespace rollcall::cli {
namespace {

struct TagsOptions {
  AgentOptions agent;
  std::vector<std::string> pairs;
  std::vector<std::string> deleted;
};

terminal::Outcome<terminal::ExitCode> run_tags(const TagsOptions& options) {
  const auto print = [](const auto& member) {
    for (const auto& [key, value] : member.tags) {
      std::cout << printable(key) << '=' << printable(value) << '\n';
    }
  };
  api::TagPatch patch;
  for (const std::string& key : options.deleted) patch.tags[key].reset();
  for (const std::string& pair : options.pairs) {
    patch.tags[pair.substr(0, pair.find('='))] = pair.substr(pair.find('=') + 1);
  }
  if (patch.tags.empty()) {
    return present(options.agent, ask(options.agent, "tags", api::get_self), print);
  }
  return present(options.agent, ask(options.agent, "tags", api::change_tags, {.body = patch}),
                 print);
}

}  // namespace

void add_tags_command(CLI::App& program, terminal::Invocation& invocation) {
  auto& tags = terminal::add_command(program, "tags",
                                     "Show the agent's tags, or change them until it restarts");
  auto& options = on_run<TagsOptions>(tags, invocation, run_tags);
  tags.add_option("tags,--set", options.pairs, "Tags to set")
      ->check(terminal::check_pair)
      ->type_name("K=V");
  tags.add_option("--delete", options.deleted, "A tag to remove; repeatable")
      ->allow_extra_args(false)
      ->type_name("KEY");
  add_agent_flags(tags, options.agent);
}

}  // namespace rollcall::cli
