// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include "rollcall/error.hpp"

/// The limits on descriptors, threads and memory, which the library shares with its host program.
namespace rollcall::io {

/// New work is refused unless this many descriptors are free, so that leases can still be renewed.
inline constexpr int free_descriptors_min = 32;

/// Names the limit behind an errno from opening a descriptor or starting a thread, and says how to
/// raise it. Returns nothing for other errors.
std::optional<std::string> limit_text(int error);

/// An `overloaded` error if fewer than free_descriptors_min descriptors are free. Opens none.
std::optional<Error> descriptor_shortage();

/// How many files this process may open.
int descriptor_limit();

}  // namespace rollcall::io
