// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/time.hpp"
#include "system/http/client.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::client {

/// Keeps a client in the cluster that has served it, by the rules in docs/holds.md. To the rest of
/// the client, an agent of another cluster looks like an address at which nobody answers.
///
/// Threads: any. It must outlive the requests that it has prepared.
class OwnCluster {
 public:
  /// How long the client tries to reach its cluster before it takes the id that a restored or
  /// recovered one offers. A longer pause between two requests does not count as trying.
  static constexpr Duration search_time = std::chrono::seconds(3);

  /// One request to one agent.
  struct Attempt {
    std::size_t agent = 0;
    std::string sent;  // its ClientRequest::cluster
    Instant began_at;
  };

  explicit OwnCluster(std::shared_ptr<const io::ServerList> list,
                      std::function<Instant()> clock = io::current_instant)
      : list_(std::move(list)),
        clock_(std::move(clock)) {}

  /// Gives the request its header, and has its answer judged. `server` must be of the list.
  Attempt prepare(http::ClientRequest& request, const http::ServerAddress& server);
  /// For every request that fails.
  void on_failure(const Attempt& attempt);

  /// Empty until an agent with a Raft log has served the client.
  [[nodiscard]] std::string id() const;
  /// Whether this agent has refused the client since that was last served.
  [[nodiscard]] bool is_refused_by(std::size_t agent) const;
  /// Whether all agents have refused the client. It then begins anew, at the first.
  [[nodiscard]] bool is_gone() const;

 private:
  struct Miss {
    Instant began_at;
    bool is_offer = false;
  };
  /// It begins with an offer, and ends when the client's own cluster answers.
  struct Search {
    Instant began_at;  // moved forward by the time for which the client was idle
    Instant missed_at;
    std::map<std::size_t, Miss> misses = {};  // the latest of each agent
  };

  std::optional<http::ClientError> objection(const http::ServerAddress& server,
                                             const Attempt& attempt,
                                             const http::ClientResponse& answer);
  // These need the mutex.
  [[nodiscard]] bool have_all_refused() const;
  void forget_if_gone(const Attempt& attempt);
  void set_id(std::string id);
  void note_miss(std::size_t agent, const Miss& miss);
  /// Whether the client should now take the id that this agent has offered.
  bool weigh_offer(const Attempt& attempt);

  std::shared_ptr<const io::ServerList> list_;
  std::function<Instant()> clock_;
  mutable std::mutex mutex_;
  std::string id_;
  std::set<std::size_t> refusers_;  // since the client was last served
  std::set<std::size_t> reported_;  // since it has had this id
  std::optional<Search> search_;
};

}  // namespace rollcall::client
