// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

namespace rollcall {

/// An empty file in a data directory that lets its member begin the log, like `is-introducer`.
/// Unlike a setting it is lost with the disk, so a new disk founds no second cluster.
inline constexpr std::string_view founding_file = "begin-cluster";

}  // namespace rollcall
