// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <sys/types.h>

#include "cli/doctor/facts.hpp"

/// Whether the agent can write to its data directory. Nothing is changed.
namespace rollcall::cli::doctor {

struct Credentials {
  uid_t user = 0;
  std::vector<gid_t> groups = {};
};

enum class AgentRuns : std::uint8_t { no, yes };

/// Those of the process that has the directory's database open. If none can be seen, those of the
/// directory's owner. Root owns most mount points, so in its place comes the database's owner, or
/// before the first start the caller.
Credentials agent_credentials(const std::string& directory, AgentRuns runs);

DirectoryFacts look_at_directory(const std::string& path, const Credentials& agent);

}  // namespace rollcall::cli::doctor
