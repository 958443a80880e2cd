// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

#include "base/schema/settings.hpp"

/// Hides the credentials that people put into URLs and command lines.
namespace rollcall::agent {

/// A handler's action or a check's command, down to the URL's host or the program's name.
std::string redacted_action(std::string_view action);

/// The target of a health check without its query and user information.
std::string redacted_target(std::string_view target);

/// Redacts all handlers and health checks.
void redact(schema::Settings& settings);

}  // namespace rollcall::agent
