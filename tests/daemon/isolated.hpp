// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "daemon/agents.hpp"
#include "daemon/program.hpp"

namespace rollcall::test {

class IsolatedTest : public ProcessTest {
 protected:
  /// Runs a script in a network and with mounts of its own. $0 is rollcall, and $1 a directory.
  [[nodiscard]] RunResult isolated(const std::string& script) const {
    return run({"unshare", "--map-root-user", "--net", "--mount-proc", "--pid", "--fork",
                "--kill-child", "bash", "-ec", "ip link set lo up; cd \"$1\"\n" + script,
                program_under_test(), directory()});
  }
  [[nodiscard]] bool can_isolate() const { return isolated("true").status == 0; }
};

}  // namespace rollcall::test
