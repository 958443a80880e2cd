// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <span>

#include "agent/files/embedded_file.hpp"

namespace rollcall::agent {

/// What the API's paths do and answer (src/agent/openapi); the build makes it a part of the program
/// (cmake/rollcall_embed.cmake).
std::span<const EmbeddedFile> openapi_files();

}  // namespace rollcall::agent
