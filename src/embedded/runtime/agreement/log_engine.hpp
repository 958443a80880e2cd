// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>

#include "base/bytes.hpp"
#include "base/time.hpp"
#include "protocol/consensus/founding.hpp"
#include "protocol/consensus/frames.hpp"
#include "protocol/consensus/log.hpp"
#include "protocol/member/log/read_gate.hpp"
#include "protocol/member/log/system_tags.hpp"

namespace rollcall::runtime {

using member::stale_forever;

/// Receives the events of a log engine: the agreement loop.
///
/// Order:   on_log() is called from LogEngine::take_turn() alone, the others from any call.
/// Threads: the agreement's thread.
class LogHost {
 public:
  /// Calls LogEngine::take_turn() soon, but not from inside this call.
  virtual void want_turn() = 0;
  virtual void on_log(consensus::LogEvent event) = 0;
  /// Sends to a member by name, over its agreement stream, which is opened if necessary. Frames
  /// that cannot be sent are lost; LogEngine::on_unreachable() reports this later.
  virtual void send(const std::string& to, consensus::Frame frame) = 0;
  /// Something that an operator should know, as a sentence; becomes an event and a line of the log.
  virtual void warn(std::string message) = 0;
  /// The registry after all events so far; null if the host could not apply them.
  [[nodiscard]] virtual const registry::Registry* applied_state() const { return nullptr; }

 protected:
  ~LogHost() = default;
};

/// Runs the replicated log (consensus/log.hpp) on real disks and sockets.
///
/// Order:   inputs are processed in the order of the calls. Their results are delivered in the next
///          turn, which the engine requests from its host.
/// Errors:  run-time errors are refused or retried, and reported by status() and warn(); they never
///          end the process.
/// Threads: the agreement's thread.
class LogEngine {
 public:
  LogEngine() = default;
  LogEngine(const LogEngine&) = delete;
  LogEngine& operator=(const LogEngine&) = delete;
  virtual ~LogEngine() = default;

  virtual void start() = 0;
  /// Tells the host everything that has come up, and hears from it what to do next: on_log() may
  /// call anything here but stop(). Does nothing if nothing has come up.
  virtual void take_turn() = 0;
  /// Everybody known, by name, whenever that changed.
  virtual void on_peers(const consensus::Peers& peers) = 0;
  /// Frames up to FetchReply (frames.hpp).
  virtual void on_frame(const std::string& from, consensus::Frame frame) = 0;
  virtual void on_unreachable(const std::string& peer) = 0;
  virtual void propose(consensus::ProposalToken token, SharedBytes command) = 0;
  /// What this member decided as the leader of a term: dropped without a word unless it still leads
  /// that very term, and never sent on to another leader, who may know better.
  virtual void propose_as_leader(consensus::ProposalToken token, SharedBytes command,
                                 std::uint64_t term) = 0;
  virtual void read(consensus::ReadToken token) = 0;
  /// As in consensus::Replica. Other engines put no writes off.
  virtual void attend(consensus::Topic /*topic*/) {}
  [[nodiscard]] virtual bool is_catching_up(consensus::Topic /*topic*/) const { return false; }
  /// As in consensus::Replica; call take_turn() next.
  virtual void set_waiting_since(Instant /*since*/) {}

  /// As consensus::StoreHistory and LoadHistory, which only voters need. If the disk cannot be
  /// read, `done` is not called.
  using OnHistory = std::function<void(SharedBytes)>;
  virtual void store_history(const registry::HistoryPage& /*page*/) {}
  virtual void load_history(std::uint64_t /*upto*/, const OnHistory& /*done*/) {}
  /// This member leaves the cluster: hands over what it leads, and its vote if it leaves for good
  /// or the majority needs that. Calls back within consensus::Timing::hand_over_time.
  virtual void prepare_to_leave(consensus::Departure departure, std::function<void()> done) = 0;
  /// Sets the wanted number of voters: 1, 3 or 5. The request may be lost; status() shows the
  /// actual value.
  virtual void want_voters(std::uint8_t wanted) = 0;
  /// As in consensus::Replica. Other engines need no founding.
  virtual consensus::Founding found(Instant /*until*/) { return founding(); }
  [[nodiscard]] virtual consensus::Founding founding() const {
    return consensus::Founding::not_needed;
  }
  [[nodiscard]] virtual consensus::LogStatus status() const = 0;
  using Standing = member::Advertisement;
  [[nodiscard]] virtual Standing standing() const = 0;
  /// Ends at once; done is called, on any thread, when the data directory is free again. No call to
  /// the host comes after it, and no turn.
  virtual void stop(std::function<void()> done) = 0;
};

}  // namespace rollcall::runtime
