// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

namespace rollcall {

/// In an agent's answer, the id of its cluster. In a request, that of the client's cluster.
inline constexpr std::string_view cluster_header = "X-Rollcall-Cluster";
/// The error code with which an agent refuses the client of another cluster.
inline constexpr std::string_view other_cluster_code = "other-cluster";
/// The same from a restored or recovered copy of the client's cluster, which thereby offers its id.
inline constexpr std::string_view related_cluster_code = "related-cluster";

}  // namespace rollcall
