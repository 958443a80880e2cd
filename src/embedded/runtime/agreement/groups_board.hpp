// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <expected>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "embedded/runtime/agreement/change_subscribers.hpp"
#include "embedded/runtime/agreement/position_subscribers.hpp"
#include "protocol/consensus/log.hpp"
#include "protocol/member/log/group_trace.hpp"
#include "protocol/member/log/incident.hpp"
#include "protocol/member/log/lost_leases.hpp"
#include "rollcall/groups.hpp"
#include "system/io/process/callback_slot.hpp"

namespace rollcall::runtime {

/// What users can read without waiting: the leader and the status of the agreement. It also keeps
/// the subscribers.
///
/// Threads: the agreement's thread writes, any thread reads. The lock is held for copying a
///          pointer or two.
class GroupsBoard {
 public:
  [[nodiscard]] std::expected<ClusterLeader, Error> leader() const;
  /// How stale it is counts on from when it was published.
  [[nodiscard]] AgreementStatus status() const;
  /// The same as in status(), but without a copy of the rest.
  [[nodiscard]] consensus::LogId log() const {
    const std::scoped_lock lock(mutex_);
    return status_->status.log;
  }
  [[nodiscard]] member::IncidentTotals incident_totals() const {
    const std::scoped_lock lock(mutex_);
    return incident_totals_;
  }

  void set_leader(std::optional<ClusterLeader> leader);
  void set_status(consensus::LogStatus status, Instant now);
  /// From any thread. Withdraws the leader and the status for good.
  void set_stopped(const std::string& why);
  void add_write(Duration time) {
    const std::scoped_lock lock(mutex_);
    write_times_.add(time);
  }
  void add_loss(const registry::Loss& loss) {
    const std::scoped_lock lock(mutex_);
    lost_leases_.add(loss, std::chrono::system_clock::now());
  }
  [[nodiscard]] member::LostLeases lost_leases() const {
    const std::scoped_lock lock(mutex_);
    return lost_leases_;
  }
  void set_incident_totals(const member::IncidentTotals& totals) {
    const std::scoped_lock lock(mutex_);
    incident_totals_ = totals;
  }

  io::Subscribers<const member::Incident&> incidents;
  ChangeSubscribers changes;
  PositionSubscribers positions;
  io::Subscribers<const std::optional<ClusterLeader>&> leaders;
  io::Subscribers<const member::GroupNote&> notes;

 private:
  struct Published {
    consensus::LogStatus status;
    Instant at{};
  };

  mutable std::mutex mutex_;
  std::shared_ptr<const ClusterLeader> leader_;  // null: there is none
  std::shared_ptr<const Published> status_ = std::make_shared<const Published>(
      Published{.status = {.unready = {consensus::Reason::Kind::just_started}}});
  DurationHistogram write_times_;
  member::LostLeases lost_leases_;
  member::IncidentTotals incident_totals_;
  bool is_stopped_ = false;
};

}  // namespace rollcall::runtime
