// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "protocol/consensus/replica/log_merge.hpp"

#include <span>

#include "protocol/consensus/mutants.hpp"

namespace rollcall::consensus {
namespace {

/// So many members of other logs get the rank at once; the others are next.
constexpr std::size_t meet_peers_max = 8;
/// Each leader hears so often of logs that have ended, from each member that had a part in them.
constexpr int ended_reports_max = 3;
constexpr std::size_t ended_reported_max = 8;

/// Null if the frame is not about one log.
const LogId* log_of(const Frame& frame) {
  if (const auto* const raft = std::get_if<RaftFrame>(&frame)) return &raft->log;
  if (const auto* const propose = std::get_if<ProposeFrame>(&frame)) return &propose->log;
  if (const auto* const read = std::get_if<ReadFrame>(&frame)) return &read->log;
  if (const auto* const fetch = std::get_if<Fetch>(&frame)) return &fetch->log;
  if (const auto* const want = std::get_if<WantVoters>(&frame)) return &want->log;
  if (const auto* const meet = std::get_if<Meet>(&frame)) return &meet->rank.log;
  return nullptr;
}

}  // namespace

void LogMerge::tick() {
  leave_if_isolated();
  if (!has_ended_ && context_.now >= end_at_) {
    has_ended_ = true;
    end_at_ = never;
    end_.what.log = log_.id();
    context_.emit(end_);
  }
  report_ended_logs();
  if (!log_.leads()) log_.yield_to({});  // the next leader meets the other log, too
  if (log_.has_taken_over()) lead();
}

Instant LogMerge::next_deadline() const {
  Instant at = std::min(end_at_, report_at_);
  if (log_.has_taken_over() && !log_.is_ending()) at = std::min(at, advertise_at_);
  if (isolated_since_) at = std::min(at, *isolated_since_ + Timing::isolation_timeout);
  return at;
}

// --- the end of a log ----------------------------------------------------------------------------
bool LogMerge::refuse_if_ended(const std::string& from, const Frame& frame) {
  const LogId* const log = log_of(frame);
  const EndedLog* const ended = log == nullptr ? nullptr : context_.ended(*log);
  if (ended != nullptr) context_.send(from, LogOver{*ended});
  return ended != nullptr;
}

void LogMerge::schedule_end(const LogId& successor, Instant at) {
  end_ = {.what = {.log = {}, .successor = successor}, .is_decided = true};
  end_at_ = at;
}

void LogMerge::on_log_over(const LogOver& frame) {
  if (frame.ended.log != log_.id() || log_.id().is_nobody() || has_ended_) return;
  schedule_end(frame.ended.successor, context_.now);
}

void LogMerge::on_membership_committed(const raft::Membership& membership) {
  if (membership.successor.is_nobody() || end_at_ != never || has_ended_) return;
  schedule_end(membership.successor, context_.now + Timing::end_linger);
}

std::optional<EndedLog> LogMerge::committed_end() const {
  if (end_at_ == never || !end_.is_decided) return std::nullopt;
  return EndedLog{.log = log_.id(), .successor = end_.what.successor};
}

void LogMerge::on_peers() {
  advertise_at_ = std::min(advertise_at_, context_.now + Timing::meet_again);
  const Peers& peers = context_.peers;
  const auto shares_log = [this](const Peer& peer) {
    return peer.is_live() && peer.name != context_.config.self && peer.log == log_.id();
  };
  const Peer* const foreign = log_.first_foreign();
  is_isolated_ =
      !log_.id().is_nobody() && foreign != nullptr && std::ranges::none_of(peers, shares_log);
  if (!is_isolated_) return isolated_since_.reset();
  if (!isolated_since_) isolated_since_ = context_.now;
  foreign_log_ = foreign->log;
}

/// A member without a vote has nothing that another log could lack. But it cannot know that its own
/// has ended, so it tells nobody so, and may come back.
void LogMerge::leave_if_isolated() {
  if (!isolated_since_ || context_.now - *isolated_since_ < Timing::isolation_timeout) return;
  isolated_since_.reset();
  if (has_ended_ || end_at_ != never || log_.is_member()) return;
  schedule_end(foreign_log_, context_.now);
  end_.is_decided = false;
}

/// The view numbers of an ended log must not be used again in its successor. It may have ended
/// before its last leader could say so, and leaders change. So all who know tell each leader, and
/// the registry remembers.
void LogMerge::report_ended_logs() {
  const std::vector<EndedLog>& ended = context_.config.ended;
  if (ended.empty() || has_ended_) return;
  const std::string_view leader = log_.leads() && !log_.has_taken_over() ? "" : leader_.name();
  if (reported_to_ != leader) {
    reported_to_ = leader;
    reports_ = 0;
    report_at_ = leader.empty() ? never : context_.now;
  }
  if (context_.now < report_at_) return;
  report_at_ = ++reports_ < ended_reports_max ? context_.now + Timing::meet_interval : never;
  const std::uint64_t seconds = context_.unix_now();
  for (const EndedLog& one : std::span(ended).last(std::min(ended.size(), ended_reported_max))) {
    if (log_.leads()) {
      context_.emit(MetLog{.log = one.log, .unix_seconds = seconds});
    } else {
      context_.send(reported_to_, Meet{.rank = {.log = one.log}, .unix_seconds = seconds});
    }
  }
}

// --- which log continues -------------------------------------------------------------------------
void LogMerge::lead() {
  if (log_.is_ending() && log_.raft()->membership().successor.is_nobody()) {
    const raft::MembershipChange last{.kind = raft::ChangeKind::note,
                                      .successor = log_.successor()};
    (void)log_.request(&raft::Raft::change, last);
  }
  if (context_.now < advertise_at_ || log_.is_ending()) return;
  // An uncommitted membership may be lost, and a rank that was advertised must never fall.
  advertise_at_ = context_.now + Timing::meet_again;
  if (!log_.is_membership_committed()) return;
  Meet meet = own_meet();
  meet.is_led = true;
  advertise(meet);
}

/// Without is_led it makes no log end: it only keeps view numbers from being used again.
Meet LogMerge::own_meet() const {
  return {.rank = rank_of(log_.id(), log_.raft()->membership(), log_.raft()->commit()),
          .unix_seconds = context_.unix_now()};
}

/// False if no member of another log is known.
bool LogMerge::advertise(const Meet& meet) {
  std::vector<const Peer*> foreign;
  for (const Peer& peer : context_.peers) {
    if (log_.is_foreign(peer)) foreign.push_back(&peer);
  }
  advertise_at_ = foreign.empty() ? never : context_.now + Timing::meet_interval;
  for (std::size_t i = 0; i < std::min(foreign.size(), meet_peers_max); ++i) {
    context_.send(foreign[advertised_++ % foreign.size()]->name, meet);
  }
  return !foreign.empty();
}

void LogMerge::on_meet(const std::string& from, const Meet& meet) {
  const bool has_other_log = !log_.id().is_nobody() && meet.rank.log != log_.id();
  if (!has_other_log || log_.raft() == nullptr || has_ended_) return;
  if (!log_.leads()) {
    const std::string_view leader = leader_.name();
    Meet forwarded = meet;
    forwarded.is_passed_on = true;
    if (!leader.empty() && !meet.is_passed_on) context_.send(leader, forwarded);
    if (leader.empty() && log_.participates() && meet.is_led) context_.send(from, own_meet());
    return;
  }
  if (!log_.has_taken_over() || !log_.is_membership_committed() || log_.is_ending()) return;
  const Meet own = own_meet();
  if (!meet.is_led || !meet.rank.outranks(own.rank) || is_mutant(LifeMutant::no_log_gives_way)) {
    return context_.emit(MetLog{.log = meet.rank.log,
                                .is_led = meet.is_led,
                                .unix_seconds = std::max(own.unix_seconds, meet.unix_seconds)});
  }
  // The successor must hear of this log before it ends.
  if (!meet.is_passed_on) context_.send(from, own);
  if (!meet.is_passed_on || advertise(own)) log_.yield_to(meet.rank.log);
}

}  // namespace rollcall::consensus
