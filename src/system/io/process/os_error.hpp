// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

namespace rollcall::io {

/// What the system says of an error number, as part of a sentence: "permission denied".
std::string os_text(int error);

}  // namespace rollcall::io
