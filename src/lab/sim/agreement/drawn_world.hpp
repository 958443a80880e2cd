// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>

#include "lab/sim/agreement/whole_cluster.hpp"

namespace rollcall::sim::agreement {

/// Draws the members, their settings and their network. What is dear to simulate is rare.
[[nodiscard]] WholeOptions draw_world(std::uint64_t seed);

/// The longest one-way delay that these settings of the detector are meant for.
[[nodiscard]] Duration delay_tolerated(const gossip::Config& config);

/// What was drawn, in one line.
[[nodiscard]] std::string world_text(const WholeOptions& options);

}  // namespace rollcall::sim::agreement
