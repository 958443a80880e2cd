// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include <sys/types.h>

#include "system/terminal/failure.hpp"

/// The account that a machine's agent runs as.
namespace rollcall::cli {

struct MachineUser {
  std::string name;
  uid_t id = 0;
  gid_t group = 0;
};

/// The account of that name. An empty name: the one that the Debian package makes, if root asks and
/// it is there; nothing otherwise, and the agent runs as whoever starts it.
terminal::Outcome<std::optional<MachineUser>> machine_user(const std::string& name);

/// Whether the system denies this user to read the file. Only root can find that out.
bool is_denied(const MachineUser& user, const std::filesystem::path& file);

/// Where the key of an agent with a user is: in a directory that the user may write to, since the
/// agent replaces the file when the cluster changes its key.
std::filesystem::path own_key_path(const std::filesystem::path& key);

/// Gives the key file and the data directory to the user. The key moves to own_key_path(), and
/// stays reachable by its old name.
///
/// Errors: some of it may be done; doing it again is harmless.
terminal::Outcome<void> hand_over(const std::filesystem::path& key,
                                  const std::filesystem::path& data_directory,
                                  const MachineUser& user);

/// Gives the agent's files in a data directory to its owner, after root has written some of them.
void give_to_owner(const std::filesystem::path& data_directory);

}  // namespace rollcall::cli
