// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "protocol/consensus/coordinator/cluster_picture.hpp"
#include "protocol/registry/commands.hpp"

/// Who leads the cluster, where the order of joining does not decide it.
namespace rollcall::consensus {

/// The leader that the change should name, because a member that avoids leading would come first.
/// Empty if none is needed, or possible.
std::string leader_after(const registry::ChangeCluster& change, const registry::Group& cluster,
                         const ClusterPicture& picture);

/// Why an operator cannot make that member the leader, as a sentence; empty if they can.
std::string why_not_leader(const std::string& name, const ClusterPicture& picture);

}  // namespace rollcall::consensus
