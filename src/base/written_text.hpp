// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

namespace rollcall {

/// The bytes of a file that a person has written, as text with '\n' line ends and without a
/// byte-order mark. Editors and shells of Windows also write UTF-16. With a mark, that becomes
/// UTF-8, and an incomplete character becomes U+FFFD. Anything else is returned for the caller to
/// judge.
std::string written_text(std::string bytes);

/// Why a file is refused if that text still has a NUL byte.
inline constexpr const char* nul_bytes_problem =
    "has NUL bytes, like UTF-16 without a byte-order mark; save it as UTF-8";

}  // namespace rollcall
