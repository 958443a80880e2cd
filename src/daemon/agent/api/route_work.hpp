// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "system/http/message.hpp"
#include "system/http/work.hpp"

namespace rollcall::agent {

/// The kind of work that a request asks for. This runs before the request is admitted, so it does
/// not parse the body. A request that misleads it only competes in another bounded queue.
http::Work work_of(const http::Request& request);

}  // namespace rollcall::agent
