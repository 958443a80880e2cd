// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "client/election/hold_messages.hpp"

namespace rollcall::sim::agreement {

/// One hold of a thin client: the five rules of docs/http.md, and nothing else.
class ThinHold {
 public:
  /// Ways to break a rule, which the checkers must notice.
  enum class Breach : std::uint8_t {
    none,
    counts_from_answer,
    works_on_after_end,
    restarts_released,
    releases_before_return,
    ends_before_return
  };
  /// Each has its own requests.
  enum class Lane : std::uint8_t { renewals, releases, joins };
  struct Job {
    std::uint64_t token = 0;
    bool must_stop = false;
  };

  static constexpr Duration retry_interval = std::chrono::milliseconds(250);

  ThinHold(std::string group, GroupMemberSpec member, Breach breach)
      : request_{.group = std::move(group), .member = std::move(member)},
        breach_(breach) {}

  // For the program.
  [[nodiscard]] const std::map<std::uint32_t, Job>& jobs() const { return jobs_; }
  /// Rule 2: the clock decides, at each check.
  [[nodiscard]] bool is_valid(Instant now) const {
    return now < deadline_ || (has_ended_ && breach_ == Breach::works_on_after_end);
  }
  /// Rule 5.
  void on_returned(std::uint32_t shard) {
    const auto job = jobs_.extract(shard);
    release({shard, job.mapped().token});
    follow_grants();
  }
  /// The lease is renewed until all jobs have returned.
  void leave() {
    const bool must_drain = request_.member.shards > 0 && !request_.ticket.empty();
    if (!std::exchange(is_leaving_, true) && must_drain) {
      request_.wants_drain = true;
      due_at_ = {};
    }
    for (auto& [shard, job] : jobs_) job.must_stop = true;
    if (jobs_.empty() || breach_ == Breach::ends_before_return) end();
  }
  /// Its program may begin the next hold.
  [[nodiscard]] bool is_finished() const { return request_.is_end && jobs_.empty(); }
  [[nodiscard]] bool is_confirmed_ended() const { return is_confirmed_ended_; }
  /// It has expired, or an agent has ended it, while it had work.
  [[nodiscard]] bool is_lost() const { return is_lost_; }
  /// An answer has lacked a grant whose work was running.
  [[nodiscard]] bool has_missed_grant() const { return has_missed_grant_; }
  [[nodiscard]] const election::HoldRequest& request() const { return request_; }

  // For the client.
  /// Rule 3.
  void on_time(Instant now) {
    if (has_ended_ || jobs_.empty() || now < deadline_) return;
    has_expired_ = true;
    lose();
  }
  void ring() { due_at_ = {}; }
  [[nodiscard]] Lane lane() const {
    if (request_.is_end || request_.wants_drain || !request_.released.empty())
      return Lane::releases;
    return request_.ticket.empty() ? Lane::joins : Lane::renewals;
  }
  /// Rule 1: one call at a time.
  [[nodiscard]] Instant due_at() const {
    const bool is_silent = is_confirmed_ended_ || (has_ended_ && !request_.is_end);
    return sent_at_ != never || is_silent ? never : due_at_;
  }
  election::HoldRequest send(Instant now) {
    sent_at_ = now;
    due_at_ = never;
    has_sent_end_ = request_.is_end;
    return request_;
  }
  void on_answer(const election::HoldAnswer& answer, Instant now) {
    const Instant sent_at = std::exchange(sent_at_, never);
    on_time(now);
    if (!answer) {
      due_at_ = std::min(due_at_, sent_at + retry_interval);
    } else if (const auto* const holding = std::get_if<election::Holding>(&*answer)) {
      take(*holding, breach_ == Breach::counts_from_answer ? now : sent_at);
      on_time(now);
    } else if (has_sent_end_) {
      is_confirmed_ended_ = true;
    } else {
      lose();
    }
  }

 private:
  void take(const election::Holding& holding, Instant sent_at) {
    request_.ticket = holding.ticket;
    if (has_ended_) return;
    deadline_ = sent_at + holding.valid_for;
    due_at_ = std::min(due_at_, sent_at + holding.again_after);
    grants_ = holding.grants;
    std::erase_if(request_.released, [this](const HeldShard& one) {
      return grant_like(one) == nullptr || breach_ == Breach::restarts_released;
    });
    follow_grants();
  }

  /// Rule 4.
  void follow_grants() {
    if (is_leaving_ && jobs_.empty()) end();
    if (has_ended_) return;
    for (auto& [shard, job] : jobs_) {
      const HeldShard* const grant = grant_like({shard, job.token});
      if (grant == nullptr && !job.must_stop) has_missed_grant_ = true;
      if (grant == nullptr || grant->is_asked) job.must_stop = true;
      if (job.must_stop && breach_ == Breach::releases_before_return) release({shard, job.token});
    }
    for (const HeldShard& grant : grants_) {
      if (jobs_.contains(grant.shard) || is_released(grant)) continue;
      if (grant.is_asked) {
        release(grant);
      } else if (!is_leaving_) {
        jobs_[grant.shard] = {grant.token};
      }
    }
  }

  void release(const HeldShard& grant) {
    if (has_ended_ || is_released(grant)) return;
    request_.released.push_back({grant.shard, grant.token});
    due_at_ = {};
  }
  void lose() {
    is_lost_ = is_lost_ || !jobs_.empty();
    has_ended_ = true;
    leave();
  }
  void end() {
    has_ended_ = true;
    request_.has_lapsed = has_expired_;
    if (!std::exchange(request_.is_end, true)) due_at_ = {};
  }

  static bool is_same(const HeldShard& a, const HeldShard& b) {
    return a.shard == b.shard && a.token == b.token;
  }
  [[nodiscard]] const HeldShard* grant_like(const HeldShard& one) const {
    const auto found = std::ranges::find_if(grants_, std::bind_front(is_same, one));
    return found == grants_.end() ? nullptr : &*found;
  }
  [[nodiscard]] bool is_released(const HeldShard& grant) const {
    return std::ranges::any_of(request_.released, std::bind_front(is_same, grant));
  }

  election::HoldRequest request_;
  Breach breach_;
  std::vector<HeldShard> grants_;
  std::map<std::uint32_t, Job> jobs_;
  Instant deadline_{};
  Instant due_at_{};
  Instant sent_at_ = never;
  bool has_sent_end_ = false;
  bool is_leaving_ = false;
  bool has_expired_ = false;
  bool has_ended_ = false;
  bool is_confirmed_ended_ = false;
  bool is_lost_ = false;
  bool has_missed_grant_ = false;
};

}  // namespace rollcall::sim::agreement
