// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

namespace rollcall::lease {

/// "HOST-PID-RANDOM", so that an operator can find the holder.
std::string unique_id();

}  // namespace rollcall::lease
