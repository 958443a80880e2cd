// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/member/log/detour.hpp"

#include <algorithm>
#include <utility>

#include "protocol/member/mutants.hpp"

namespace rollcall::member {
namespace {

bool is_relayed_request(const consensus::Frame& frame) {
  return std::holds_alternative<consensus::ProposeFrame>(frame) ||
         std::holds_alternative<consensus::ReadFrame>(frame) ||
         std::holds_alternative<consensus::Renew>(frame);
}

bool is_relayed_reply(const consensus::Frame& frame) {
  return std::holds_alternative<consensus::ProposeRefused>(frame) ||
         std::holds_alternative<consensus::ReadReply>(frame) ||
         std::holds_alternative<consensus::RenewReply>(frame);
}

}  // namespace

void Detour::on_peers(const consensus::Peers& peers) {
  peers_ = peers;
  if (const consensus::Peer* const self = peers.find(self_)) outdated_ = self->outdated;
  std::erase_if(paths_, [this](const auto& one) { return !relays(one.first); });
}

bool Detour::relays(const std::string& name) const {
  const consensus::Peer* const peer = peers_.find(name);
  return peer != nullptr && peer->voter != 0 && peer->is_live() && name != self_;
}

/// An old clone of a listed member must not silence it.
bool Detour::is_refused(const std::string& name) const {
  if (!std::ranges::binary_search(outdated_, name)) return false;
  const consensus::Peer* const listed = peers_.find(name);
  return listed == nullptr || !listed->takes_part || !listed->is_live();
}

void Detour::on_unreachable(const std::string& peer, Instant now) {
  if (is_mutant(Mutant::takes_no_detour)) return;
  if (relays(peer)) paths_[peer].cut_until = now + consensus::Timing::detour_lifetime;
}

Detour::Verdict Detour::on_frame(const std::string& from, consensus::Frame frame, Instant now) {
  if (is_refused(from)) return {};
  if (auto* const relay = std::get_if<consensus::Relay>(&frame)) {
    return on_relay(from, std::move(*relay), now);
  }
  if (const auto path = paths_.find(from); path != paths_.end()) {
    // Only the way back may be cut, so a relayed request still gets a relayed reply.
    Instant& until = path->second.cut_until;
    until = std::min(until, now + consensus::Timing::forward_timeout);
    if (path->second.asks_through.empty() || until <= now) paths_.erase(path);
  }
  if (from == asked_ && is_relayed_reply(frame)) reply_due_ = never;
  const auto* const reply = std::get_if<consensus::FetchReply>(&frame);
  if (reply != nullptr && reply->stale_ms == 0 && !is_overdue(from, now) &&
      std::holds_alternative<consensus::FetchedEntries>(reply->what)) {
    source_ = from;
  }
  return Arrived{from, std::move(frame)};
}

Detour::Verdict Detour::on_relay(const std::string& from, consensus::Relay relay, Instant now) {
  auto frame = consensus::decode_frame(relay.frame);
  if (!relays(relay.member) || !frame) return {};
  const bool is_request = is_relayed_request(*frame);
  if (!is_request && !is_relayed_reply(*frame)) return {};
  if (!relay.is_passed_on) {
    return consensus::SendFrame{
        relay.member,
        consensus::Relay{.member = from, .is_passed_on = true, .frame = std::move(relay.frame)}};
  }
  if (!is_request && from != source_) return {};
  if (is_request) {
    paths_[relay.member] = {.cut_until = now + consensus::Timing::detour_lifetime,
                            .asks_through = from};
  }
  return Arrived{relay.member, std::move(*frame)};
}

std::optional<consensus::SendFrame> Detour::copy_of(const std::string& to,
                                                    const consensus::Frame& frame, Instant now) {
  const bool is_request = is_relayed_request(frame);
  if (!is_request && !is_relayed_reply(frame)) return std::nullopt;
  const bool gets_reply = is_request && !std::holds_alternative<consensus::ProposeFrame>(frame);
  if (gets_reply && (reply_due_ == never || to != asked_) && relays(to)) {
    using consensus::Timing;
    asked_ = to;
    reply_due_ = now + Timing::detour_after + 3 * peers_.find(to)->round_trip +
                 Timing::answer_time_per_member * std::ssize(peers_);
  }
  const auto path = paths_.find(to);
  const bool has_failed = path != paths_.end() && now < path->second.cut_until;
  const bool is_silent = is_request && is_overdue(to, now) && !is_mutant(Mutant::takes_no_detour);
  if (!has_failed && !is_silent) return std::nullopt;
  const std::string& through = is_request ? source_ : path->second.asks_through;
  if (through == to || !relays(through)) return std::nullopt;
  consensus::Relay relay{.member = to, .frame = {}};
  consensus::encode_frame(frame, relay.frame);
  return consensus::SendFrame{through, std::move(relay)};
}

}  // namespace rollcall::member
