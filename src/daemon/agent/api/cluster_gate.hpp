// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/ids.hpp"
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

  explicit ClusterGate(ReadLog read_log) : read_log_(std::move(read_log)) {}

  /// For http::Policy::cluster. Empty without a log.
  std::string_view id();
  /// Refuses the request, or gives it to the router.
  void handle(const http::Request& request, const http::Responder& responder,
              const http::Router& router);

 private:
  /// Empty also while this agent waits for its log.
  std::optional<http::Response> objection(std::string_view clients_id);

  ReadLog read_log_;
  std::optional<LifeId> log_;
  std::string id_;  // the text of log_
};

}  // namespace rollcall::agent
