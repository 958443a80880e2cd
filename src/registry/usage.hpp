// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>

namespace rollcall::registry {

/// What counts towards the limits, including the group `cluster`.
struct Usage {
  std::size_t groups = 0;
  std::size_t empty_groups = 0;  // of clients; they make way for new ones
  std::size_t members = 0;
  std::size_t cluster_members = 0;
  std::size_t largest_group = 0;
  std::size_t content_bytes = 0;
};

}  // namespace rollcall::registry
