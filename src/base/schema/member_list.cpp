// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "base/check.hpp"
#include "rollcall/member.hpp"

namespace rollcall {

std::size_t MemberList::count(MemberState state) const {
  return static_cast<std::size_t>(
      std::ranges::count_if(*members_, [state](const auto& one) { return one->state == state; }));
}

const Member* MemberList::find(std::string_view name) const {
  const auto at = std::ranges::lower_bound(
      *members_, name, {}, [](const auto& one) -> std::string_view { return one->name; });
  return at != members_->end() && (*at)->name == name ? at->get() : nullptr;
}

const Member& MemberList::self() const {
  const Member* const self = find(self_);
  ROLLCALL_CHECK(self != nullptr);
  return *self;
}

std::string_view to_text(MemberState state) {
  switch (state) {
    case MemberState::alive:
      return "alive";
    case MemberState::suspect:
      return "suspect";
    case MemberState::failed:
      return "failed";
    case MemberState::left:
      return "left";
  }
  return "unknown";
}

}  // namespace rollcall
