// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "agent/config/config.hpp"

namespace rollcall::agent {

/// Adds the services and checks of Settings::service_files to the settings, and warns of files that
/// it skips.
ConfigProblems add_service_files(Config& config);

}  // namespace rollcall::agent
