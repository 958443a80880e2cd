// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <iostream>
#include <string>
#include <vector>

#include "cli/commands.hpp"
#include "daemon/agent/auth/token_file.hpp"
#include "protocol/seal/key_ring.hpp"
#include "protocol/seal/token.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"

namespace rollcall::cli {

namespace {

struct TokenOptions {
  std::string role;
  std::string name;
  std::vector<std::string> prefixes;
  std::vector<std::string> read_prefixes;
};

terminal::Outcome<terminal::ExitCode> create_token(const TokenOptions& options) {
  const std::string secret = seal::new_token();
  agent::Token token{.scope = {.readable = options.read_prefixes},
                     .hash = seal::token_hash(secret),
                     .name = options.name};
  if (options.role == "read") token.right = http::Right::read;
  if (options.role == "write") token.right = http::Right::write;
  auto& prefixes = token.right == http::Right::read ? token.scope.readable : token.scope.writable;
  prefixes.insert(prefixes.begin(), options.prefixes.begin(), options.prefixes.end());
  if (const std::string problem = agent::problem_with_scope(token); !problem.empty()) {
    return terminal::bad_usage("token create", problem);
  }
  for (const auto* const list : {&options.prefixes, &options.read_prefixes}) {
    for (const std::string& prefix : *list) {
      if (prefix.find_first_of("*,") == std::string::npos) continue;
      terminal::remark("token create",
                       "the prefix '" + prefix + "' is plain text, not a pattern or a list");
    }
  }
  std::cout << secret << '\n' << agent::token_line(token) << '\n';
  return terminal::ExitCode::done;
}

/// The flag is not bound to the list, because CLI11 would read "[]" and "{}" as no prefix at all.
void add_prefix_flag(CLI::App& command, const std::string& name, std::vector<std::string>& prefixes,
                     const std::string& help) {
  command.add_option(name)
      ->description(help)
      ->take_all()
      ->check(terminal::check_group_name)
      ->each([&prefixes](const std::string& prefix) { prefixes.push_back(prefix); })
      ->type_name("PREFIX");
}

void add_token(CLI::App& program, terminal::Invocation& invocation) {
  auto& family =
      terminal::add_command(program, "token", "Create tokens for clients of the HTTP API");
  family.require_subcommand(1);
  auto& create = terminal::add_command(
      family, "create", "Print a new token, and the line for the agent's token file");
  auto& options = on_run<TokenOptions>(create, invocation, create_token);
  create.add_option("role", options.role, "What the token allows")
      ->required()
      ->check(terminal::one_of({"read", "write", "operate"}))
      ->type_name("read|write|operate");
  create
      .add_option("--name,--comment", options.name,
                  "Who has the token, as the agent's log shows it")
      ->type_name("TEXT");
  add_prefix_flag(create, "--prefix", options.prefixes,
                  "Limit it to groups, locks, services, events and queries whose names begin with "
                  "this (repeatable)");
  add_prefix_flag(create, "--read-prefix", options.read_prefixes,
                  "Let a limited token also read the names that begin with this (repeatable)");
  create.footer(
      "The first line is for the client: --token, ROLLCALL_TOKEN, or Authorization: Bearer TOKEN.\n"
      "The second is for the file that --token-file names; the token cannot be recovered from it.");
}

}  // namespace

void add_key_commands(CLI::App& program, terminal::Invocation& invocation) {
  add_token(program, invocation);
  auto& command =
      terminal::add_command(program, "keygen", "Print a new key for the members of a cluster");
  command.footer(
      "Keep it in a file that only the agent can read, the same on every machine:\n"
      "  (umask 077; rollcall keygen > cluster.key)\n"
      "  rollcall agent --key-file cluster.key ...");
  terminal::print_on_run(command, invocation, [] { return seal::new_key() + '\n'; });
}

}  // namespace rollcall::cli
