// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/consensus/replica/leader_tracker.hpp"
#include "protocol/consensus/replica/local_log.hpp"
#include "protocol/consensus/replica/replica_context.hpp"

namespace rollcall::consensus {

/// Serves what is applied here to followers without a vote, and holds a fetch until there is
/// something new (a long poll). A paced fetch waits for a full batch, a write to one of its
/// topics, or an entry that concerns all members.
class FetchServer {
 public:
  FetchServer(ReplicaContext& context, LocalLog& log, const LeaderTracker& leader)
      : context_(context),
        log_(log),
        leader_(leader) {}

  void on_fetch(const std::string& from, const Fetch& fetch);
  /// Forgets the follower's fetch, if one is held.
  void drop(const std::string& follower);
  void on_leadership_changed() { has_leader_changed_ = true; }
  void tick();
  void check_invariants() const;
  [[nodiscard]] Instant next_deadline() const { return due_.empty() ? never : due_.begin()->first; }

 private:
  struct Held {
    Fetch fetch;
    Instant due{};
    Instant stands_until{};
  };

  void answer(const std::string& to, FetchReply reply);
  void pass_on_all_clear();
  void look_at_new_entries();
  [[nodiscard]] bool has_news_for(const Fetch& fetch) const;
  [[nodiscard]] std::vector<std::string> interested_after(raft::Index index) const;
  void release_served(bool all);
  void hold(const std::string& follower, const Held& held);
  void release(const std::string& follower);
  [[nodiscard]] FetchReply reply_to(const Fetch& fetch) const;
  [[nodiscard]] FetchedEntries entries_after(raft::Index after) const;

  ReplicaContext& context_;
  LocalLog& log_;
  const LeaderTracker& leader_;
  std::map<std::string, Held> held_;               // by follower; at most fetches_held_max
  std::set<std::pair<Instant, std::string>> due_;  // one for each of held_
  /// Who waits for which topic; an unpaced fetch waits for all. The names point into held_.
  std::set<std::pair<Topic, std::string_view>> interested_;
  std::vector<std::pair<raft::Index, Topic>> written_;  // by the entries after urgent_
  raft::Index served_{};         // the held fetches have been compared with the entries up to here
  raft::Index seen_{};           // by look_at_new_entries()
  raft::Index urgent_{};         // the latest entry that ends paced fetches too
  std::size_t batch_bytes_ = 0;  // of the entries after it
  bool has_leader_changed_ = false;  // since the last tick
  bool had_doubts_ = false;          // at the last tick
  bool was_all_clear_ = false;       // at the last tick
  Instant stragglers_due_{};         // fetches that come before then may have missed its change
};

}  // namespace rollcall::consensus
