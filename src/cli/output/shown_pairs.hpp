// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "cli/client/agent_client.hpp"

namespace CLI {
class App;
}

namespace rollcall::cli {

/// Which tags, or which keys of a client's meta, a table shows.
struct ShownPairs {
  /// Empty: all.
  std::vector<std::string> keys;
  bool is_hidden = false;

  /// Adds --show-WHAT and --no-WHAT. This object must outlive the command.
  void add_flags(CLI::App& command, const std::string& what);
  /// "rack=r1 role=db", of one field of a member.
  [[nodiscard]] std::string text(const Json& member, const char* field) const;
};

}  // namespace rollcall::cli
