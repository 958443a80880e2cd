// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/documents/map_reader.hpp"
#include "base/schema/cluster.hpp"

/// Settings that are changed while a cluster runs, as a scenario writes them.
namespace rollcall::lab {

/// Of the map under `settings`, with the names that an agent's configuration gives them.
std::vector<std::string_view> change_keys();

/// Notes what cannot be read, and a map that changes nothing.
SettingsChange read_change(const documents::MapReader& map);
/// "{detector: gossip, suspicion: disabled}", in the order of change_keys().
std::string change_text(const SettingsChange& change);

}  // namespace rollcall::lab
