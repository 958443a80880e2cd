// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"

namespace rollcall::lease_server {

/// What a hold has been told so far. Its client carries this from one agent to the next, so no
/// agent has to remember anything.
///
/// Source: PROTOCOL.md, "Holds".
struct Ticket {
  /// 0 until the entry is known.
  std::uint64_t incarnation = 0;
  /// The latest view that an answer was made from.
  std::uint64_t view = 0;
  /// The fencing token of a leader or holder. It is 0 for a waiter and for a worker with shards.
  std::uint64_t token = 0;
  Duration ttl{};

  bool operator==(const Ticket&) const = default;
};

/// The text has a checksum that covers the group and the id. So a client that mixes up its tickets
/// gets an error, and not the grant of another hold.
std::string ticket_text(const Ticket& ticket, std::string_view group, std::string_view id);
/// Empty unless ticket_text() has made the text for that group and id.
std::optional<Ticket> parse_ticket(std::string_view text, std::string_view group,
                                   std::string_view id);

}  // namespace rollcall::lease_server
