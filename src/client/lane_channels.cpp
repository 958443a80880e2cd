// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/lane_channels.hpp"

namespace rollcall::client {
namespace {

constexpr Duration line_idle_min = std::chrono::seconds(1);

}  // namespace

LaneChannels::LaneChannels(Agents& agents)
    : agents_(agents),
      trim_alarm_(agents.loop(), [this] { trim(); }) {
  lines_.push_back({std::make_unique<Channel>(agents_, http::ClientConnection::Use::reserved)});
}

LaneChannels::Use LaneChannels::Line::take() {
  Use use(channel.get(), [](Channel*) {});
  user = use;
  was_used = true;
  return use;
}

LaneChannels::Use LaneChannels::take() {
  for (Line& line : lines_) {
    if (line.user.expired()) return line.take();
  }
  trim_alarm_.ring_within(line_idle_min);
  lines_.push_back({std::make_unique<Channel>(agents_, http::ClientConnection::Use::kept)});
  return lines_.back().take();
}

LaneChannels::Use LaneChannels::take_first() {
  return lines_.front().take();
}

void LaneChannels::await_first(std::function<void(Use)> resume) {
  waiting_.push_back(std::move(resume));
  resume_waiting();
}

void LaneChannels::give_back(Use use) {
  use.reset();
  resume_waiting();
}

void LaneChannels::resume_waiting() {
  if (waiting_.empty() || !lines_.front().user.expired()) return;
  const auto resume = std::move(waiting_.front());
  waiting_.pop_front();
  resume(take_first());
}

void LaneChannels::trim() {
  while (lines_.size() > 1 && lines_.back().user.expired() && !lines_.back().was_used) {
    lines_.pop_back();
  }
  for (Line& line : lines_) line.was_used = false;
  if (lines_.size() > 1) trim_alarm_.ring_within(line_idle_min);
}

}  // namespace rollcall::client
