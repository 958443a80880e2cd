// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "system/http/connection_table.hpp"

#include <algorithm>

#include "system/http/refusals.hpp"

namespace rollcall::http {

ConnectionTable::ConnectionTable(const Limits& limits, OverloadReport& overloads)
    : limits_(limits),
      overloads_(overloads),
      refusal_(error_response(too_many_connections(limits))) {}

void ConnectionTable::add(const std::shared_ptr<Connection>& connection) {
  if (placed() >= limits_.connections_max) {
    if (newcomers_.size() >= limits_.reserve_connections) close_a_newcomer();
    newcomers_.emplace(connection->id(), connection.get());
  }
  all_.emplace(connection->id(), connection);
  size_ = all_.size();
}

void ConnectionTable::remove(ConnectionId id) {
  newcomers_.erase(id);
  all_.erase(id);
  size_ = all_.size();
}

std::shared_ptr<Connection> ConnectionTable::find(ConnectionId id) const {
  const auto found = all_.find(id);
  return found == all_.end() ? nullptr : found->second;
}

bool ConnectionTable::find_place(const Connection& connection) {
  if (!is_newcomer(connection.id())) return true;
  if (placed() >= limits_.connections_max && !close_longest_stalled()) return false;
  newcomers_.erase(connection.id());
  return true;
}

/// Only the answer shows that the client was allowed to renew.
void ConnectionTable::on_answer(Connection& connection, unsigned status) {
  // A holder that renews less often has the time to connect again.
  constexpr auto renewal_gap_max = std::chrono::seconds(10);
  if (connection.demand.work == Work::renewal && status == 200) {
    connection.protect_for(renewal_gap_max);
    if (placed() < limits_.connections_max + limits_.reserve_connections) {
      newcomers_.erase(connection.id());
    }
  }
  if (is_newcomer(connection.id())) connection.finish();
}

/// Otherwise a few clients that only connect, or stop within a request, could keep all others out.
bool ConnectionTable::close_longest_stalled() {
  const SteadyTime now = std::chrono::steady_clock::now();
  if (now < next_search_) return false;
  std::shared_ptr<Connection> longest;
  SteadyTime earliest = SteadyTime::max();
  for (const auto& [id, connection] : all_) {
    const auto since = connection->stalled_since(now);
    if (!since || *since >= earliest || is_newcomer(id)) continue;
    earliest = *since;
    longest = connection;
  }
  if (longest) {
    longest->make_room();
  } else {
    next_search_ = now + std::chrono::milliseconds(10);
  }
  return longest != nullptr;
}

/// Prefers one that has had its answer, and then the oldest.
void ConnectionTable::close_a_newcomer() {
  auto one = std::ranges::find_if(newcomers_,
                                  [](const auto& named) { return named.second->is_lingering(); });
  if (one == newcomers_.end()) {
    one = newcomers_.begin();
    overloads_.on_answer(refusal_);
  }
  one->second->shared_from_this()->turn_away(refusal_);
}

}  // namespace rollcall::http
