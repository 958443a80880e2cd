// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

namespace rollcall {

/// The end of every message that says that a member without a key stays on loopback.
inline constexpr std::string_view loopback_advice =
    "give all members the same key ('rollcall init' sets one up), or, if you trust every host of "
    "the network, add --insecure (the setting insecure)";

}  // namespace rollcall
