// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "base/time.hpp"
#include "system/http/work.hpp"

namespace rollcall::http {

/// Decides which requests run, which wait, and which are refused. It does no I/O and reads no
/// clock.
///
/// Order:   within a kind, waiting requests share the service by their bytes. A small one thus
/// passes
///          any number of large ones, and equal ones keep their order. The kinds take turns.
/// Limits:  window_of() each kind runs. The caller bounds the number that wait.
/// Source:  Demers, Keshav, Shenker, "Analysis and simulation of a fair queueing algorithm", 1989.
template <class Id>
class Admission {
 public:
  /// A request is refused at once if it would stand behind one that has waited this long.
  static constexpr Duration delay_max = std::chrono::seconds(1);
  static constexpr Duration wait_max = std::chrono::seconds(3);

  struct Waiting {
    Id id{};
    Demand demand;
    Instant since{};
    std::uint64_t rank = 0;
  };

  /// Returns true if the request may run at once. Call finish() when it is answered.
  bool start(const Demand& demand) {
    Queue& queue = queue_of(demand.work);
    if (!queue.by_arrival.empty() || queue.running >= window_of(demand.work)) return false;
    queue.running += weight_of(demand);
    return true;
  }
  void finish(const Demand& demand) { queue_of(demand.work).running -= weight_of(demand); }

  /// Returns false if the request is refused.
  bool enqueue(Id id, const Demand& demand, Instant now) {
    Queue& queue = queue_of(demand.work);
    const std::uint64_t rank = queue.progress + (weight_of(demand) * rank_scale);
    if (!is_urgent(demand.work) && !queue.by_arrival.empty()) {
      const Waiting& oldest = queue.by_arrival.begin()->second;
      if (now - oldest.since >= delay_max && rank >= oldest.rank) return false;
    }
    queue.by_arrival.emplace(++arrivals_, Waiting{std::move(id), demand, now, rank});
    queue.by_rank.emplace(rank, arrivals_);
    return true;
  }

  /// Each starts the next waiting request that has room.
  std::optional<Waiting> next_urgent() { return next(0, urgent_kinds, urgent_turn_); }
  std::optional<Waiting> next_ordinary() {
    return next(urgent_kinds, work_kinds - urgent_kinds, ordinary_turn_);
  }
  /// A request that has waited for too long, and is refused.
  std::optional<Waiting> take_expired(Instant now) {
    for (Queue& queue : queues_) {
      const auto oldest = queue.by_arrival.begin();
      if (oldest == queue.by_arrival.end() || now - oldest->second.since < wait_max) continue;
      return queue.take(oldest->first);
    }
    return std::nullopt;
  }
  [[nodiscard]] bool has_waiting(Work work) const {
    return !queues_.at(std::to_underlying(work)).by_arrival.empty();
  }

 private:
  static constexpr std::size_t urgent_kinds = std::to_underlying(Work::other);
  /// What a request weighs without its body, in bytes.
  static constexpr std::size_t request_weight = 128;
  static constexpr std::uint64_t rank_scale = 4096;

  struct Queue {
    Waiting take(std::uint64_t arrival) {
      Waiting one = std::move(by_arrival.extract(arrival).mapped());
      by_rank.erase({one.rank, arrival});
      if (by_arrival.empty()) progress = 0;
      return one;
    }

    std::size_t running = 0;  // by weight
    std::uint64_t progress =
        0;  // what each waiting request would have had, if all ran side by side
    std::map<std::uint64_t, Waiting> by_arrival;
    std::set<std::pair<std::uint64_t, std::uint64_t>> by_rank;
  };

  static std::size_t weight_of(const Demand& demand) { return request_weight + demand.body_bytes; }
  static std::size_t window_of(Work work) {
    switch (work) {
      case Work::renewal:
      case Work::release:
      case Work::health_report:
      case Work::witness:
      case Work::write:
        return std::size_t{512} << 10U;
      case Work::shard_map:
      case Work::confirmed_shard_map:
        return 32 * request_weight;
      case Work::listing:
      case Work::confirmed_listing:
        return 2 * request_weight;
      case Work::probe:
      case Work::other:
        break;
    }
    return SIZE_MAX;
  }

  Queue& queue_of(Work work) { return queues_.at(std::to_underlying(work)); }

  std::optional<Waiting> next(std::size_t first, std::size_t count, std::size_t& turn) {
    for (std::size_t tried = 0; tried < count; ++tried) {
      const auto work = static_cast<Work>(first + (++turn % count));
      Queue& queue = queue_of(work);
      if (queue.by_rank.empty() || queue.running >= window_of(work)) continue;
      const std::uint64_t arrival = queue.by_rank.begin()->second;
      const std::size_t weight = weight_of(queue.by_arrival.at(arrival).demand);
      queue.running += weight;
      queue.progress += weight * rank_scale / queue.by_rank.size();
      return queue.take(arrival);
    }
    return std::nullopt;
  }

  std::array<Queue, work_kinds> queues_;
  std::uint64_t arrivals_ = 0;
  std::size_t urgent_turn_ = 0;
  std::size_t ordinary_turn_ = 0;
};

}  // namespace rollcall::http
