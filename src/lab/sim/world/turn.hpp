// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>

#include "protocol/gossip/node.hpp"
#include "protocol/member/local_member.hpp"

namespace rollcall::sim {

/// A process while it is given an input: a node alone, or a whole member, which has the same
/// inputs.
struct Turn {
  gossip::Node* light = nullptr;
  member::LocalMember* whole = nullptr;
  Instant now{};
  member::MemberEffects& effects;

  /// Calls input(node or member, now, effects).
  template <class Input>
  void give(const Input& input) const {
    whole == nullptr ? input(*light, now, effects) : input(*whole, now, effects);
  }
};

/// One input, ready to be given to the process it is for.
using NodeInput = std::move_only_function<void(const Turn&)>;

}  // namespace rollcall::sim
