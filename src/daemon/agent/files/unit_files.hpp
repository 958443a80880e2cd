// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <span>

#include "daemon/agent/files/embedded_file.hpp"

namespace rollcall::agent {

/// deploy/systemd: the unit of the Debian package, which `rollcall init --systemd` adapts.
std::span<const EmbeddedFile> unit_files();

}  // namespace rollcall::agent
