// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/join_news.hpp"

#include <algorithm>
#include <utility>

namespace rollcall::member {
namespace {

std::string_view prefix(const gossip::JoinAttempt& attempt) {
  switch (attempt.stage) {
    case gossip::JoinStage::saved_peers:
      return "saved peer ";
    case gossip::JoinStage::hosts_file:
      return attempt.seed == gossip::hosts_file_text ? "" : "host ";
    case gossip::JoinStage::lan:
      return attempt.outcome == gossip::nobody_on_lan_text ? "" : "on the LAN ";
    case gossip::JoinStage::seeds:
    case gossip::JoinStage::none:
    case gossip::JoinStage::waiting:
      break;
  }
  return "seed ";
}

/// Who is its own only seed, or alone on its LAN, begins the cluster, and misses nobody.
bool misses_nobody(std::span<const gossip::JoinAttempt> attempts) {
  return std::ranges::all_of(attempts, [](const gossip::JoinAttempt& attempt) {
    return attempt.outcome == "is this member itself" ||
           attempt.outcome == gossip::nobody_on_lan_text;
  });
}

std::string sentence(std::span<const gossip::JoinAttempt> attempts) {
  std::string text = "no seed could be joined, trying again: ";
  const std::size_t told = std::min(attempts.size(), JoinNews::seeds_told_max);
  for (std::size_t at = 0; at < told; ++at) {
    text.append(at == 0 ? "" : "; ").append(prefix(attempts[at]));
    text.append(attempts[at].seed).append(": ");
    text += attempts[at].outcome;
  }
  if (attempts.size() > told) {
    text += "; and " + std::to_string(attempts.size() - told) + " more";
  }
  return text;
}

}  // namespace

std::optional<std::string> JoinNews::next(std::span<const gossip::JoinAttempt> attempts,
                                          Instant now) {
  if (misses_nobody(attempts)) return std::nullopt;
  std::set<std::string> outcomes;
  for (const gossip::JoinAttempt& attempt : attempts) outcomes.insert(attempt.outcome);
  if (outcomes != told_) {
    told_ = std::move(outcomes);
    interval_ = interval_min;
  } else if (now < again_at_) {
    return std::nullopt;
  } else {
    interval_ = std::min(2 * interval_, interval_max);
  }
  again_at_ = now + interval_;
  return sentence(attempts);
}

}  // namespace rollcall::member
