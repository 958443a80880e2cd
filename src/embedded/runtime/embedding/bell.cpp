// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/runtime/embedding/bell.hpp"

#include <utility>

#include "embedded/runtime/agreement/agreement_loop.hpp"

namespace rollcall::runtime {

void Bell::arm(AgreementLoop& loop, const registry::MemberName& hold) {
  if (armed_.contains(hold) || !has_room()) return;
  Subscription changes =
      loop.board().positions.subscribe(hold.group, hold.id, [weak = weak_from_this(), &loop, hold] {
        if (const auto bell = weak.lock()) bell->on_change(loop, hold);
      });
  armed_.emplace(hold, Armed{{hold, loop.readable_registry()},
                             std::move(changes),
                             budget_.count ? budget_.count() : nullptr});
  ++*budget_.used;
}

void Bell::disarm(const registry::MemberName& hold) {
  *budget_.used -= armed_.erase(hold);
}

std::vector<std::string> Bell::take(std::size_t count_max) {
  std::vector<std::string> ids;
  const std::lock_guard lock(mutex_);
  while (!rung_.empty() && ids.size() < count_max) {
    ids.push_back(std::move(rung_.extract(rung_.begin()).value()));
  }
  return ids;
}

void Bell::on_change(const AgreementLoop& loop, const registry::MemberName& hold) {
  const auto found = armed_.find(hold);
  if (found == armed_.end() || !found->second.told.is_outdated(loop.readable_registry())) return;
  {
    const std::lock_guard lock(mutex_);
    rung_.insert(hold.id);
  }
  disarm(hold);
  wake_();
}

bool Bell::has_room() {
  const std::lock_guard lock(mutex_);
  return armed_.size() + rung_.size() < budget_.own_max && *budget_.used < budget_.total_max;
}

}  // namespace rollcall::runtime
