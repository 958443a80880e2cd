// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "embedded/runtime/embedding/member_groups.hpp"
#include "embedded/runtime/embedding/shard_service.hpp"
#include "protocol/member/log/incident.hpp"
#include "rollcall/agent.hpp"
#include "rollcall/duration_histogram.hpp"
#include "rollcall/event_type.hpp"
#include "system/http/server.hpp"

namespace rollcall::agent {

/// What only the daemon counts: events, how long suspicions last, and what its API answers.
///
/// Threads: any.
class Metrics {
 public:
  static constexpr std::size_t event_types = 13;
  struct Numbers {
    std::array<std::uint64_t, event_types> events = {};  // by type
    DurationHistogram refuted;                           // from the suspicion to its end
    DurationHistogram failed;
    std::array<std::uint64_t, 6> answers = {};  // by the first digit of their status
    DurationHistogram answer_times;
    std::uint64_t streams = 0;
  };

  void on_event(const Event& event);
  /// The same responder, but that its answer is counted.
  http::Responder counted(const http::Responder& responder);

  [[nodiscard]] Numbers numbers() const {
    const std::lock_guard lock(mutex_);
    return numbers_;
  }

 private:
  class Ticket;

  void on_answer(unsigned status, std::chrono::nanoseconds time);
  void on_stream();

  mutable std::mutex mutex_;
  Numbers numbers_;
  std::map<std::string, std::chrono::system_clock::time_point> suspected_;  // by member
};

/// What a page of metrics is made of.
struct MetricsSample {
  Status status;
  MemberList members;
  std::optional<AgreementStatus> agreement;
  std::optional<runtime::GroupTotals> groups;
  std::vector<runtime::ShardSummary> shards = {};
  Metrics::Numbers numbers;
  bool is_ready = false;
  bool is_serving = false;
  bool may_restart = false;
  member::LostLeases lost_leases = {};
  std::string by_token = {};  // from TokenTraffic::scrape()
  std::vector<LimitUsage> agent_limits = {};
  member::IncidentTotals incidents = {};
  Duration paused_time = {};
};
std::string metrics_page(const MetricsSample& sample);

}  // namespace rollcall::agent
