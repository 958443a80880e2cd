// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "protocol/gossip/membership/lineage.hpp"
#include "protocol/member/extension.hpp"

namespace rollcall::member {

/// Establishes the node's gossip::Lineage, feeds it the members' names, advertises it and stores
/// it.
class LineageKeeper final : public Extension {
 public:
  LineageKeeper(Context& context, gossip::Lineage& lineage)
      : Extension(context),
        lineage_(lineage),
        advertised_(lineage.ids()) {}

  bool on_command(CommandId id, const Command& command) override;
  void after_input(std::span<const gossip::Slot> changed) override;
  [[nodiscard]] Instant next_deadline() const override { return store_at_; }

 private:
  gossip::Lineage& lineage_;
  gossip::Lineage::Ids advertised_;
  Instant store_at_ = never;
};

}  // namespace rollcall::member
