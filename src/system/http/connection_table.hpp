// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <unordered_map>

#include "system/http/connection.hpp"
#include "system/http/overload_report.hpp"

namespace rollcall::http {

/// A server's connections, and who gets one when all are taken.
///
/// A connection beyond the limit is a newcomer, whose first request decides. It takes the place of
/// a stalled connection, if there is one. Otherwise only an urgent request is served, and only a
/// client that renews leases may stay.
///
/// Limits:  connections_max; reserve_connections more for holders, and as many newcomers.
/// Threads: the server's.
class ConnectionTable {
 public:
  ConnectionTable(const Limits& limits, OverloadReport& overloads);

  /// May close an earlier newcomer.
  void add(const std::shared_ptr<Connection>& connection);
  void remove(ConnectionId id);
  /// Returns false if the connection remains a newcomer.
  bool find_place(const Connection& connection);
  /// Before the answer to its request is written.
  void on_answer(Connection& connection, unsigned status);

  [[nodiscard]] std::shared_ptr<Connection> find(ConnectionId id) const;
  [[nodiscard]] bool is_empty() const { return all_.empty(); }
  /// From any thread.
  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] bool is_newcomer(ConnectionId id) const { return newcomers_.contains(id); }

  /// The visit may close the connection that it is given.
  template <class Visit>
  void for_each(Visit visit) {
    for (auto at = all_.begin(); at != all_.end();) {
      const std::shared_ptr<Connection> connection = (at++)->second;
      visit(*connection);
    }
  }

 private:
  [[nodiscard]] std::size_t placed() const { return all_.size() - newcomers_.size(); }
  bool close_longest_stalled();
  void close_a_newcomer();

  const Limits& limits_;
  OverloadReport& overloads_;
  Response refusal_;
  std::unordered_map<ConnectionId, std::shared_ptr<Connection>> all_;
  std::map<ConnectionId, Connection*> newcomers_;  // the oldest first
  std::atomic<std::size_t> size_ = 0;
  SteadyTime next_search_{};
};

}  // namespace rollcall::http
