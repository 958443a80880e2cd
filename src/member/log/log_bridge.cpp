// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "member/log/log_bridge.hpp"

#include <algorithm>
#include <utility>

namespace rollcall::member {

Duration copy_interval(Duration time_per_member, const core::Node& node) {
  constexpr Duration usual_lag = std::chrono::milliseconds(5);
  constexpr Duration longest = std::chrono::milliseconds(250);
  const auto members = static_cast<std::int64_t>(node.members().size());
  return std::min(time_per_member * members * (1 + node.lag() / usual_lag), longest);
}

LogBridge::LogBridge(Context& context, bool has_log) : Extension(context), has_log_(has_log) {}

bool LogBridge::on_command(CommandId id, const Command& command) {
  if (const auto* const advertisement = std::get_if<Advertisement>(&command)) {
    advertise(*advertisement);
    return true;
  }
  const auto* const set = std::get_if<core::SetTagsCommand>(std::get_if<core::Command>(&command));
  if (set != nullptr) set_tags(id, set->tags);
  return set != nullptr;
}

void LogBridge::advertise(const Advertisement& advertisement) {
  const consensus::LogId& log = advertisement.log;
  if (!log.is_nobody() && std::exchange(persisted_log_, log) != log) {
    context_.persister.put(PersistLog{log});
  }
  context_.set_system_tag(advertisement_tag, advertisement_text(advertisement));
}

void LogBridge::set_tags(CommandId id, Tags tags) {
  for (const auto& tag : context_.node().config().tags) {
    if (is_system_tag(tag.first)) tags.insert(tag);
  }
  context_.give_node(core::SetTagsCommand{std::move(tags)}, id);
}

/// A member that is still joining, or is kept out, must not be taken for alone: it could bootstrap
/// a second log.
void LogBridge::after_input(std::span<const core::Slot> changed) {
  if (!has_log_) return;
  const core::Node& node = context_.node();
  if (!changed.empty() && peers_.update(node.members(), changed)) are_peers_new_ = true;
  const bool is_cut_off = node.join_trouble().were_most_silent && node.members().live_count() <= 1;
  if (std::exchange(is_cut_off_, is_cut_off) != is_cut_off) are_peers_new_ = true;
  if (!are_peers_new_) return;
  const Phase phase = node.phase();
  has_looked_ = has_looked_ || (phase != Phase::starting && phase != Phase::joining &&
                                phase != Phase::conflict && !node.is_shut_out());
  if (!has_looked_) return;
  due_ = published_ + copy_interval(time_per_member, node);
  if (context_.now < due_) return;
  published_ = context_.now;
  due_ = never;
  are_peers_new_ = false;
  consensus::Peers peers = peers_.list();
  for (consensus::Peer& peer : peers) {
    peer.is_cut_off = is_cut_off && peer.name == node.config().name;
  }
  context_.add(PublishPeers{std::move(peers)});
}

}  // namespace rollcall::member
