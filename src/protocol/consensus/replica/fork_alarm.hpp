// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "protocol/consensus/replica/local_log.hpp"

namespace rollcall::consensus {

/// Watches for proof that one log has two histories, and then halts this member's part in it.
///
/// Only what Raft rules out counts as proof, so no delay, loss or crash raises the alarm. A witness
/// stores the proof, and stays halted for as long as it has this log. No member can tell which
/// history is right, so a member that sees a witness becomes one too.
class ForkAlarm {
 public:
  ForkAlarm(ReplicaContext& context, const LocalLog& log) : context_(context), log_(log) {}

  void before_frame(const std::string& from, const Frame& frame);
  void after_frame(const std::string& from);
  void on_peers();
  /// With the evidence that an earlier process has stored.
  void resume(Reason evidence);
  [[nodiscard]] bool is_witness() const { return is_witness_; }

 private:
  void check(const std::string& from, const FetchReply& reply);
  [[nodiscard]] bool contradicts_log(raft::Position committed) const;
  void raise(Reason::Kind evidence, const std::string& member);

  ReplicaContext& context_;
  const LocalLog& log_;
  bool is_witness_ = false;
  raft::Term named_term_{};  // the highest for which a voter has named a leader
  std::string named_leader_;
};

}  // namespace rollcall::consensus
