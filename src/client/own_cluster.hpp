// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "system/http/client.hpp"

namespace rollcall::client {

/// Keeps a client in the cluster that has served it, by the rules in docs/holds.md. To the rest of
/// the client, an agent of another cluster looks like an address at which nobody answers.
///
/// Threads: any. It must outlive the requests that it has prepared.
class OwnCluster {
 public:
  explicit OwnCluster(std::shared_ptr<const io::ServerList> list) : list_(std::move(list)) {}

  /// Gives the request its header, and has its answer judged. `server` must be of the list.
  void prepare(http::ClientRequest& request, const http::ServerAddress& server);
  /// For every request that fails. `sent` is its ClientRequest::cluster.
  void on_failure(std::size_t agent, const std::string& sent);

  /// Empty until an agent with a Raft log has served the client.
  [[nodiscard]] std::string id() const;
  /// Whether this agent has refused the client since that was last served.
  [[nodiscard]] bool is_refused_by(std::size_t agent) const;
  /// Whether all agents have refused the client. It then begins anew, at the first.
  [[nodiscard]] bool is_gone() const;

 private:
  std::optional<http::ClientError> objection(const http::ServerAddress& server,
                                             const std::string& sent,
                                             const http::ClientResponse& answer);
  // These need the mutex.
  [[nodiscard]] bool have_all_refused() const;
  void forget_if_gone(std::size_t agent, const std::string& sent);

  std::shared_ptr<const io::ServerList> list_;
  mutable std::mutex mutex_;
  std::string id_;
  std::set<std::size_t> refusers_;  // since the client was last served
  std::set<std::size_t> reported_;  // since it has had this id
};

}  // namespace rollcall::client
