// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>
#include <variant>

#include "protocol/registry/commands.hpp"
#include "protocol/registry/member_codec.hpp"

/// The bytes of a command's parts. Earlier versions share most of them, so a part that exists must
/// never change: a new form needs a new kind.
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
  rebalance,
  // Since version 7.
  set_version,
  dismiss,
  drain,
  set_meta,
  report_lapse
};
inline constexpr Kind last_kind = Kind::report_lapse;
static_assert(std::to_underlying(last_kind) + 1 == std::variant_size_v<Action>);

/// The smallest encoded LeaseName.
inline constexpr std::size_t lease_bytes_min = 14;

inline Kind kind_of(const Action& action) {
  return static_cast<Kind>(action.index());
}
/// Whether the action names a group of clients for which `is_meant` is true.
bool names_group(const Action& action, const std::function<bool(std::string_view)>& is_meant);

/// The version, the kind and the request.
void write_head(Writer& out, std::uint8_t version, const Command& command);
void write(Writer& out, const Action& action);
/// All but the leader.
void write_cluster_changes(Writer& out, const ChangeCluster& change);
/// All but keeps_holders.
void write_renumbering(Writer& out, const Renumber& renumber);

RequestId read_request(Reader& in);
/// Reuses the memory of a Join.
void read_action(Reader& in, Kind kind, Action& action);
std::string_view read_clients_group(Reader& in);
ChangeCluster read_cluster_changes(Reader& in);
Renumber read_renumbering(Reader& in);

}  // namespace rollcall::registry
