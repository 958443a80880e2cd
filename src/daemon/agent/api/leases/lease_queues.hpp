// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "system/http/message.hpp"
#include "system/http/work.hpp"

namespace rollcall::agent {

/// The queue of a request to POST /v1/leases. A batch is as urgent as its least urgent call. The
/// request keeps its parsed body for the route, which also deals with its mistakes.
http::Work work_of_lease_calls(http::Request& request);

}  // namespace rollcall::agent
