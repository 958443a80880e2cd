// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "base/schema/key.hpp"
#include "base/schema/settings.hpp"

namespace rollcall::agent {

/// The value as /v1/config shows it: durations as text, lists as arrays, tags as an object.
nlohmann::ordered_json value_json(const schema::Settings& settings, const schema::Key& key);

}  // namespace rollcall::agent
