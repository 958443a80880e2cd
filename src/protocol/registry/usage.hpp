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
  std::size_t shards = 0;          // of the groups that have workers
  std::size_t sharded_groups = 0;  // that have workers
  std::size_t most_workers = 0;    // in one group
};

}  // namespace rollcall::registry
