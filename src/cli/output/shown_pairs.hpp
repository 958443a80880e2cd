// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "rollcall/service.hpp"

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
  /// "rack=r1 role=db".
  [[nodiscard]] std::string text(const Tags& pairs) const;
};

}  // namespace rollcall::cli
