// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "system/os/unique_fd.hpp"

namespace rollcall::io {

using os::UniqueFd;

}  // namespace rollcall::io
