// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <deque>
#include <string>

#include "lease_client_test.hpp"

namespace rollcall::sim::agreement {

/// A program that works whenever its client has a token.
struct Contender {
  enum class Phase : std::uint8_t {
    competing,
    stopping,  // it leads only once, has lost its token, and has yet to resign
    resigned,
    killed
  };

  LeaseClient client;
  Phase phase = Phase::competing;
  /// Until then it works on, but hears and sends nothing.
  Instant stalled_until{};
  /// With leads_once: the token that it has worked with.
  std::uint64_t final_token = 0;
  Instant resigns_at = never;
};

/// Judges contenders by the committed state of their group.
///
/// Safety: at most one works, only while its own entry leads, and tokens rise.
///
/// Liveness: the owner of the first entry works, a contender gets an entry and knows it, and the
/// entries of resigned and killed contenders go away. Together these mean that somebody works.
///
/// A contender's time counts from when a write through one of its agents has succeeded. It does not
/// count while the contender is stalled or waits for a request that the network lost or delayed.
/// Each of its other agents that refuses adds one retry, and one that hangs a request timeout too.
class ElectionCheckers {
 public:
  /// For a few round trips and commits.
  static constexpr Duration slack = 100ms;
  /// For one step: a release, a join, or the start of work. Two steps after an outage fit into 1 s.
  static constexpr Duration settling_time = LeaseTerms::claim_pause + slack;

  ElectionCheckers(const LogScript& script, Duration ttl) : script_(script), terms_{ttl} {}

  /// `writable`: the agents through which a write has succeeded since the cluster last changed.
  void check(const std::deque<Contender>& all, const Members& writable) {
    if (writable.empty()) outage_at_ = now();
    records_.resize(all.size());
    const registry::Group* const group = script_.checkers.reference().find(leased_group);
    int working = 0;
    for (std::size_t number = 0; number < all.size(); ++number) {
      const Contender& one = all[number];
      Record& record = records_[number];
      note_entry(one.client, group, record);
      const bool is_alive = one.phase != Contender::Phase::killed;
      if (is_alive && one.client.token() != 0) {
        expect(++working == 1, "two candidates work", one);
        check_token(one, record);
      }
      if (std::exchange(record.phase, one.phase) != one.phase) record.phase_at = now();
      if (!is_alive || one.client.election().has_ended()) {
        check_orphan(one, record);
      } else {
        note_reach(one, writable, record);
        check_progress(one, record);
      }
    }
  }

  /// The first objection of each kind, a line each.
  [[nodiscard]] const std::string& objections() const { return objections_; }

 private:
  /// Each instant says when the field before it last changed.
  struct Record {
    Contender::Phase phase{};
    Instant phase_at{};
    std::uint64_t incarnation = 0;  // of the entry with its id
    Instant entry_at{};
    std::uint64_t granted = 0;
    Instant granted_at{};
    bool leads = false;
    Instant leads_at{};
    bool owns_entry = false;
    std::size_t usable_agents = 0;  // a bit each
    Instant usable_at{};

    /// The latest moments at which its time did not count, and at which it had no sound stream.
    Instant hindered_at{};
    Instant without_stream_at{};
    Duration failover_time{};
  };

  [[nodiscard]] Instant now() const { return script_.world.now(); }

  void note_entry(const LeaseClient& client, const registry::Group* group, Record& record) const {
    const registry::Member* const entry = group == nullptr ? nullptr : group->find(client.id());
    const std::uint64_t incarnation = entry == nullptr ? 0 : entry->since;
    if (std::exchange(record.incarnation, incarnation) != incarnation) {
      record.entry_at = now();
      record.leads = false;
      record.owns_entry = entry != nullptr && creator_address(incarnation) == client.address();
    }
    if (!record.owns_entry) return;
    if (std::exchange(record.granted, entry->granted) != entry->granted) record.granted_at = now();
    if (!std::exchange(record.leads, group->leader() == entry)) record.leads_at = now();
  }

  [[nodiscard]] std::string creator_address(std::uint64_t incarnation) const {
    return std::string(
        script_.checkers.view(std::string(leased_group), incarnation)->joined.at(0).spec.address());
  }

  void note_reach(const Contender& one, const Members& writable, Record& record) const {
    const ClientFaults& faults = one.client.faults();
    std::size_t usable = 0;
    record.failover_time = {};
    for (const std::size_t agent : one.client.agents()) {
      if (writable.contains(agent) && !faults.refusals.contains(agent)) {
        usable |= std::size_t{1} << agent;
        continue;
      }
      if (agent == one.client.agent()) record.without_stream_at = now();
      if (!script_.world.is_running(agent)) continue;
      record.failover_time += terms_.retry_interval();
      if (!writable.contains(agent)) {
        record.failover_time +=
            election::answer_timeout(terms_.request_timeout(), one.client.agents().size());
      }
    }
    const bool has_changed = std::exchange(record.usable_agents, usable) != usable;
    if (has_changed) record.usable_at = now();
    if (has_changed || usable == 0 || now() < one.stalled_until || one.client.has_mishap()) {
      record.hindered_at = now();
    }
    if (faults.stream != ClientFaults::Stream::sound) record.without_stream_at = now();
  }

  void check_token(const Contender& one, const Record& record) {
    const std::uint64_t token = one.client.token();
    expect(record.leads, "a candidate works although its entry does not lead", one);
    expect(token > token_ || (token == token_ && worker_ == &one), "a token did not rise", one);
    expect(one.phase == Contender::Phase::competing, "a candidate works after its turn", one);
    token_ = token;
    worker_ = &one;
  }

  void check_progress(const Contender& one, const Record& record) {
    const auto is_over = [&](Instant from, Duration time) {
      return now() > from + time + record.failover_time;
    };
    const bool is_settled =
        is_over(std::max({record.hindered_at, record.entry_at, record.phase_at}), settling_time);
    if (one.phase == Contender::Phase::resigned && is_settled) {
      expect(!record.owns_entry, "a release is not settled", one);
    }
    if (one.phase != Contender::Phase::competing) return;
    if (is_settled) {
      expect(record.incarnation != 0, "a candidate does not join", one);
      expect(!record.owns_entry || one.client.name().incarnation == record.incarnation,
             "a join is not settled", one);
    }
    if (!record.leads || one.client.token() != 0 || !is_over(record.hindered_at, settling_time)) {
      return;
    }
    if (record.leads_at + terms_.heartbeat_interval() < outage_at_ && !is_over(outage_at_, 1s)) {
      expect(false, "nobody works after an outage", one);
    } else if (record.without_stream_at < record.leads_at) {
      expect(!is_over(record.leads_at, settling_time), "nobody works despite a stream", one);
    } else {
      // An agent that is catching up answers a renewal with an old view.
      const Instant from = std::max(record.leads_at, record.usable_at);
      expect(!is_over(from, terms_.heartbeat_interval() + slack), "nobody works after a heartbeat",
             one);
    }
  }

  /// Nobody cares for the contender's entry any more.
  void check_orphan(const Contender& one, const Record& record) {
    if (!record.owns_entry) return;
    // A request can be delayed without limit, so a candidate cannot wait for every join.
    const Instant awaited_until = one.client.join_timed_out_at() + terms_.request_timeout();
    const bool is_stray = one.client.join_timed_out_at() != Instant() &&
                          record.entry_at > std::max(awaited_until, record.phase_at);
    expect(one.phase == Contender::Phase::killed || is_stray, "a release is not settled", one);
    // The last renewal may be late, and a new leader of the log starts every lease again.
    const Instant renewed_at =
        std::max({record.phase_at + 3 * terms_.request_timeout(), record.granted_at, outage_at_});
    expect(now() < renewed_at + terms_.ttl + terms_.margin() + slack, "a lease does not expire",
           one);
  }

  void expect(bool holds, std::string_view otherwise, const Contender& one) {
    if (holds || objections_.contains(otherwise)) return;
    objections_ += std::string(otherwise) + ": " + one.client.address() + " at " +
                   std::to_string(to_seconds(now().time_since_epoch())) + " s\n";
  }

  const LogScript& script_;
  LeaseTerms terms_;
  std::deque<Record> records_;  // one for each contender
  Instant outage_at_{};         // the latest moment without a writable agent
  std::uint64_t token_ = 0;
  const Contender* worker_ = nullptr;
  std::string objections_;
};

}  // namespace rollcall::sim::agreement
