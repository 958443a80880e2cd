// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "base/schema/settings.hpp"
#include "system/http/guard.hpp"

namespace rollcall::agent {

/// The names that the agent's APIs answer to if they ask for no token or client certificate: the
/// host's, the member's, and those in its addresses. Call it before those are resolved.
http::BrowserGuard::OwnNames own_names_of(const schema::Settings& settings);

}  // namespace rollcall::agent
