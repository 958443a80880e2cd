// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocol/consensus/coordinator/agreement_parts.hpp"

namespace rollcall::consensus {

/// Where old changes can be found.
struct HistorySources {
  std::string self;
  LogId log = {};
  std::vector<std::string> voters = {};  // in the order in which they are asked
  std::uint64_t last_token = 0;
};

/// Reads the history from the voters, one page at a time, from new to old. If a voter lacks a page
/// or is silent, the next one is asked. Silent ones get a second, longer try.
class HistoryWalk {
 public:
  /// The first page ends at the log index `upto`.
  explicit HistoryWalk(std::uint64_t upto) : upto_(upto) {}

  /// Asks for the next page, unless a request is under way. Returns false if nobody is left to ask.
  bool advance(HistorySources& sources, const Moment& moment);
  /// The next page, if the reply has it.
  std::optional<registry::History> on_reply(const HistoryReply& reply);
  /// Gives the silent voters another chance.
  void forgive() { silent_.clear(); }

  [[nodiscard]] std::uint64_t upto() const { return upto_; }
  [[nodiscard]] Instant next_deadline() const { return timeout_at_; }
  /// It has read as much as is ever kept.
  [[nodiscard]] bool is_complete() const;
  /// How many voters have said that they lack the next page.
  [[nodiscard]] std::size_t denials() const { return lacking_.size(); }

 private:
  std::uint64_t upto_;
  std::size_t views_ = 0;
  std::size_t bytes_ = 0;
  std::string asked_;
  std::uint64_t token_ = 0;
  Instant timeout_at_ = never;  // never unless a request is under way
  std::set<std::string> lacking_;
  std::multiset<std::string> silent_;  // once for each timeout in a row
};

}  // namespace rollcall::consensus
