// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/coordinator/history_walk.hpp"

#include <algorithm>

namespace rollcall::consensus {

bool HistoryWalk::is_complete() const {
  return upto_ == 0 || views_ >= registry::history_views_max ||
         bytes_ >= registry::history_bytes_max;
}

bool HistoryWalk::advance(HistorySources& sources, const Moment& moment) {
  if (timeout_at_ != never) {
    if (moment.now < timeout_at_) return true;
    silent_.insert(asked_);
    timeout_at_ = never;
  }
  constexpr int tries_max = 2;
  const auto tries = [this](const std::string& voter) {
    return lacking_.contains(voter) ? tries_max : static_cast<int>(silent_.count(voter));
  };
  const auto next = std::ranges::min_element(sources.voters, {}, tries);
  if (is_complete() || next == sources.voters.end() || tries(*next) >= tries_max) return false;
  asked_ = *next;
  token_ = ++sources.last_token;
  timeout_at_ = moment.now + Timing::history_timeout * (1 + tries(asked_));
  if (asked_ == sources.self) {
    moment.effects.emplace_back(LoadHistory{.asker = asked_, .token = token_, .upto = upto_});
  } else {
    moment.effects.emplace_back(SendToMember{asked_, HistoryRequest{sources.log, token_, upto_}});
  }
  return true;
}

std::optional<registry::History> HistoryWalk::on_reply(const HistoryReply& reply) {
  if (timeout_at_ == never || reply.token != token_) return std::nullopt;
  timeout_at_ = never;
  auto page = registry::History::read(reply.deltas, upto_);
  if (!page) {
    lacking_.insert(asked_);
    return std::nullopt;
  }
  lacking_.clear();
  silent_.erase(asked_);
  upto_ = page->begins_after();
  views_ += page->size();
  bytes_ += page->encoded().size();
  return page;
}

}  // namespace rollcall::consensus
