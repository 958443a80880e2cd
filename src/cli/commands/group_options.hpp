// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cli/client/agent_client.hpp"
#include "cli/commands.hpp"
#include "cli/lead/group_place.hpp"

namespace CLI {
class Option;
}

namespace rollcall::cli {

/// What a client says of itself, as the flags have it.
struct ClientOptions {
  AgentOptions agent;
  std::string group;
  std::string id;
  std::string address;
  std::string ttl;
  std::vector<std::string> meta;
  /// Only a service may have several.
  std::vector<std::string> checks;
  std::vector<std::string> check_headers;
  /// The values of --check-NAME by name; empty if the flag is not given.
  std::map<std::string, std::string> check_fields;
};

void add_group_word(CLI::App& command, std::string& group);
/// --group, which gives `word` a name that would be taken for a flag.
void add_group_flag(CLI::App& command, CLI::Option& word);
void add_id_word(CLI::App& command, std::string& id);
/// GROUP, ID, --address, --ttl, --meta, --check… and those of the agent.
void add_client_flags(CLI::App& command, ClientOptions& options);

enum class CheckOf : std::uint8_t { client, service };
/// --meta, --check, and a flag --check-NAME for each further field that such a check has.
void add_check_flags(CLI::App& command, ClientOptions& options, CheckOf checked, const char* help);
/// The address, ttl, meta and first check that the flags give.
///
/// Errors: usage.
terminal::Outcome<GroupMemberSpec> details_of(const ClientOptions& options,
                                              const std::string& what);

/// The place that the flags ask for; `what` is the command.
///
/// Errors: usage.
terminal::Outcome<GroupPlace> place_of(const ClientOptions& options, const std::string& what);

void add_group_join_command(CLI::App& family, terminal::Invocation& invocation);  // group_join.cpp
void add_group_shard_commands(CLI::App& family,
                              terminal::Invocation& invocation);  // group_shards.cpp
void add_group_lead_command(CLI::App& family,
                            terminal::Invocation& invocation);  // group_lead_command.cpp

}  // namespace rollcall::cli
