// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "agent/config/config.hpp"

namespace rollcall::agent {

/// Adds the services of Settings::service_files to Settings::services, and warns of files that it
/// cannot read.
ConfigProblems add_service_files(Config& config);

}  // namespace rollcall::agent
