// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/time.hpp"
#include "client/api/types/serving.hpp"

namespace rollcall::client {

/// A served service with what its program has last reported, so that it returns with that health
/// when the agent has forgotten it. It has no I/O and no clock.
///
/// Limits: one report for each check.
class ServedHealth {
 public:
  struct Report {
    /// As for report_service(): the service's id, or SERVICE:CHECK.
    std::string id;
    api::Report body;
    Instant at;
    bool is_delivered = false;
    std::uint64_t serial = 0;  // set by record()
  };

  explicit ServedHealth(api::ServedService wanted);

  /// Whether the agent would apply a report with this id to this service.
  [[nodiscard]] bool takes(const std::string& id) const { return checks_.contains(id); }
  /// The service must take its id.
  void record(Report report);
  /// Changes nothing if that report was replaced meanwhile.
  void on_delivered(std::uint64_t serial);

  /// A report that is older than its check's TTL no longer counts.
  [[nodiscard]] std::optional<Report> next_undelivered(Instant now) const;
  /// What to send to the agent. A check whose TTL has run out is critical.
  [[nodiscard]] api::ServedService definition(Instant now) const;

 private:
  /// Stands for the service itself. Other checks have their index in Service::checks.
  static constexpr std::size_t unnamed = SIZE_MAX;

  [[nodiscard]] bool has_expired(std::size_t check, Instant now) const;

  api::ServedService wanted_;
  std::map<std::string, std::size_t> checks_;  // by the ids of reports
  std::map<std::size_t, Report> reports_;      // by check
  std::uint64_t last_serial_ = 0;
};

}  // namespace rollcall::client
