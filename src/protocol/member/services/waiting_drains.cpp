// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/services/waiting_drains.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/text.hpp"

namespace rollcall::member {

void WaitingDrains::load() {
  for (const auto& [id, drain] : store_.load_drains()) put(id, drain);
  end_expired();
}

void WaitingDrains::keep(const Service& service) {
  if (!service.drained) return;
  put(service.id, {.name = service.name,
                   .reason = *service.drained,
                   .until = context_.now + WaitingDrain::lifetime});
}

std::optional<std::string> WaitingDrains::take(const std::string& id) {
  const auto drain = drains_.extract(id);
  if (drain.empty()) return std::nullopt;
  ends_.remove(id);
  store_.erase_drain(id);
  return drain.mapped().reason;
}

void WaitingDrains::end_expired() {
  while (const auto id = ends_.take_due(context_.now)) {
    end(*id, "it has not been registered for " + duration_text(WaitingDrain::lifetime));
  }
}

void WaitingDrains::put(const std::string& id, const WaitingDrain& drain) {
  drains_[id] = drain;
  ends_.set(id, drain.until);
  store_.put_drain(id, drain);
  if (drains_.size() > count_max) evict_one();
}

/// The oldest of the name that has the most, so that an application with a new id at each start
/// does not end the drains of others.
void WaitingDrains::evict_one() {
  std::map<std::string_view, int> counts;
  for (const auto& [id, drain] : drains_) ++counts[drain.name];
  const auto rank = [&counts](const auto& one) {
    return std::pair(-counts.at(one.second.name), one.second.until);
  };
  end(std::string(std::ranges::min_element(drains_, {}, rank)->first),
      "more than " + std::to_string(count_max) + " drained services are not registered");
}

void WaitingDrains::end(const std::string& id, const std::string& cause) {
  context_.warn("the drain of the service '" + id + "' has ended, because " + cause);
  take(id);
}

}  // namespace rollcall::member
