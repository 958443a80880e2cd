// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/detector/detector.hpp"

namespace rollcall::gossip {

/// The live members that are suspected, or whose flaps are not forgotten, by slot.
std::vector<Steadiness> unsteady_members(const Context& context, const Detector& detector);

}  // namespace rollcall::gossip
