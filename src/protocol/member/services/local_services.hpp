// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <expected>
#include <set>
#include <string>
#include <vector>

#include "protocol/consensus/coordinator/alarms.hpp"
#include "protocol/member/extension.hpp"
#include "protocol/member/services/lapsed_holds.hpp"
#include "protocol/member/services/removal_timers.hpp"
#include "protocol/member/services/service_announcer.hpp"
#include "protocol/member/services/service_holds.hpp"
#include "protocol/member/services/service_store.hpp"
#include "protocol/member/services/service_usage.hpp"
#include "protocol/member/services/waiting_drains.hpp"

namespace rollcall::member {

/// The services that this member offers: their checks, health, drains and removal.
///
/// Order:  a change is in effect at once, and its command is answered when it is stored.
///         Holds do not wait for that: their holders repeat them after a restart.
/// Limits: a change of one service touches no other.
class LocalServices final : public Extension {
 public:
  /// A note that changes while the health does not is published at most this often.
  static constexpr Duration note_interval = std::chrono::minutes(1);
  /// A deadline as late as this means that the process was stopped, and perhaps the service with
  /// it.
  static constexpr Duration ttl_lateness_max = std::chrono::milliseconds(500);

  /// `configured` go before `stored` ones with the same id.
  LocalServices(Context& context, Services configured, ServiceRows stored)
      : Extension(context),
        configured_(std::move(configured)),
        store_(context, std::move(stored)),
        announcer_(context) {}

  void start() override;
  /// Stores the notes and deadlines that were not worth a write of their own.
  void stop();
  bool on_command(CommandId id, const Command& command) override;
  void on_stored(const Persist& value, const WriteResult& result) override;
  void on_deadline() override;
  void after_input(std::span<const gossip::Slot>) override;
  [[nodiscard]] Instant next_deadline() const override {
    return std::min({ttls_.next(), removals_.next_deadline(), holds_.next_deadline(),
                     waiting_drains_.next_deadline()});
  }

  /// As readers see them; may include whole_member_id.
  [[nodiscard]] const Services& all() const { return announcer_.all(); }
  [[nodiscard]] std::vector<DrainInForce> drains() const;
  [[nodiscard]] ServiceUsage usage() const { return {holds_.size(), essential_bytes_}; }
  /// Whether every check that it was started with has a result.
  [[nodiscard]] bool has_checked() const { return unchecked_.empty(); }

 private:
  using Result = std::expected<void, Error>;
  /// What a new definition of a service says about the health that the service reports itself.
  enum class Says : std::uint8_t { nothing, alive, health };

  Result apply(const RegisterService& change);
  Result apply(const ConfigureServices& change);
  Result apply(const RegisterCheck& change);
  Result apply(const DeregisterCheck& change);
  Result apply(const ReportCheck& change);
  Result apply(const Drain& change);
  Result apply(const Resume& change);
  Result apply(const HoldService& change);
  Result apply(const ReleaseService& change);
  Result apply(const DeregisterService& change);
  Result apply(const ReportService& change);
  Result set_drain(const std::string& id, std::optional<std::string> reason);
  Result set_waiting_drain(const std::string& id, std::optional<std::string> reason);
  void on_check_result(const CheckResult& result);
  [[nodiscard]] OwnService* find(const std::string& id);
  [[nodiscard]] std::unexpected<Error> unknown_service(const std::string& id) const;

  [[nodiscard]] Result refuse_if_held(const std::string& id) const;
  [[nodiscard]] Result may_hold(const Service& service) const;
  Result begin_hold(const HoldService& change);
  bool end_hold(const ServiceHolds::Key& key);
  void end_lapsed_holds();

  void resume_checks(OwnService& own, bool was_planned);
  std::optional<OwnService> member_with(const std::vector<NamedCheck>& configured);
  void plan_restart();
  void cancel_restart();
  [[nodiscard]] bool has_room_for(std::size_t total_bytes) const;
  Result enrol(OwnService next, Says says);
  Result replace(OwnService next, Says says);
  void take_checks(const std::string& id, std::span<const NamedCheck> checks,
                   const std::vector<std::string>& owners);
  void inherit(OwnService& next, const OwnService* before, Says says);
  void switch_checks(OwnService& next, const OwnService* before);
  void install(OwnService next, Says says);
  void remove(const std::string& id);
  [[nodiscard]] StartCheck check_start(const OwnService& own, const OwnCheck& one) const;
  void stop_check(const CheckKey& key);
  bool renew_ttl(OwnCheck& one) const;
  void report(OwnService& own, OwnCheck& one, Health health, const std::string& note);
  void restore_report(OwnService& own, const OwnCheck& old);
  bool set_health(OwnService& own, OwnCheck& one, Health health, const std::string& note);
  void publish(const OwnService& own);
  void flush();

  /// Only until start().
  Services configured_;
  /// Always has whole_member_id.
  OwnServices services_;
  std::size_t essential_bytes_ = 0;
  ServiceStore store_;
  WaitingDrains waiting_drains_{context_, store_};
  /// Whether the change of some command is not stored yet.
  bool owes_write_ = false;
  ServiceAnnouncer announcer_;
  Address checked_at_;
  std::set<CheckKey> unchecked_;
  consensus::Alarms<CheckKey> ttls_;
  RemovalTimers removals_;
  ServiceHolds holds_;
  LapsedHolds lapsed_holds_;
};

}  // namespace rollcall::member
