// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>

namespace rollcall::member {

/// What counts towards the limits of a member's own services.
struct ServiceUsage {
  std::size_t holds = 0;  // of ServiceHolds::holds_max
  std::size_t bytes = 0;  // of services_bytes_max
};

}  // namespace rollcall::member
