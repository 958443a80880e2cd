// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "protocol/member/extension.hpp"

namespace rollcall::member {

inline constexpr std::string_view clone_text =
    "this data directory is a copy: a member with the same name and voter id was found running. "
    "Its vote could lose writes, so it stays out of the cluster. Stop the agent, empty the "
    "directory, and give this machine a name of its own";

/// Keeps a copy of a data directory out for good. Otherwise it would take the name and the vote at
/// the original's next restart, without the writes that the original has confirmed since.
class CloneGuard final : public Extension {
 public:
  using Extension::Extension;

  bool on_command(CommandId id, const Command& command) override;
  void after_input(std::span<const gossip::Slot> changed) override;

 private:
  std::uint64_t voter_ = 0;
  bool is_clone_ = false;
};

}  // namespace rollcall::member
