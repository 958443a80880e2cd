// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <map>
#include <string>

#include "protocol/gossip/settings/cluster_settings.hpp"

namespace rollcall::runtime {

/// Settings as rows of a table: a name and a value each, written as in a configuration file.
using SettingRows = std::map<std::string, std::string, std::less<>>;

SettingRows to_rows(const gossip::VersionedSettings& settings);

/// Reads rows back.
///
/// Errors: half a sentence about the first row that is invalid or out of range. gossip::validate()
///         checks whether the values fit together. Missing rows have their defaults; unknown ones
///         come from a later version.
std::expected<gossip::VersionedSettings, std::string> from_rows(const SettingRows& rows);

}  // namespace rollcall::runtime
