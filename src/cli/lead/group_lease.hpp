// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>

#include "base/lease_keeper.hpp"
#include "cli/client/agent_client.hpp"
#include "rollcall/candidate.hpp"
#include "terminal/failure.hpp"

namespace rollcall::cli {

/// A client's place in a group.
struct GroupPlace {
  /// The command that acts for it, for messages.
  std::string what;
  std::string group;
  std::string id;
  GroupMemberSpec spec;
};

using ChangeAnswer = Outcome<client::Answer<api::GroupChange>>;

/// Puts the client into its group, without heartbeats.
ChangeAnswer take_place(const AgentOptions& agent, const GroupPlace& place);

/// Ends one incarnation; with 0, whoever has the id leaves.
ChangeAnswer give_up_place(const AgentOptions& agent, const GroupPlace& place,
                           std::uint64_t incarnation, ReleaseCause cause);

/// What is agreed of a group at this moment; one that is unknown has no members.
Outcome<api::Group> agreed_group(const AgentOptions& agent, const std::string& what,
                                 const std::string& group);

/// The view that the member of this id joined with, if the answer lists members and has this one.
std::optional<std::uint64_t> joined_with(const api::Group& group, const std::string& id);

/// Drives a LeaseKeeper through an agent's HTTP API: one thread sends the heartbeats, and after
/// claim() another follows the group's views.
///
/// Threads: one calls the functions; `on_change` is called by the other two, and must not call
///          back.
class GroupLease {
 public:
  using Keeper = LeaseKeeper<LeaseClock::time_point>;

  /// `on_change`: keeper() may have changed.
  GroupLease(AgentOptions agent, GroupPlace place, std::function<void()> on_change);
  ~GroupLease();
  GroupLease(const GroupLease&) = delete;
  GroupLease& operator=(const GroupLease&) = delete;

  /// Joins, or joins again, and starts the heartbeats. Returns the agent's answer.
  ChangeAnswer join();
  /// LeaseKeeper::claim() with the answer to join().
  [[nodiscard]] bool claim(const api::GroupChange& joined,
                           std::optional<std::uint64_t> member_since);
  /// Ends the heartbeats, and lets the lease expire.
  void stop();
  /// Ends the heartbeats and leaves.
  ChangeAnswer leave();

  /// A copy of the current state.
  [[nodiscard]] Keeper keeper() const;
  /// The client is no longer in the group.
  [[nodiscard]] bool is_lost() const { return keeper().state() == LeaseState::removed; }

 private:
  /// The state of one join.
  struct Session {
    explicit Session(Duration ttl) : keeper(ttl) {}

    std::mutex mutex;
    Keeper keeper;
    bool is_stopping = false;
    std::condition_variable stopping;
  };

  void follow_views(std::uint64_t since, const std::stop_token& stop) const;
  void send_heartbeats();
  [[nodiscard]] bool await_next_heartbeat() const;
  [[nodiscard]] HeartbeatResult send_heartbeat(std::uint64_t incarnation) const;

  AgentOptions agent_;
  GroupPlace place_;
  std::function<void()> on_change_;
  std::unique_ptr<Session> session_;
  std::thread heartbeats_;
  std::jthread views_;  // last: it uses the others
};

}  // namespace rollcall::cli
