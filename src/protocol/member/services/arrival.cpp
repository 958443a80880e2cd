// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/services/arrival.hpp"

#include <algorithm>

#include "base/phrases.hpp"
#include "base/text.hpp"
#include "protocol/member/services/service_facts.hpp"

namespace rollcall::member {
namespace {

/// For the waits that end by time alone.
constexpr Duration arrival_look_interval = std::chrono::milliseconds(500);
/// Where nothing shows whether more is to come.
constexpr Duration listen_time = std::chrono::seconds(1);
/// While seeds are absent: time for two rounds of the search for them (gossip::SeedWatch).
constexpr Duration seed_search_time = std::chrono::milliseconds(2500);
/// For saved peers that nobody else knows, and that do not answer.
constexpr Duration silent_peer_time = std::chrono::seconds(3);
/// Lookups over HTTP have begun to fail by then.
constexpr Duration quiet_wait_max = std::chrono::seconds(4);

}  // namespace

bool Arrival::on_command(CommandId, const Command& command) {
  if (const auto* const for_node = std::get_if<gossip::Command>(&command)) {
    if (std::holds_alternative<gossip::CancelJoinCommand>(*for_node)) has_given_up_ = true;
    if (std::holds_alternative<gossip::JoinCommand>(*for_node)) has_given_up_ = false;
  }
  return false;
}

void Arrival::after_input(std::span<const gossip::Slot>) {
  const gossip::Node& node = context_.node();
  const Phase phase = node.phase();
  const bool is_inside = phase == Phase::joined || (phase == Phase::alone && !node.is_shut_out());
  const bool has_company = is_inside && context_.members().live_count() > 1;
  // What it knew alone says nothing about the cluster that it has now been let into.
  const bool is_let_in = has_company && joined_at_ == never && node.has_synced();
  if (!is_inside) joined_at_ = never;
  if (!is_inside || is_let_in) is_over_ = has_warned_ = false;
  if (has_company) joined_at_ = std::min(joined_at_, context_.now);
  // Its only company has gone before telling it everything, so it looks for others first.
  if (!has_company && !is_over_ && joined_at_ != never &&
      context_.now < joined_at_ + silent_peer_time) {
    next_look_ = joined_at_ + silent_peer_time;
    return;
  }
  if (!has_company || is_over_) {
    is_over_ = is_over_ || (is_inside && is_meant_to_be_alone());
    next_look_ = never;
    return;
  }
  is_over_ = has_heard_all();
  if (!is_over_ && !has_warned_ && context_.now - joined_at_ >= quiet_wait_max) warn_of_wait();
  if (!is_over_ && context_.now - joined_at_ >= wait_max) {
    context_.warn("the services or tags of some members have not arrived in " +
                  duration_text(wait_max) + "; lookups are answered without them");
    is_over_ = true;
  }
  const auto looks = (context_.now - joined_at_) / arrival_look_interval;
  next_look_ = is_over_ ? never : joined_at_ + (looks + 1) * arrival_look_interval;
}

void Arrival::warn_of_wait() {
  std::vector<std::string> names;
  for (const gossip::Slot slot : context_.members().slots()) {
    if (has_heard(slot)) continue;
    const gossip::Record& record = context_.members().at(slot);
    names.push_back(record.name + (gossip::is_live(record.state) ? "" : " (restarting)"));
  }
  has_warned_ = !names.empty();
  if (has_warned_) context_.warn("lookups wait for the services of " + first_few(names));
}

bool Arrival::is_meant_to_be_alone() const {
  // It had nobody to join, or has seen all others go.
  if (has_given_up_ || context_.node().phase() == Phase::joined) return true;
  const gossip::JoinTrouble& trouble = context_.node().join_trouble();
  if (origin_.remembers_peers || trouble.were_most_silent) return false;
  // It cannot found a cluster, so a seed that leads only to itself is incomplete.
  if (!origin_.may_vote && !origin_.seeds.empty()) return false;
  const auto is_on_lan = [](const JoinAttempt& one) { return one.stage == JoinStage::lan; };
  return origin_.may_be_first || trouble.is_own_seed ||
         std::ranges::all_of(trouble.attempts, is_on_lan);
}

bool Arrival::may_miss_a_seed() const {
  if (origin_.seeds.size() < 2) return false;
  const gossip::MemberTable& members = context_.members();
  if (!origin_.remembers_peers || members.live_count() < origin_.seeds.size()) return true;
  return std::ranges::any_of(origin_.seeds, [&](const HostPort& seed) {
    const auto address = parse_address(to_text(seed));
    return address && !members.find_live_at(*address);
  });
}

bool Arrival::has_heard_all() {
  const gossip::Node& node = context_.node();
  const Duration waited = context_.now - joined_at_;
  if (!node.has_synced() || (node.is_trying_to_join() && waited < silent_peer_time)) return false;
  // Those that answered first may be newcomers too.
  if (waited < listen_time && may_miss_a_seed()) return false;
  const bool misses_most = 2 * context_.members().live_count() <= origin_.seeds.size();
  // The cluster would list a seed that has failed or left, so this may be only a part of it.
  const bool lacks_one = context_.members().size() < origin_.seeds.size();
  if (waited < seed_search_time && (misses_most || lacks_one)) return false;
  if (context_.members().is_used(awaited_) && !has_heard(awaited_)) return false;
  return std::ranges::all_of(context_.members().slots(),
                             [this](gossip::Slot slot) { return has_heard(awaited_ = slot); });
}

bool Arrival::has_heard(gossip::Slot slot) const {
  const gossip::MemberTable& members = context_.members();
  const gossip::Record& record = members.at(slot);
  const auto topic = static_cast<std::uint8_t>(gossip::Topic::services);
  if (members.legacy(slot) != nullptr) return true;
  const Duration waited = context_.now - joined_at_;
  if (gossip::is_live(record.state)) {
    if (members.awaits_tags(slot)) return false;  // lookups filter by them
    return members.facts().find(slot, topic) != nullptr ||
           !wire::find_tag(record.tags, services_tag);
  }
  // It restarts at the same time, and the others still offer its services.
  const auto until = wire::find_tag(record.tags, gossip::restart_tag);
  return !until || waited >= restart_time_max ||
         context_.deadline_in(*until, restart_time_max) <= context_.now;
}

}  // namespace rollcall::member
