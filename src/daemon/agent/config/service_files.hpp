// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "daemon/agent/config/config.hpp"

namespace rollcall::agent {

/// Adds the services and checks of Settings::service_files to the settings, and warns of files that
/// it skips.
ConfigProblems add_service_files(Config& config);

/// Why an agent would refuse a service file with this text. A check may belong to a service in
/// another file. `name` stands for the file in the problems.
ConfigProblems problems_of_service_file(const std::string& name, const std::string& text);

}  // namespace rollcall::agent
