// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

namespace rollcall {

/// "0.3.0"
std::string_view version();

/// The commit that this build was made from, such as "9d87db11c0de". It ends in "-dirty" if the
/// sources had uncommitted changes, and is "unknown" if they did not come from git.
std::string_view build_commit();

}  // namespace rollcall
