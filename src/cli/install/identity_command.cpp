// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <iostream>
#include <string>

#include "base/documents/documents.hpp"
#include "cli/commands.hpp"
#include "protocol/seal/identity.hpp"
#include "system/terminal/checks.hpp"
#include "system/terminal/command_setup.hpp"

/// identity: who a member is. Speaks to no agent.
namespace rollcall::cli {
namespace {

struct IdentityOptions {
  std::string name;
  std::string cluster = "default";
  std::string authority;
};

terminal::Outcome<terminal::ExitCode> create_identity(const IdentityOptions& options) {
  constexpr std::size_t bytes_max = 65'536;
  auto text = options.authority == "-" ? documents::read_text(std::cin, bytes_max)
                                       : documents::read_text(options.authority, bytes_max);
  if (!text) {
    return terminal::refused(
        "identity create", options.authority + " " + text.error(),
        "if the cluster has no CA yet, 'rollcall identity authority > FILE' makes one");
  }
  const auto identity = seal::new_identity(*text, options.cluster, options.name);
  seal::wipe(*text);
  if (!identity) {
    return terminal::bad_usage("identity create", options.authority + ": " + identity.error());
  }
  std::cout << *identity;
  return terminal::ExitCode::done;
}

}  // namespace

void add_identity_command(CLI::App& program, terminal::Invocation& invocation) {
  auto& family =
      terminal::add_command(program, "identity", "Create identities for the members of a cluster");
  family.require_subcommand(1);
  auto& authority =
      terminal::add_command(family, "authority", "Print a new CA, which creates identities");
  authority.footer(
      "Create one per cluster, and keep it off the members' machines:\n"
      "  (umask 077; rollcall identity authority > authority.key)");
  terminal::print_on_run(authority, invocation, seal::new_authority);

  auto& create = terminal::add_command(family, "create", "Print a new identity for one member");
  auto& options = on_run<IdentityOptions>(create, invocation, create_identity);
  create.add_option("name", options.name, "The member's name")
      ->required()
      ->type_name("NAME")
      ->check(terminal::check_name);
  create
      .add_option("--authority-file", options.authority,
                  "The CA from 'rollcall identity authority'; - is standard input")
      ->required()
      ->type_name("FILE");
  create.add_option("--cluster", options.cluster, "The member's cluster")
      ->type_name("NAME")
      ->check(terminal::check_name)
      ->capture_default_str();
  create.footer(
      "Put it on that member's machine only:\n"
      "  rollcall identity create db1 --authority-file authority.key |\n"
      "    ssh db1 'umask 077; cat > /etc/rollcall/identity'\n"
      "  rollcall agent --identity-file /etc/rollcall/identity --key-file "
      "/etc/rollcall/cluster.key ...");
}

}  // namespace rollcall::cli
