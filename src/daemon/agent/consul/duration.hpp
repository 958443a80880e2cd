// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string_view>

#include "base/time.hpp"

namespace rollcall::agent::consul {

/// A duration as Go writes it: "1m30s", "9.98s", "120000ms". Nothing: it is none.
std::optional<Duration> parse_go_duration(std::string_view text);

}  // namespace rollcall::agent::consul
