// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/time.hpp"
#include "base/wall_time.hpp"
#include "protocol/consensus/frames.hpp"
#include "protocol/consensus/log.hpp"
#include "protocol/registry/commands.hpp"
#include "protocol/registry/cut_detector.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::consensus {

struct AgreementConfig {
  std::string self;
  /// Names the cluster in snapshots: the same on all members (made of the cluster's name).
  LifeId cluster;
  /// This member's session for exactly-once requests: random, new at each start.
  LifeId session;
  /// Peer::avoids_leading, of this member.
  bool avoids_leading = false;
  /// Peer::knows_version_7. Only the simulator's members of the previous release lack it.
  bool knows_version_7 = true;
  registry::CutConfig cut;
  /// How many observers report one failed member, chosen by rendezvous among the live ones.
  std::size_t observers = 16;
  Duration propose_again = Timing::propose_again;
  /// Under way at once (at most registry::session_results_max), and waiting behind them.
  std::size_t requests_open_max = 1000;
  std::size_t requests_waiting_max = 65'536;
  std::size_t heartbeats_open_max = 65'536;
  /// The registry keeps one to two pages of history. It must be the same on all members.
  std::size_t history_page_bytes = std::size_t{128} << 10U;
};

/// Names a request to its asker.
enum class RequestToken : std::uint64_t {};
/// Of a request that the agreement makes itself. It is not answered.
inline constexpr RequestToken own_request{~std::uint64_t{0}};

enum class RequestFailure : std::uint8_t {
  no_leader,   // nothing was done: nobody could be asked within the time
  timeout,     // not committed within the time; it may still be
  overloaded,  // nothing was done: too many requests wait here
  too_large    // nothing was done: larger than a command may be
};
std::string_view to_text(RequestFailure failure);

// --- effects -------------------------------------------------------------------------------------

/// To the log below.
using ProposeToLog = Proposal;
struct ReadFromLog {
  ReadToken token{};
};
/// To a member, by name (frames.hpp: Renew and those after it).
struct SendToMember {
  std::string to;
  Frame frame;
};
/// The answer to submit(): committed, and applied here.
struct Answered {
  RequestToken token{};
  std::expected<registry::Result, RequestFailure> result;
};
/// The changes of a group that follow one of its views.
struct ChangesWanted {
  std::string group;
  std::uint64_t after = 0;
};
/// The answer to read() or recall(): registry() is now as it must be.
struct ReadAnswered {
  RequestToken token{};
  std::expected<void, RequestFailure> result = {};
};
struct HeartbeatAnswered {
  RequestToken token{};
  std::expected<registry::Heartbeat, RequestFailure> result;
};
/// Views that came to be, in order; each group's numbers without a gap, except after Reset. A
/// drain or a loss may come without any.
struct Changed {
  std::vector<registry::ViewDelta> changes;
  std::vector<registry::Condemnation> condemned = {};  // in these views
  std::vector<registry::Loss> losses = {};
  std::vector<registry::MemberName> drained = {};
};
/// The whole registry was replaced by a later one: readers that resume must look anew.
struct Reset {};
/// Who leads the log changed, or the first view came to be.
struct LeaderNews {
  Leadership leadership;
};
/// From now on this member looks after this client / does no longer. A lease with the same name is
/// begun once. All are ended by a Reset, and those that stay begun anew.
struct BeginCheck {
  registry::LeaseName lease;
  std::string address;
  registry::Check check;
  /// For a loopback target on another host: that host's IP, to connect to instead. Else empty.
  std::string host = {};
};
struct EndCheck {
  registry::LeaseName lease;
};
/// The agreed view has removed this live member, or has a later life of its name that is not here:
/// after a restore, or where the member has lost its boot counter. It must come back as a new life.
struct BeginNewLife {
  std::uint64_t boot_above = 0;
};

/// To the voter's disk, before any later snapshot. It is not confirmed.
struct StoreHistory {
  registry::HistoryPage page;
};
/// Read the stored page that has this log index, and give it to the asker as a HistoryReply. The
/// asker may be this member.
struct LoadHistory {
  std::string asker;
  std::uint64_t token = 0;
  std::uint64_t upto = 0;
};

using AgreementEffect = std::variant<ProposeToLog, ReadFromLog, SendToMember, Answered,
                                     ReadAnswered, HeartbeatAnswered, Changed, Reset, LeaderNews,
                                     BeginCheck, EndCheck, BeginNewLife, StoreHistory, LoadHistory>;
using AgreementEffects = std::vector<AgreementEffect>;

/// One member's use of the log: the registry, the requests of its clients and, on the leader, the
/// proposals that follow from expired leases, failed checks, and members that come or go.
///
/// Each request gets the next sequence number of its session and is proposed until it is committed;
/// the registry's sessions ensure that it takes effect exactly once. The answer comes from this
/// member's registry, so clients read their own writes here.
///
/// Heartbeats never enter the log: the leader's LeaseKeeper notes them, and answers after a read
/// has confirmed that it still leads. Only the leader changes the cluster's own group: it adds
/// members that its failure detector finds alive, and removes those that left or that the cut
/// detector has settled on.
///
/// Sans-I/O, deterministic; effects in order.
/// Order:   now must not decrease. Every LogEvent of the log below, in order.
/// Limits:  AgreementConfig's, and registry/limits.hpp.
/// Threads: none; the caller serialises calls.
class Agreement {
 public:
  Agreement(const AgreementConfig& config, Instant now);
  ~Agreement();
  Agreement(Agreement&&) noexcept;
  Agreement& operator=(Agreement&&) noexcept;

  void on_log(LogEvent event, Instant now, AgreementEffects& effects);
  /// The times that operators see follow from this. No decision depends on them.
  void set_wall_clock(Instant now, WallTime wall_time);
  void on_peers(const Peers& peers, Instant now, AgreementEffects& effects);
  void on_status(const LogStatus& status, Instant now, AgreementEffects& effects);
  void on_frame(const std::string& from, const Frame& frame, Instant now,
                AgreementEffects& effects);
  /// The responsible member (this one) has missed all the checks it may.
  void on_check_failed(const registry::LeaseName& lease, Instant now, AgreementEffects& effects);

  /// Each answered exactly once, at the latest when `until` has come. What no rule allows
  /// (registry/rules.hpp, to be asked before) is answered Status::malformed.
  /// Call read() first if must_read_before() says so.
  void submit(RequestToken token, registry::Action action, Instant until, Instant now,
              AgreementEffects& effects);
  /// Whether the command that this action becomes depends on this member's copy.
  [[nodiscard]] bool must_read_before(const registry::Action& action) const;
  /// Has every member count a holder that had to stop, although its lease has not ended. It is not
  /// answered.
  void report_lapse(const registry::MemberName& holder, Instant now, AgreementEffects& effects);
  /// Makes a member of the view the cluster's leader. Checked: why_not_leader() is empty.
  void submit_leader(RequestToken token, const std::string& name, Instant until, Instant now,
                     AgreementEffects& effects);
  [[nodiscard]] std::string why_not_leader(const std::string& name) const;
  void read(RequestToken token, Instant until, Instant now, AgreementEffects& effects);
  /// Fetches the changes of a group after a view into recalled(), as far as the voters have them.
  /// It fails if no voter answers. Only for a member that has caught up.
  void recall(RequestToken token, const ChangesWanted& wanted, Instant until, Instant now,
              AgreementEffects& effects);
  void heartbeat(RequestToken token, registry::MemberName member, Instant until, Instant now,
                 AgreementEffects& effects);

  void on_deadline(Instant now, AgreementEffects& effects);
  [[nodiscard]] Instant next_deadline() const;

  [[nodiscard]] const registry::Registry& registry() const;
  /// The history before the registry's own, for Registry::deltas_since().
  [[nodiscard]] std::span<const registry::History> recalled() const;
  [[nodiscard]] const Leadership& leadership() const;
  /// See ShardKeeper.
  [[nodiscard]] Instant stuck_since(const std::string& group, std::uint64_t worker) const;
  /// How many leases it watches; 0 while another leads.
  [[nodiscard]] std::size_t leases() const;
  /// When the oldest unanswered write was first proposed; never if there is none.
  [[nodiscard]] Instant writes_wait_since() const;
  /// The same for writes and renewals together.
  [[nodiscard]] Instant requests_wait_since() const;
  /// When it stopped applying the log for good; never if it has not.
  [[nodiscard]] Instant stopped_at() const;
  /// Whether a proposal may still be given to the log; what may not is to be dropped without a
  /// word.
  [[nodiscard]] bool is_current(const ProposeToLog& proposal) const;
  /// What is wrong, for people, as sentences; empty: nothing. For example that this program is too
  /// old for a command, and has stopped applying.
  [[nodiscard]] std::string trouble() const;
  void check_invariants() const;

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace rollcall::consensus
