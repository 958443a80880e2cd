// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "client/agents.hpp"
#include "client/api/types/leases.hpp"

namespace rollcall::client {

/// Has one agent watch this process: sends it the tether and the pidfds over a Unix socket.
///
/// Threads: the event loop's.
class WitnessLink {
 public:
  WitnessLink(Agents& agents, std::size_t agent)
      : agents_(agents),
        agent_(agent),
        connection_(agents.loop().io(), http::ClientConnection::Use::once) {}

  /// By which the agent knows this process; empty if it never did.
  [[nodiscard]] const std::string& id() const { return id_; }
  /// Half a sentence about the latest attempt; empty if it succeeded.
  [[nodiscard]] const std::string& failure() const { return failure_; }

  /// Takes the agent's offer, and then calls `done`, perhaps at once. id() changes if it succeeds.
  /// `is_local`: the offer came from this network namespace.
  void accept(const api::WitnessOffer& offer, bool is_local, Duration timeout,
              std::function<void()> done);

 private:
  /// Returns why nothing was sent, or "".
  std::string send(const api::WitnessOffer& offer, bool is_local, Duration timeout);
  void finish(std::string failure);

  Agents& agents_;
  std::size_t agent_;
  http::ClientConnection connection_;
  std::vector<io::UniqueFd> pidfds_;  // until they are sent
  std::vector<std::function<void()>> waiting_;
  std::string id_;
  std::string failure_;
  std::string tried_socket_;
  Instant retry_at_{};
};

}  // namespace rollcall::client
