// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/lease_server/renewal.hpp"

#include <utility>

namespace rollcall::lease_server {

Renewal::Renewal(registry::MemberName asked, const registry::Registry* copy)
    : name_(std::move(asked)) {
  if (name_.incarnation != 0 || copy == nullptr) return;
  const registry::Member* const member = copy->find_member(name_);
  is_guess_ = member != nullptr;
  if (is_guess_) name_.incarnation = member->since;
}

bool Renewal::on_answer(registry::Heartbeat answer) {
  if (!is_guess_ || answer != registry::Heartbeat::no_such_lease) return false;
  is_guess_ = false;
  name_.incarnation = 0;
  return true;
}

}  // namespace rollcall::lease_server
