// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/too_old.hpp"

#include <format>

#include "base/releases.hpp"
#include "base/text.hpp"

namespace rollcall::client {

bool may_be_due_to_version(unsigned status) {
  return status == 400 || status == 404 || status == 409;
}

std::string too_old_text(const http::ServerAddress& agent, std::string_view version) {
  return std::format(
      "the agent at {} is too old{}; upgrade it to {} or later", http::server_text(agent),
      is_before_previous_release(version) ? " (version " + printable(version) + ")" : "",
      previous_release);
}

}  // namespace rollcall::client
