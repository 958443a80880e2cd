// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

#include "client/api/types/events.hpp"
#include "client/api/types/groups.hpp"
#include "client/api/types/leases.hpp"
#include "client/api/types/queries.hpp"
#include "client/api/types/services.hpp"
#include "client/api/types/serving.hpp"
#include "client/api/types/shards.hpp"

/// The server-sent events of the HTTP API, with the types of their data.
namespace rollcall::api {

template <class Data>
struct EventKind {
  std::string_view name;
};

/// Stands for one event for each EventType, named as that type is.
struct ClusterEvents {};

inline constexpr ClusterEvents cluster_events{};
inline constexpr EventKind<Gap> gap_event{"gap"};
inline constexpr EventKind<ViewChange> view_event{"view"};
inline constexpr EventKind<Group> reset_event{"reset"};
inline constexpr EventKind<election::Position> position_event{"position"};
inline constexpr EventKind<ShardMap> shards_event{"shards"};
inline constexpr EventKind<Instances> service_event{"service"};
inline constexpr EventKind<Holder> serving_event{"serving"};
inline constexpr EventKind<WatchStream> stream_event{"stream"};
inline constexpr EventKind<WatchMark> watch_event{"watch"};
inline constexpr EventKind<BellRing> bell_event{"bell"};
inline constexpr EventKind<ErrorDetail> stale_event{"stale"};
inline constexpr EventKind<QueryAnswer> query_answer_event{"answer"};
inline constexpr EventKind<LogAnswer> log_answer_event{"answer"};
inline constexpr EventKind<Found> found_event{"found"};
inline constexpr EventKind<QueryEnd> end_event{"end"};
/// The server may end any stream with it, so no stream lists it.
inline constexpr EventKind<StreamClosed> closed_event{"closed"};

/// The events that one stream carries.
template <const auto&... Kinds>
struct Events {};

using ViewEvents = Events<view_event, reset_event>;
using GroupEvents = Events<view_event, reset_event, position_event>;
using SharedEvents =
    Events<stream_event, watch_event, stale_event, bell_event, view_event, reset_event,
           position_event, shards_event, service_event, cluster_events, gap_event>;

}  // namespace rollcall::api
