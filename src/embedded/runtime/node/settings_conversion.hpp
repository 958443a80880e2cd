// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string>

#include "protocol/gossip/effects.hpp"
#include "protocol/gossip/node.hpp"
#include "protocol/gossip/settings/cluster_settings.hpp"
#include "rollcall/settings.hpp"

/// Whose settings are in force: as the core has it, and as programs that embed rollcall do.
namespace rollcall::runtime {

SettingsVersion to_public(const gossip::SettingsVersion& version);
SettingsInForce to_public(const gossip::VersionedSettings& settings);
std::shared_ptr<const SettingsNews> to_public(const gossip::Publish::SettingsNews& news);

}  // namespace rollcall::runtime
