// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "base/recycling.hpp"
#include "base/time.hpp"
#include "protocol/consensus/coordinator/agreement_parts.hpp"
#include "protocol/consensus/coordinator/alarms.hpp"
#include "protocol/consensus/coordinator/proposals.hpp"
#include "protocol/registry/commands.hpp"
#include "protocol/registry/upgrade/previous_request.hpp"

namespace rollcall::consensus {

/// The requests of this member's clients. Each takes effect exactly once, however often it is
/// proposed.
///
/// They are numbered in a session of the registry (registry/sessions.hpp). Until this registry
/// knows the session, every request says that nothing was answered before, so whichever arrives
/// first begins the session. If other sessions have displaced it, a new session begins before the
/// next request is numbered: nothing was proposed under the new name, so nothing can be done twice.
///
/// Until the registry has version 7, each request is translated for the previous release.
///
/// The window limits the range of numbers, not their count: while the lowest request is open, the
/// registry holds at most requests_open_max results.
///
/// Limits:  requests_open_max in progress, and requests_waiting_max waiting, in order.
///          Releases go first, and have as many places again.
/// Threads: none; the caller serialises calls.
/// Source:  Ongaro, "Consensus: bridging theory and practice", 2014, section 6.3.
class Requests {
 public:
  using Action = registry::Action;

  explicit Requests(const AgreementConfig& config);

  void submit(RequestToken token, Action action, Instant until, const Moment& moment);
  /// A request was seen committed, and this is the registry's answer.
  void on_committed(const registry::RequestId& id, registry::Result result, const Moment& moment);
  void on_refused(const ProposalRefused& refused, const Moment& moment);
  /// The log has a new leader, or the registry was replaced.
  void propose_all(const Moment& moment);
  void on_deadline(const Moment& moment);

  [[nodiscard]] Instant next_deadline() const;
  [[nodiscard]] Instant waiting_since() const { return proposals_.waiting_since(); }
  [[nodiscard]] std::size_t open() const { return open_.size(); }
  [[nodiscard]] std::size_t waiting() const { return waiting_.size(); }
  void check_invariants() const;

 private:
  /// Session and sequence.
  using Key = std::pair<LifeId, std::uint64_t>;
  struct Open {
    RequestToken token{};
    Proposals::Id proposal{};
    Instant until{};
    std::unique_ptr<registry::upgrade::PreviousRequest> previous;
  };
  struct Waiting {
    RequestToken token{};
    Action action;
    Instant until{};
  };

  void enqueue(Waiting waiting, const Moment& moment);
  /// Numbers and proposes as many as have room.
  void pump(const Moment& moment);
  bool has_room(const registry::Registry& registry);
  void begin_session();
  void begin(Waiting waiting, const Moment& moment);
  [[nodiscard]] std::uint64_t lowest_open() const;
  /// Takes an open request out, whatever became of it.
  Open take(RecyclingMap<Key, Open>::iterator at);

  std::size_t open_max_;
  std::size_t waiting_max_;
  LifeId first_session_;
  LifeId session_;
  std::uint64_t sessions_begun_ = 0;
  std::uint64_t last_sequence_ = 0;
  bool is_established_ = false;  // the registry has had this session
  std::uint64_t last_waiting_ = 0;
  ByteVector encoded_;  // only to reuse its memory
  Proposals proposals_;
  RecyclingMap<Key, Open> open_;
  Alarms<Key> open_alarms_;
  RecyclingMap<std::uint64_t, Waiting> waiting_;
  Alarms<std::uint64_t> waiting_alarms_;
};

}  // namespace rollcall::consensus
