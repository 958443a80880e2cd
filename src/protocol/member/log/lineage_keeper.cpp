// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/lineage_keeper.hpp"

#include <algorithm>
#include <utility>

#include "protocol/consensus/timing.hpp"
#include "protocol/wire/tags.hpp"

namespace rollcall::member {
namespace {

bool has_left_for_good(const gossip::Record& record) {
  if (record.state != LifeState::left) return false;
  const auto vote =
      parse_advertisement(wire::find_tag(record.tags, advertisement_tag).value_or(""));
  return vote && vote->gives_up_vote;
}

}  // namespace

bool LineageKeeper::on_command(CommandId, const Command& command) {
  const auto* const own = std::get_if<Advertisement>(&command);
  if (own != nullptr && !own->written_log.is_nobody()) lineage_.establish(own->written_log);
  return false;
}

void LineageKeeper::after_input(std::span<const gossip::Slot> changed) {
  for (const gossip::Slot slot : changed) {
    if (!context_.members().is_used(slot)) continue;
    const gossip::Record& record = context_.members().at(slot);
    const bool is_news = has_left_for_good(record) ? lineage_.forget(record.name)
                                                   : lineage_.remember(record.name, record.tags);
    if (is_news && lineage_.is_established()) {
      store_at_ = std::min(store_at_, context_.now + consensus::Timing::lineage_store_delay);
    }
  }
  if (std::exchange(advertised_, lineage_.ids()) != lineage_.ids()) {
    context_.set_system_tag(gossip::Lineage::tag, lineage_.tag_text());
    store_at_ = context_.now;
  }
  if (context_.now < store_at_) return;
  store_at_ = never;
  context_.persister.put(PersistLineage{lineage_.encoded()});
}

}  // namespace rollcall::member
