// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "agent/api/position_stream.hpp"

#include <mutex>
#include <optional>
#include <utility>

#include "agent/api/sleepers.hpp"
#include "api/types/leases.hpp"
#include "runtime/embedding/lease_service.hpp"

namespace rollcall::agent {
namespace {

class PositionSource final : public SleepingSource {
 public:
  PositionSource(Groups& groups, const std::string& group, const std::string& id)
      : news_(
            runtime::follow_position(groups, group, id, [this](const auto& news) { put(news); })) {}

  http::StreamState fill(std::string& out, std::size_t) override {
    wait_in(sleepers_);
    if (const auto position = take()) {
      http::append_frame(out, {.event = "position", .data = api::to_json(*position)});
    }
    return http::StreamState::waiting;
  }

 private:
  void put(const lease::Backend::News& news) {
    const auto* const position = std::get_if<election::Position>(&news);
    const std::lock_guard lock(mutex_);
    latest_ = position == nullptr ? election::Position() : *position;
    sleepers_.wake_all();
  }
  std::optional<election::Position> take() {
    const std::lock_guard lock(mutex_);
    return std::exchange(latest_, std::nullopt);
  }

  std::mutex mutex_;
  std::optional<election::Position> latest_;
  Sleepers sleepers_;
  Subscription news_;  // last: no call finds any of the above gone
};

}  // namespace

std::unique_ptr<http::StreamSource> position_stream(Groups& groups, const std::string& group,
                                                    const std::string& id) {
  return std::make_unique<PositionSource>(groups, group, id);
}

}  // namespace rollcall::agent
