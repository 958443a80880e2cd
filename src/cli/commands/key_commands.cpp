// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <iostream>
#include <string>

#include "base/text.hpp"
#include "cli/commands.hpp"
#include "seal/key_ring.hpp"
#include "seal/token.hpp"
#include "terminal/checks.hpp"
#include "terminal/command_setup.hpp"

namespace rollcall::cli {

namespace {

struct TokenOptions {
  std::string role;
  std::string comment;
};

Outcome<ExitCode> create_token(const TokenOptions& options) {
  const std::string token = seal::new_token();
  std::cout << token << '\n' << options.role << ' ' << seal::token_hash(token);
  if (!options.comment.empty()) std::cout << ' ' << printable(options.comment);
  std::cout << '\n';
  return ExitCode::done;
}

void add_token(CLI::App& program, Invocation& invocation) {
  auto& family = add_command(program, "token", "Create tokens for clients of the HTTP API");
  family.require_subcommand(1);
  auto& create =
      add_command(family, "create", "Print a new token, and the line for the agent's token file");
  auto& options = on_run<TokenOptions>(create, invocation, create_token);
  create.add_option("role", options.role, "What the token allows")
      ->required()
      ->check(one_of({"read", "write", "operate"}))
      ->type_name("read|write|operate");
  create.add_option("--comment", options.comment, "A note in the file, such as who has the token")
      ->type_name("TEXT");
  create.footer(
      "The first line is for the client: --token, ROLLCALL_TOKEN, or Authorization: Bearer TOKEN.\n"
      "The second is for the file that --token-file names; the token cannot be recovered from it.");
}

}  // namespace

void add_key_commands(CLI::App& program, Invocation& invocation) {
  add_token(program, invocation);
  auto& command = add_command(program, "keygen", "Print a new key for the members of a cluster");
  command.footer(
      "Keep it in a file that only the agent can read, the same on every machine:\n"
      "  (umask 077; rollcall keygen > cluster.key)\n"
      "  rollcall agent --key-file cluster.key ...");
  print_on_run(command, invocation, [] { return seal::new_key() + '\n'; });
}

}  // namespace rollcall::cli
