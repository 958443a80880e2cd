// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <optional>
#include <string_view>

#include "base/text.hpp"
#include "daemon/agent/auth/service_access.hpp"
#include "rollcall/error.hpp"
#include "rollcall/member.hpp"

/// Only the agent's own files can set a check that runs a command. A request that replaced such a
/// check would make a failing service pass. One that kept it would keep the command running after
/// it has left the files. So both APIs refuse these requests.
namespace rollcall::agent {

inline Error command_check_error(std::string_view service_id) {
  return {ErrorCode::not_allowed,
          "the agent's own configuration has the service '" + shown(service_id) +
              "', with a command that checks it; change it there, or choose another ID",
          "id"};
}

/// Empty if a request may register a service with this id.
inline std::optional<Error> problem_with_replacing(const Member& self, std::string_view id) {
  const Service* const service = find_service(self, id);
  if (service == nullptr) return std::nullopt;
  const auto is_command = [](const auto& one) { return one.check.type == CheckType::command; };
  if (!is_command(*service) && std::ranges::none_of(service->checks, is_command)) {
    return std::nullopt;
  }
  return command_check_error(id);
}

}  // namespace rollcall::agent
