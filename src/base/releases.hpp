// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

/// Which releases can run beside this one.
namespace rollcall {

/// The only release from which a cluster can be upgraded one machine at a time.
inline constexpr std::string_view previous_release = "0.4.0";

/// For a version such as "0.3.0". False if the text is not a version.
bool is_before_previous_release(std::string_view version);

/// Says why `who` is refused. `version` is empty if it is not known.
std::string outdated_text(std::string_view who, std::string_view version);

}  // namespace rollcall
