// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/clone_guard.hpp"

#include "protocol/wire/tags.hpp"

namespace rollcall::member {

bool CloneGuard::on_command(CommandId id, const Command& command) {
  if (const auto* const own = std::get_if<Advertisement>(&command)) voter_ = own->voter;
  const auto* const join = std::get_if<gossip::JoinCommand>(std::get_if<gossip::Command>(&command));
  if (join == nullptr || !is_clone_) return false;
  context_.refuse(id, {ErrorCode::not_allowed, std::string(clone_text), "data-dir"});
  return true;
}

void CloneGuard::after_input(std::span<const gossip::Slot>) {
  if (is_clone_ || voter_ == 0 || context_.node().phase() != Phase::conflict) return;
  const auto tag = wire::find_tag(context_.node().name_holder_tags(), advertisement_tag);
  const auto holder = parse_advertisement(tag.value_or(""));
  if (!holder || holder->voter != voter_) return;
  is_clone_ = true;
  context_.persister.put(PersistClone{});
  context_.warn(std::string(clone_text));
  context_.give_node(gossip::CancelJoinCommand{});
}

}  // namespace rollcall::member
