// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/seal/replay_guard.hpp"

#include <algorithm>
#include <utility>

namespace rollcall::seal {

void ReplayGuard::begin_generation(Instant now) {
  ++generation_;
  std::swap(seen_[0], seen_[1]);
  seen_[0] = {};
  generation_ends_ = now + generation_time;
  std::erase_if(senders_,
                [now](const auto& entry) { return now - entry.second.heard > silence_max; });
}

void ReplayGuard::bring_up_to_date(Sender& sender) const {
  const std::uint64_t passed = generation_ - sender.generation;
  if (passed == 0) return;
  sender.floor = passed == 1 ? sender.before : sender.latest;
  sender.before = sender.latest;
  sender.generation = generation_;
}

bool ReplayGuard::pass(const LifeId& sender, std::uint64_t number, Instant now) {
  if (now >= generation_ends_ || seen_[0].size() >= generation_max) begin_generation(now);
  const auto [at, is_new] = senders_.try_emplace(sender);
  Sender& known = at->second;
  if (is_new) known.generation = generation_;
  bring_up_to_date(known);
  known.heard = now;
  const std::uint64_t mark = hash_combine(hash_combine(sender.low, sender.high), number);
  // Above the highest, where nearly all are, there is nothing to be looked for.
  const bool is_old = number <= known.latest && (number <= known.floor || seen_[1].contains(mark));
  if (is_old || !seen_[0].insert(mark)) return false;
  known.latest = std::max(known.latest, number);
  return true;
}

}  // namespace rollcall::seal
