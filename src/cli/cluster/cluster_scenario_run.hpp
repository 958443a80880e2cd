// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/cluster/cluster_scenario.hpp"
#include "cli/launcher/cluster.hpp"
#include "system/terminal/failure.hpp"

namespace rollcall::cli {

/// Does the steps one after the other, printing each; the first that does not hold ends it. `shape`
/// says where the cluster is.
///
/// Errors: which step, at which line, and what was seen instead. The cluster is left as it is then.
/// Threads: one; waits.
terminal::Outcome<terminal::ExitCode> run_steps(launcher::LaunchedCluster& cluster,
                                                const ClusterScenario& scenario,
                                                const launcher::Shape& shape);

}  // namespace rollcall::cli
