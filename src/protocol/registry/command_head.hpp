// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>

#include "protocol/registry/commands.hpp"
#include "protocol/registry/member_codec.hpp"

/// What the commands of all versions begin with, after the version.
namespace rollcall::registry {

/// In the order of Action.
enum class Kind : std::uint8_t {
  join,
  leave,
  evict,
  change_cluster,
  renumber,
  release_shards,
  set_worker,
  rebalance
};

/// The smallest encoded LeaseName.
inline constexpr std::size_t lease_bytes_min = 14;

inline Kind kind_of(const Command& command) {
  return static_cast<Kind>(command.action.index());
}

inline bool is_request(const RequestId& request) {
  if (request.client.is_nobody()) return request == RequestId{};
  return request.answered_below >= 1 && request.sequence >= request.answered_below;
}

inline RequestId read_request(Reader& in) {
  RequestId request;
  request.client = in.life_id();
  request.sequence = in.word<std::uint64_t>();
  request.answered_below = in.word<std::uint64_t>();
  in.require(is_request(request));
  return request;
}

}  // namespace rollcall::registry
