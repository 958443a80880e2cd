// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "protocol/consensus/frames.hpp"
#include "protocol/consensus/replica/replica.hpp"

namespace rollcall::member {

/// Takes writes, reads and heartbeats round a cut path to the log's leader, through the voter that
/// this member reads the log from. Each still goes the direct way too: frames may be duplicated.
/// A path counts as cut when its stream has failed, or while a renewal or read is overdue.
///
/// Only frames whose sender does not matter are relayed, and their replies. So no member can vote,
/// or report a failure, in another's name.
///
/// Every frame passes here, so it also drops those of members that are refused as too old. They
/// can still open a stream, because its hello names no release.
///
/// Limits:  one hop; at most one entry for each member.
/// Threads: none; the caller serialises calls.
class Detour {
 public:
  struct Arrived {
    std::string from;
    consensus::Frame frame;
  };
  /// Drop it, take it here, or pass it on.
  using Verdict = std::variant<std::monostate, Arrived, consensus::SendFrame>;

  explicit Detour(std::string self) : self_(std::move(self)) {}

  void on_peers(const consensus::Peers& peers);
  void on_unreachable(const std::string& peer, Instant now);
  [[nodiscard]] Verdict on_frame(const std::string& from, consensus::Frame frame, Instant now);
  /// What to send beside that frame.
  [[nodiscard]] std::optional<consensus::SendFrame> copy_of(const std::string& to,
                                                            const consensus::Frame& frame,
                                                            Instant now);

 private:
  struct Path {
    Instant cut_until = Instant::min();
    std::string asks_through;  // the relay of that member's latest request
  };

  /// Whether it is another live member that could vote.
  [[nodiscard]] bool relays(const std::string& name) const;
  [[nodiscard]] bool is_refused(const std::string& name) const;
  [[nodiscard]] Verdict on_relay(const std::string& from, consensus::Relay relay, Instant now);

  [[nodiscard]] bool is_overdue(const std::string& peer, Instant now) const {
    return peer == asked_ && now >= reply_due_;
  }

  std::string self_;
  consensus::Peers peers_;
  std::vector<std::string> outdated_;  // as in consensus::Peer
  std::string asked_;                  // got the latest renewal or read
  Instant reply_due_ = never;          // never once it has replied directly
  std::map<std::string, Path> paths_;  // those that were cut, to members that relay
  std::string source_;                 // the latest voter that gave the log and was up to date
};

}  // namespace rollcall::member
