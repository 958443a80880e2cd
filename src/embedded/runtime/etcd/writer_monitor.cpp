// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/etcd/writer_monitor.hpp"

#include <algorithm>

namespace rollcall::runtime::etcd {

/// Failed members count, because they may be the other side of a partition.
void WriterMonitor::on_peers(const consensus::Peers& peers) {
  peers_ = peers;
  monitors_.clear();
  for (const consensus::Peer& peer : peers) {
    const bool may_return = peer.state == consensus::Peer::State::failed && !peer.gives_up_vote;
    if (peer.takes_part && (peer.is_live() || may_return)) monitors_.insert(peer.name);
    if (monitors_.size() == monitors_max) break;
  }
}

void WriterMonitor::on_writer(const std::string& name) {
  if (std::exchange(writer_, name) == name || name.empty()) return;
  was_last_writer_ = name == self_;
  silent_ticks_ = 0;
}

void WriterMonitor::on_answer(const std::string& from) {
  answered_at_[from] = ticks_;
  if (from == writer_) silent_ticks_ = 0;
}

WriterMonitor::Step WriterMonitor::on_tick() {
  ++ticks_;
  std::erase_if(answered_at_,
                [this](const auto& one) { return ticks_ - one.second > doubt_ticks; });
  std::erase_if(deposed_at_,
                [this](const auto& one) { return ticks_ - one.second >= depose_interval_ticks; });
  const bool is_monitor = monitors_.contains(self_);
  const consensus::Peer* const writer = peers_.find(writer_);
  const bool is_trusted =
      writer_ == self_ || (!is_monitor && writer != nullptr && writer->is_live());
  silent_ticks_ = is_trusted ? 0 : silent_ticks_ + 1;
  if (is_trusted || !is_monitor || writer_.empty()) return {};

  Step step{.pings = {writer_}};
  if (silent_ticks_ <= doubt_ticks) return step;
  for (const std::string& name : monitors_) {
    if (name != self_ && name != writer_) step.pings.push_back(name);
  }
  // Right after an outage, the others may answer a moment sooner than the writer.
  majority_ticks_ = reaches_majority() ? majority_ticks_ + 1 : 0;
  step.deposes = is_overdue() && majority_ticks_ > doubt_ticks &&
                 deposed_at_.try_emplace(writer_, ticks_).second;
  return step;
}

Duration WriterMonitor::handicap() const {
  if (monitors_.size() <= 1) return {};
  if (was_last_writer_) return long_handicap;
  if (silent_ticks_ <= doubt_ticks) return {};
  return reaches_majority() ? short_handicap : long_handicap;
}

bool WriterMonitor::reaches_majority() const {
  const auto reached = std::ranges::count_if(
      monitors_, [this](const auto& name) { return name == self_ || answered_at_.contains(name); });
  return std::cmp_greater(2 * reached, monitors_.size());
}

}  // namespace rollcall::runtime::etcd
