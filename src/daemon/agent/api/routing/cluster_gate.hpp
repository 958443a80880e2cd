// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "rollcall/agent.hpp"
#include "system/http/router.hpp"

namespace rollcall::agent {

/// Keeps the clients of other clusters out. A cluster's id is that of its Raft log, and a client
/// shows the one that it has been told in cluster_header.
///
/// Threads: the server's.
class ClusterGate {
 public:
  /// As runtime::AgentMonitor::log().
  using ReadLog = std::function<std::optional<LifeId>()>;
  /// As Status::other_clusters.
  using ReadOthers = std::function<std::vector<OtherCluster>()>;

  ClusterGate(ReadLog read_log, ReadOthers read_others)
      : read_log_(std::move(read_log)),
        read_others_(std::move(read_others)) {}

  /// For http::Policy::cluster. Empty without a log.
  std::string_view id();
  /// Refuses the request, or gives it to the router.
  void handle(const http::Request& request, const http::Responder& responder,
              const http::Router& router);

 private:
  [[nodiscard]] bool may_take_over_clients_of(std::string_view clients_id) const;
  /// Empty also while this agent waits for its log.
  std::optional<http::Response> objection(std::string_view clients_id);

  ReadLog read_log_;
  ReadOthers read_others_;
  std::optional<LifeId> log_;
  std::string id_;  // the text of log_
};

}  // namespace rollcall::agent
