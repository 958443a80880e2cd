// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/disk_warnings.hpp"

#include <utility>

namespace rollcall::consensus {

void DiskWarnings::tick() {
  if (log_.raft() == nullptr || context_.now < next_look_) return;
  next_look_ = context_.now + context_.config.timing.heartbeat_interval();
  look_at_followers();
  const auto since = log_.raft()->storing_since();
  if (!since || context_.now < std::max(*since + Timing::store_time_max, next_hang_warning_)) {
    return;
  }
  next_hang_warning_ = context_.now + Timing::warning_interval;
  context_.add(Warn{to_text(Reason{Reason::Kind::disk_hangs})});
}

void DiskWarnings::look_at_followers() {
  auto before = std::exchange(setbacks_, {});
  if (!log_.leads()) return;
  for (const raft::PeerStatus& peer : log_.raft()->peers()) {
    if (peer.setbacks == 0) continue;
    setbacks_[peer.id] = peer.setbacks;
    if (before[peer.id] == peer.setbacks) continue;
    context_.add(Warn{std::string(log_.name_of(peer.id)) +
                      " has lost log entries that it had confirmed, and gets them again. Its disk "
                      "went back to an old copy, or ignores fsync; either can lose writes"});
  }
}

}  // namespace rollcall::consensus
