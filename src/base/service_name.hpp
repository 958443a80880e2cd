// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <ranges>
#include <string_view>

#include "base/text.hpp"

namespace rollcall {

inline constexpr std::string_view service_name_rule =
    "1 to 63 letters, digits, '-' or '_', beginning with a letter or digit, or several such parts "
    "with dots between them, 128 bytes in all";

/// "checkout-api", "helloworld.Greeter": what DNS can ask for.
inline bool is_valid_service_name(std::string_view text) {
  return is_valid_name(text) && std::ranges::all_of(std::views::split(text, '.'), [](auto part) {
           return is_valid_label({part.begin(), part.end()});
         });
}

}  // namespace rollcall
