// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "cli/client/key_files.hpp"

#include <algorithm>

#include "daemon/agent/auth/key_file_check.hpp"

namespace rollcall::cli {

std::vector<std::string> differing_key_files(const AgentOptions& options) {
  std::vector<std::string> found;
  const auto on_answer = [&found](const QueryAnswer& answer) {
    if (answer.state != AnswerState::answered || answer.text.empty()) return;
    found.push_back("the key file of " + answer.member + " " + answer.text);
  };
  static_cast<void>(ask_members(options, "keys", {.path = {agent::key_file_query}},
                                std::chrono::seconds(2), on_answer));
  std::ranges::sort(found);
  return found;
}

}  // namespace rollcall::cli
