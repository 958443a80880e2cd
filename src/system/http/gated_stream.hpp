// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <optional>

#include "system/http/server.hpp"

namespace rollcall::http {

/// The refusal if the client has lost its permission; nothing if it still has it.
using Recheck = std::function<std::optional<Response>()>;

/// Responds like the given responder, but checks the permission again, on the server's thread,
/// before each piece of a stream and before the answer to a blocking query.
Responder with_recheck(const Responder& responder, Recheck recheck);

}  // namespace rollcall::http
