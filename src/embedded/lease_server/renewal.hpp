// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "protocol/registry/lease_keeper.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::lease_server {

/// Chooses what a heartbeat renews if it gives only an id, as after a join whose answer was lost.
///
/// The copy may be behind, and show an earlier member with that id as the leader. So the agent
/// renews the incarnation that the copy has, and tells its position only if that succeeds.
/// Otherwise it renews whoever has the id, and tells no position.
class Renewal {
 public:
  /// `copy` is the agent's registry, or null while that must not be shown.
  Renewal(registry::MemberName asked, const registry::Registry* copy);

  /// What to renew. Its position may be told if it has an incarnation.
  [[nodiscard]] const registry::MemberName& name() const { return name_; }
  /// That of name(), if the heartbeat did not give it, and otherwise 0.
  [[nodiscard]] std::uint64_t found_incarnation() const {
    return is_guess_ ? name_.incarnation : 0;
  }
  /// Returns whether name() has changed, and must be renewed in turn.
  bool on_answer(registry::Heartbeat answer);

 private:
  registry::MemberName name_;
  bool is_guess_ = false;
};

}  // namespace rollcall::lease_server
