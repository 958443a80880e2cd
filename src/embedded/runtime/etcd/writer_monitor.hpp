// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "protocol/consensus/log.hpp"

namespace rollcall::runtime::etcd {

/// Decides whether the member that writes the log serves the others. Its lease shows only that it
/// reaches etcd.
///
/// The first members by name are monitors, and ping the writer. One that gets no answer deposes it,
/// but only if it reaches a majority of the monitors. So only one side of a partition does.
///
/// Units:   time is counted in ticks, so that a pause of this member is not blamed on the writer.
/// Threads: none; the caller serialises calls.
/// Source:  PROTOCOL.md, "Monitoring the writer with etcd".
class WriterMonitor {
 public:
  static constexpr std::size_t monitors_max = 7;
  static constexpr Duration tick = std::chrono::milliseconds(500);
  /// After more silent ticks than this, the other monitors are pinged too.
  static constexpr std::uint64_t doubt_ticks = 2;
  static constexpr std::uint64_t silent_ticks_max = 6;
  /// Each change of the writer extends all leases, so a member is deposed at most this often.
  static constexpr std::uint64_t depose_interval_ticks = 120;
  static constexpr Duration short_handicap = std::chrono::milliseconds(250);
  static constexpr Duration long_handicap = std::chrono::seconds(1);

  struct Step {
    std::vector<std::string> pings = {};
    bool deposes = false;
  };

  explicit WriterMonitor(std::string self) : self_(std::move(self)) {}

  void on_peers(const consensus::Peers& peers);
  /// Empty: nobody writes.
  void on_writer(const std::string& name);
  void on_answer(const std::string& from);
  [[nodiscard]] Step on_tick();

  /// Whether there has been no writer that answers for more than silent_ticks_max.
  [[nodiscard]] bool is_overdue() const { return silent_ticks_ > silent_ticks_max; }
  /// How long this member should leave the free key to members that are better connected.
  [[nodiscard]] Duration handicap() const;

 private:
  [[nodiscard]] bool reaches_majority() const;

  std::string self_;
  consensus::Peers peers_;
  std::set<std::string> monitors_;
  std::string writer_;
  bool was_last_writer_ = false;
  std::uint64_t ticks_ = 0;
  std::uint64_t silent_ticks_ = 0;
  std::uint64_t majority_ticks_ = 0;                  // in a row, with a silent writer
  std::map<std::string, std::uint64_t> answered_at_;  // only the recent ones
  std::map<std::string, std::uint64_t> deposed_at_;   // likewise
};

}  // namespace rollcall::runtime::etcd
