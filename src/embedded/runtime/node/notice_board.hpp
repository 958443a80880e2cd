// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <utility>

#include "embedded/runtime/network/fault_layer.hpp"
#include "embedded/runtime/network/health_checks.hpp"
#include "embedded/runtime/node/event_log.hpp"
#include "embedded/runtime/node/message_tally.hpp"
#include "protocol/gossip/membership/lineage.hpp"
#include "protocol/gossip/node.hpp"
#include "protocol/member/log/incident.hpp"
#include "protocol/member/services/service_usage.hpp"
#include "rollcall/member.hpp"
#include "rollcall/settings.hpp"
#include "system/io/process/callback_slot.hpp"
#include "system/io/process/clock.hpp"

namespace rollcall::runtime {

/// The numbers that status() is made of, as the loop last published them.
struct StatusNumbers {
  gossip::Phase phase = gossip::Phase::starting;
  gossip::JoinStage join_stage = gossip::JoinStage::none;
  bool is_shut_out = false;
  unsigned health = 0;
  Duration lag{};
  gossip::Counters counters;  // with what the sockets have counted
  gossip::QueueSizes queues;
  /// Faults on purpose that are in force, and what they did.
  std::size_t faults = 0;
  FaultCounts fault_counts;
  MessageTally::Traffic messages;
  HealthChecks::Counts checks{};
  std::string address_trouble = {};
  Duration probe_interval{};
  bool has_checked_services = false;
  Duration paused_time{};
  member::ServiceUsage services = {};
  LifeId cluster = {};
  std::vector<gossip::OtherCluster> other_clusters = {};
  bool do_seeds_disagree = false;
};

/// Everything that readers see of a running member: who is there, how it goes, what it is tuned
/// by, what happened.
///
/// Threads: the loop's thread writes, any thread reads. The lock is held for copying a pointer or
///          some numbers, so a reader never holds up the protocol.
class NoticeBoard {
 public:
  NoticeBoard(std::size_t events_kept, bool events_list_services)
      : events_list_services_(events_list_services),
        events_(std::make_shared<EventLog>(events_kept, std::chrono::system_clock::now())),
        started_(io::SteadyClock::now()) {}

  void set_members(MemberList members) {
    cluster_protocol_ = protocol_of(members);
    {
      const std::scoped_lock lock(mutex_);
      std::swap(members_, members);
    }
    // The list before is freed here, after the lock, if nobody else holds it.
  }
  void set_numbers(const StatusNumbers& numbers) {
    const std::scoped_lock lock(mutex_);
    numbers_ = numbers;
  }
  void set_settings(std::shared_ptr<const SettingsInForce> settings) {
    const std::scoped_lock lock(mutex_);
    std::swap(settings_, settings);
  }

  /// True only once the members have them.
  void set_knows_services(bool knows) { knows_services_ = knows; }
  [[nodiscard]] bool knows_services() const { return knows_services_; }

  [[nodiscard]] MemberList members() const {
    const std::scoped_lock lock(mutex_);
    return members_;
  }
  [[nodiscard]] std::uint8_t cluster_protocol() const { return cluster_protocol_; }
  [[nodiscard]] StatusNumbers numbers() const {
    const std::scoped_lock lock(mutex_);
    return numbers_;
  }
  [[nodiscard]] std::shared_ptr<const SettingsInForce> settings() const {
    const std::scoped_lock lock(mutex_);
    return settings_;
  }
  void set_faults(FaultReport faults) {
    const std::scoped_lock lock(mutex_);
    std::swap(faults_, faults);
  }
  [[nodiscard]] FaultReport faults() const {
    const std::scoped_lock lock(mutex_);
    return faults_;
  }
  [[nodiscard]] bool events_list_services() const { return events_list_services_; }
  [[nodiscard]] EventLog& events() const { return *events_; }
  [[nodiscard]] std::shared_ptr<EventLog> shared_events() const { return events_; }
  [[nodiscard]] Duration uptime() const { return io::SteadyClock::now() - started_; }

  /// Called on the loop's thread.
  io::Subscribers<const member::Incident&> pauses;

 private:
  /// What all who live speak.
  static std::uint8_t protocol_of(const MemberList& members) {
    std::uint8_t protocol = wire::protocol_latest;
    for (const Member& member : members) {
      const bool is_live =
          member.state == MemberState::alive || member.state == MemberState::suspect;
      if (is_live) protocol = std::min(protocol, member.protocol);
    }
    return protocol;
  }

  bool events_list_services_;
  std::atomic<std::uint8_t> cluster_protocol_ = wire::protocol_latest;
  mutable std::mutex mutex_;
  MemberList members_;
  std::atomic<bool> knows_services_ = false;
  StatusNumbers numbers_;
  FaultReport faults_;
  std::shared_ptr<const SettingsInForce> settings_ = std::make_shared<const SettingsInForce>();
  std::shared_ptr<EventLog> events_;
  io::SteadyClock::time_point started_;
};

}  // namespace rollcall::runtime
