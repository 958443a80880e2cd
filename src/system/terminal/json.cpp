// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/terminal/json.hpp"

#include <iostream>

#include <nlohmann/json.hpp>

#include "base/unicode_controls.hpp"

namespace rollcall::terminal {

void print_json(const Json& json) {
  std::cout << escape_unicode_controls(json.dump(2, ' ', false, Json::error_handler_t::replace))
            << '\n';
}

}  // namespace rollcall::terminal
