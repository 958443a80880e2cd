// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <span>

#include "daemon/agent/files/embedded_file.hpp"

namespace rollcall::agent {

/// What web/ is built into (web/dist); the build makes it a part of the program
/// (cmake/rollcall_embed.cmake).
std::span<const EmbeddedFile> dashboard_files();

}  // namespace rollcall::agent
