// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>

#include "base/time.hpp"
#include "protocol/consensus/coordinator/agreement.hpp"
#include "protocol/consensus/reason.hpp"
#include "protocol/consensus/topic.hpp"
#include "protocol/member/log/witness_rules.hpp"
#include "protocol/registry/registry.hpp"
#include "rollcall/error.hpp"

namespace rollcall::lease_server {

/// Names the source of one request about leases.
struct WitnessedRequest {
  /// The id of its process, which the witness may not know.
  std::string process = {};
  /// No other request to this member has this number.
  std::uint64_t number = 0;
};

/// The member at which leases are served: an agent's agreement loop, or a simulated process.
///
/// Order:   a request is answered once, and later. Its callback may make the next request.
/// Threads: one, on which the callbacks run too.
class Host {
 public:
  template <class Value>
  using Reply = std::function<void(std::expected<Value, consensus::RequestFailure>)>;

  Host() = default;
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;

  // --- requests to the Raft log
  virtual void submit(registry::Action action, Duration timeout, Reply<registry::Result> done) = 0;
  /// Answers when registry() has all that was committed before the call.
  virtual void read(Duration timeout, Reply<void> done) = 0;
  virtual void heartbeat(registry::MemberName holder, Duration timeout,
                         Reply<registry::Heartbeat> done) = 0;
  /// Calls back, usually at once, when this member has the writes to this topic that it put off.
  /// The member may have stopped by then.
  virtual void catch_up(consensus::Topic topic, std::function<void()> done) = 0;
  /// Waits up to an hour for a majority. If this fails, the lease runs out.
  virtual void end_lease(const registry::Dismiss& dismiss) = 0;
  /// As in consensus::Agreement.
  virtual void report_lapse(const registry::MemberName& holder) = 0;

  // --- the end of a holder's process. The first two return whether it will be noticed at once.
  virtual bool watch_process(const registry::MemberName& holder,
                             const member::ProcessName& process) = 0;
  virtual bool watch_sender(const registry::MemberName& holder,
                            const WitnessedRequest& request) = 0;
  /// Sets whether a restart of the member's own process ends the lease.
  virtual void watch_restart(const registry::MemberName& holder, bool ends_lease) = 0;

  // --- what the member knows
  [[nodiscard]] virtual Instant now() const = 0;
  [[nodiscard]] virtual const registry::Registry& registry() const = 0;
  /// Null while registry() must not be shown.
  [[nodiscard]] virtual const registry::Registry* readable_registry() const = 0;
  /// Where other members reach this one; empty while that is not known.
  [[nodiscard]] virtual std::string own_address() const = 0;
  /// Why nothing can be decided now, if that is so.
  [[nodiscard]] virtual consensus::Reason trouble() const = 0;
  /// Why requests fail here, if this member is stale although the log has a leader.
  [[nodiscard]] virtual std::optional<Error> stale_error() const = 0;
  [[nodiscard]] virtual bool is_stopped() const = 0;

 protected:
  ~Host() = default;
};

}  // namespace rollcall::lease_server
