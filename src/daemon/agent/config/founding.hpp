// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "daemon/agent/config/config.hpp"

namespace rollcall::agent {

/// Whether the data directory lets this member begin the log once (base/founding.hpp).
bool is_founder(const schema::Settings& settings);

/// Whether it would begin a log after losing its disk, without waiting for its network.
bool risks_second_log(const Config& config);

/// With `-h FILE` and no other rule for founding, makes this member the introducer if the file's
/// first entry names it. Looks names up.
void appoint_introducer(Config& config);

}  // namespace rollcall::agent
