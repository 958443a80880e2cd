// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>

#include "consensus/coordinator/alarms.hpp"
#include "member/extension.hpp"
#include "member/services/service_facts.hpp"

namespace rollcall::member {

/// The services that this member offers: their health, their TTLs, and their removal.
///
/// Order: a change is in effect at once, and its command is answered when it is stored.
class LocalServices final : public Extension {
 public:
  /// A note that changes while the health does not is published at most this often.
  static constexpr Duration note_interval = std::chrono::minutes(1);

  /// `configured` go before `stored` ones with the same id, and are not stored.
  LocalServices(Context& context, Services configured, const ServiceRows& stored);

  void start() override;
  bool on_command(CommandId id, const Command& command) override;
  void on_stored(const Persist& value, const WriteResult& result) override;
  void on_deadline() override;
  [[nodiscard]] Instant next_deadline() const override {
    return std::min(ttls_.next(), removals_.next());
  }

  [[nodiscard]] const Services& all() const { return services_; }
  /// Whether all() changed since the last call. The facts do not show how a service is checked.
  [[nodiscard]] bool take_changed() { return std::exchange(has_changed_, false); }

 private:
  [[nodiscard]] std::expected<void, Error> add(Service service);
  [[nodiscard]] std::expected<void, Error> remove(const std::string& id);
  [[nodiscard]] std::expected<void, Error> report(const ReportService& report);
  void on_check_result(const CheckResult& result);
  [[nodiscard]] Error unknown_service(const std::string& id) const;

  void start_check(Service& service);
  void restart_ttl(const Service& service);
  void set_health(Service& service, Health health, const std::string& note);
  void schedule_removal(const Service& service);
  void cancel_removal(const std::string& id);
  void persist(const std::string& id, const std::string& encoded);
  void publish();

  Services services_;
  /// Those that were registered at run time, as they are to be on disk.
  ServiceRows rows_;
  /// Those that are on disk now.
  std::set<std::string, std::less<>> stored_ids_;
  std::map<std::string, Instant, std::less<>> note_published_;
  consensus::Alarms<std::string> ttls_;
  consensus::Alarms<std::string> removals_;
  std::set<std::string, std::less<>> expiring_;  // those in removals_
  bool has_changed_ = false;
};

}  // namespace rollcall::member
