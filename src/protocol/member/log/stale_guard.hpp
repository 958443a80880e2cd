// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <optional>
#include <string>

#include "protocol/consensus/coordinator/agreement.hpp"
#include "rollcall/error.hpp"

namespace rollcall::member {

/// Keeps a stale member from starting or renewing leases. The Raft leader might still confirm them,
/// but their holders would never hear of their turn, and would block everybody behind them.
///
/// A member is stale when its copy has been out of date for Timing::stale_max. It then makes a
/// linearizable read before each such request, and the request fails if that does. The same goes
/// for a write for which Agreement::must_read_before() asks.
///
/// Limits:  one entry for each open read of the agreement.
/// Threads: none; the caller serialises calls.
class StaleGuard {
 public:
  /// One input of the agreement.
  struct Step {
    consensus::Agreement& agreement;
    Instant now{};
    consensus::AgreementEffects& effects;
  };

  /// `stale_for` is stale_forever until the member has caught up. Its age then counts from the
  /// first status, so that a restart costs no renewal.
  void on_status(Duration stale_for, Instant now);
  [[nodiscard]] bool is_stale(Instant now) const;
  /// Lowers the log's own estimate to what the reads here have proved.
  [[nodiscard]] Duration corrected(Duration stale_for, Instant now) const;

  void read(consensus::RequestToken token, Instant until, const Step& step);
  void renew(consensus::RequestToken token, registry::MemberName holder, Instant until,
             const Step& step);
  void submit(consensus::RequestToken token, registry::Action action, Instant until,
              const Step& step);
  /// Returns true if the answer was only for this class.
  bool consume(const consensus::ReadAnswered& answer, const Step& step);

 private:
  struct OpenRead {
    Instant asked_at{};
    Instant until{};
    std::optional<registry::MemberName> renewal = {};
    std::optional<registry::Action> write = {};
  };

  std::optional<Instant> current_at_;
  std::optional<Instant> proven_at_;
  std::map<consensus::RequestToken, OpenRead> open_;
};

/// Whether a member ends its streams of groups. `stale_for` is what its readers are told.
bool is_too_stale_to_stream(std::optional<Duration> stale_for);

/// What a stale member tells its clients. `why` may be empty.
Error stale_error(const std::string& why);

}  // namespace rollcall::member
