// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/election.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "base/text.hpp"
#include "client/election/mutants.hpp"

namespace rollcall::election {
namespace {

/// The entry is there, but another join has taken its lease away.
bool has_no_lease(Action action, const Error& error) {
  return action == Action::renew && error.code == ErrorCode::not_allowed && error.field == "id";
}

}  // namespace

Election::Election(Config config, Instant now)
    : config_(std::move(config)),
      terms_{.ttl = config_.ttl},
      action_(config_.is_id_unique ? Action::join : Action::read),
      due_at_(now) {}

Instant Election::next_request_at() const {
  const bool is_too_late = final_token_ != 0 && due_at_ >= deadline();
  const bool is_held_back = is_halted_ || is_too_late || is_hung(due_at_) || has_unseen_loss_;
  const bool is_idle = has_ended_ || (is_held_back && !has_resigned());
  return sent_at_ || is_idle ? never : due_at_;
}

std::uint64_t Election::token(Instant at) const {
  const bool is_replaced = final_token_ != 0 && token_ != final_token_;
  return at < deadline() && !has_resigned() && !is_replaced ? token_ : 0;
}

void Election::check_invariants(Instant now) const {
  ROLLCALL_CHECK(token_ == 0 || incarnation_ != 0);
  ROLLCALL_CHECK(!has_unseen_loss_ || incarnation_ == 0);
  ROLLCALL_CHECK(!has_ended_ || has_resigned());
  // A lease is counted from a request that has been sent.
  ROLLCALL_CHECK(expires_at_ <= now + config_.ttl);
  ROLLCALL_CHECK(renewed_until_.value_or(now) <= now + config_.ttl);
}

Request Election::send(Instant now) {
  ROLLCALL_CHECK(!sent_at_);
  on_deadline(now);
  if (token_ != 0) sent_late_ = std::max(sent_late_, now - due_at_);
  sent_at_ = now;
  if (action_ == Action::join) streamed_ = {};
  if (action_ != Action::read) is_renewal_wanted_ = false;
  is_lapse_sent_ = is_lapse_unreported_ && (action_ == Action::renew || action_ == Action::release);
  // The program has not said that its work has stopped, so the view must not say "left".
  const bool is_overdue = drained_until_ && has_had_turn_ && !has_resigned();
  return {.action = action_,
          .incarnation = incarnation_,
          .has_lapsed = is_lapse_sent_ || (is_overdue && action_ == Action::release)};
}

void Election::schedule(Action action, Instant at) {
  action_ = action;
  due_at_ = at;
}

// --- Answers -------------------------------------------------------------------------------------

void Election::on_answer(Action action, const Answer& answer, Instant now) {
  if (!sent_at_ || action != action_) return;  // a release has taken its place
  on_deadline(now);
  const bool is_drain = answer ? answer->is_draining && answer->incarnation == incarnation_
                               : answer.error().field == drained_field;
  if (is_drain) note_drain(now);
  halt_if_final_leadership_is_lost(now);
  if (!answer) {
    on_failure(action, answer.error(), now);
  } else if (action == Action::join) {
    on_joined(*answer, now);
  } else if (action == Action::renew) {
    on_renewed(*answer, now);
  } else if (action == Action::release) {
    forget_settled_join();
    if (answer->view != 0) position_.leader = answer->leader;
    on_released(now);
  } else if (incarnation_ == 0) {
    on_id_checked(*answer, now);
  } else {
    on_entry_checked(*answer, now);
  }
  sent_at_.reset();
  apply_stream(now);
  follow_drain();
  halt_if_final_leadership_is_lost(now);
  check_invariants(now);
}

void Election::on_failure_ahead(const Error& error) {
  if (!sent_at_ && incarnation_ == 0 && !has_resigned()) count_failure(error);
}

void Election::count_failure(const Error& error) {
  report(error);
  if (++failures_ >= config_.agents) has_tried_ = true;
}

void Election::on_failure(Action action, const Error& error, Instant now) {
  const bool is_gone = error.code == ErrorCode::unknown_member;
  const bool names_entry = action == Action::renew || action == Action::release;
  if (is_gone && names_entry) return on_refused(action, now);
  count_failure(error);
  if (error.code == ErrorCode::unreachable) is_watched_ = false;
  if (action == Action::join && error.code == ErrorCode::timeout) {
    join_pending_until_ = now + terms_.request_timeout();
  }
  // Nobody else would ever remove it. That waits until the candidate's work must have ended.
  if (has_no_lease(action, error) && now >= expires_at_) action = Action::release;
  schedule(incarnation_ == 0 ? Action::read : action, now + terms_.retry_interval());
  if (!has_resigned()) return;
  const bool may_have_entry = incarnation_ != 0 || join_pending_until_;
  has_ended_ = is_gone || !may_have_entry || error.code == ErrorCode::closed ||
               now >= give_up_at_ || is_mutant(Mutant::releases_once);
}

/// The incarnation has ended, but a recovery may have given the entry a new one. Or the entry is a
/// condemned worker, which keeps its shards for the rest of its lease. The read tells which.
void Election::on_refused(Action action, Instant now) {
  if (action == Action::renew && lapse_.empty()) is_refused_ = true;
  // If the stream has shown the loss first, its reason is reported already.
  if (action == Action::renew && incarnation_ != 0) report(loss_error(now));
  if (action == Action::release || position_.shards.empty()) {
    token_ = 0;
    position_ = {};
  }
  // Once a release was sent, an entry with an id that others may have could be a successor's.
  if (action == Action::release && !config_.is_id_unique) return on_released(now);
  schedule(Action::read, now);
}

/// A join that timed out earlier may still arrive, and create another entry.
void Election::on_released(Instant now) {
  lose_entry(now);
  has_ended_ = has_resigned() && !join_pending_until_;
  if (has_ended_) error_.reset();
  schedule(Action::read, now);
}

/// The lease of another candidate with the same id must end first, or both would lead.
void Election::on_id_checked(const Position& position, Instant now) {
  position_ = position;
  forget_settled_join();
  if (is_own(position)) return hold(position.incarnation, now);
  schedule(Action::read, now + LeaseTerms::claim_pause);
  if (has_resigned()) {
    has_ended_ = !join_pending_until_;
    if (has_ended_) error_.reset();
  } else if (position.incarnation == 0) {
    schedule(Action::join, now);
  } else {
    has_tried_ = true;
    report({ErrorCode::name_in_use,
            config_.id + " is in " + config_.group + " already; waiting for its lease to end"});
    report_doubt(now);
  }
}

bool Election::is_own(const Position& position) const {
  if (position.incarnation == 0 || is_mutant(Mutant::disowns_lost_join)) return false;
  if (config_.is_id_unique || is_mutant(Mutant::adopts_any_entry)) return true;
  return position.creator == Creator::self;
}

void Election::on_joined(const Position& position, Instant now) {
  if (position.incarnation == 0) {
    if (!join_pending_until_) join_pending_until_ = now;
    return schedule(Action::read, now);
  }
  hold(position.incarnation, now);
  expires_at_ = *sent_at_ + config_.ttl;
  is_watched_ = position.is_watched;
  if (position.view != 0 && !has_resigned()) confirm(position, now);
}

void Election::on_renewed(const Position& position, Instant now) {
  if (incarnation_ == 0) return schedule(Action::read, now);
  is_watched_ = position.is_watched;
  if (is_lapse_sent_) is_lapse_unreported_ = false;
  if (now < expires_at_ && position.view != 0) {
    expires_at_ = *sent_at_ + config_.ttl;
    return confirm(position, now);
  }
  if (position_.view != 0 && now >= expires_at_ && is_mutant(Mutant::abandons_late_lease)) {
    lose_entry(now);
    return schedule(Action::read, now + config_.ttl);
  }
  // The answer has no position, or it does not continue a running lease. A read shows who owns
  // the entry.
  renewed_until_ = *sent_at_ + config_.ttl;
  schedule(Action::read, now);
}

void Election::on_entry_checked(const Position& position, Instant now) {
  const auto renewed_until = std::exchange(renewed_until_, std::nullopt);
  const bool is_foreign = position.creator == Creator::other && !is_own(position);
  if (position.incarnation == incarnation_ && !is_foreign) {
    if (has_resigned()) return schedule(Action::release, now + terms_.retry_interval());
    if (renewed_until) {
      expires_at_ = *renewed_until;
      return confirm(position, now);
    }
    // The renewal was refused, so the cluster is about to evict the entry.
    if (position_.shards.empty()) {
      expires_at_ = {};
    } else if (position.view >= position_.view) {
      position_ = position;
    }
    return schedule(Action::renew, now + terms_.retry_interval());
  }
  const bool is_renumbered = position.is_renumbered && position.incarnation == position.view;
  if (is_renumbered && now < expires_at_) return hold(position.incarnation, now);
  lose_entry(now);
  on_id_checked(position, now);
}

/// Two holders of a semaphore may first see themselves lead in the same view. Their incarnations
/// differ, and rise in the order in which places are granted.
std::uint64_t Election::token_in(std::uint64_t view) const {
  return config_.is_semaphore ? incarnation_ : view;
}

void Election::begin_turn(std::uint64_t token, Instant now) {
  ROLLCALL_CHECK(incarnation_ != 0);
  ROLLCALL_CHECK(!is_halted_);
  if (drained_until_) return;
  token_ = token;
  has_had_turn_ = true;
  if (std::exchange(doubt_until_, Instant()) != Instant()) error_.reset();
  // Once its program has begun, a worker gets shards whether that asks or not.
  if (!config_.needs_turn) is_token_shown_ = has_shown_token_;
  if (config_.needs_turn || progress_until_ == never) on_progress(now);
}

/// The entry is the candidate's own. It cannot lead before confirm().
void Election::hold(std::uint64_t incarnation, Instant now) {
  incarnation_ = incarnation;
  token_ = 0;
  has_unseen_loss_ = false;
  expires_at_ = {};
  position_ = {};
  schedule(has_resigned() ? Action::release : Action::renew, now);
}

/// A member leads until it leaves, so even an old view in which it leads is still right.
void Election::confirm(const Position& position, Instant now) {
  forget_settled_join();
  if (is_halted_) return;
  const bool is_ignored = position_.view != 0 && is_mutant(Mutant::ignores_leads);
  const bool has_turn = position.leads || !config_.needs_turn;
  if (has_turn && token_ == 0 && !is_ignored) begin_turn(token_in(position.view), now);
  if (position.view >= position_.view) position_ = position;
  has_tried_ = true;
  if (!drained_until_) error_.reset();
  lapse_.clear();
  is_refused_ = false;
  sent_late_ = {};
  if (token_ == 0) report_doubt(now);
  // All leases with the same TTL are due at the same time, and can share a request.
  const Duration interval = terms_.heartbeat_interval();
  const Instant renewed_at = expires_at_ - config_.ttl;
  const Instant next = renewed_at + interval - renewed_at.time_since_epoch() % interval;
  schedule(Action::renew, is_renewal_wanted_ ? now : std::max(now, next));
}

void Election::lose_entry(Instant now) {
  report(loss_error(now));
  has_unseen_loss_ = config_.must_show_loss && (is_token_shown_ || is_hung(now)) &&
                     !is_mutant(ProgramMutant::rejoins_unseen);
  incarnation_ = 0;
  token_ = 0;
  has_had_turn_ = is_lapse_unreported_ = false;
  drained_until_.reset();
  renewed_until_.reset();
  streamed_ = {};
  halt_if_final_leadership_is_lost(now);
}

void Election::note_drain(Instant now) {
  if (config_.has_shards || incarnation_ == 0 || drained_until_) return;
  drained_until_ =
      has_had_turn_ && !is_mutant(Mutant::leaves_when_drained) ? now + config_.ttl : now;
  report(loss_error(now));
  token_ = 0;
  halt_if_final_leadership_is_lost(now);
}

/// The cluster usually ends the lease before this release is due.
void Election::follow_drain() {
  if (!drained_until_ || sent_at_ || has_resigned() || action_ == Action::release) return;
  schedule(Action::release, *drained_until_);
}

/// The answer to the open request shows the effect of every join that was over when it was sent.
void Election::forget_settled_join() {
  if (sent_at_ >= join_pending_until_) join_pending_until_.reset();
}

void Election::report_doubt(Instant now) {
  if (now >= doubt_until_) return;
  report(
      {ErrorCode::timeout, "an earlier attempt of this process may still hold " + config_.group});
}

/// Keeps the reason for a halt.
void Election::report(Error error) {
  if (!is_halted_ || has_resigned() || !error_) error_ = std::move(error);
}

// --- The stream of positions ---------------------------------------------------------------------

void Election::on_position(const Position& position, Instant now) {
  // After a recovery, only a read can tell whether an entry with a new incarnation is the same.
  if (position.view == 0 || position.is_renumbered) return renew_soon(now);
  // A drain makes no view of the group.
  const bool is_drain = position.is_draining && position.view == streamed_.view;
  if (position.view > streamed_.view || is_drain) streamed_ = position;
  apply_stream(now);
  check_invariants(now);
}

void Election::apply_stream(Instant now) {
  if (incarnation_ == 0 || has_resigned()) return;
  on_deadline(now);
  if (streamed_.view > incarnation_ && streamed_.incarnation != incarnation_) {
    lose_entry(now);
    if (!sent_at_) schedule(Action::read, now);
    return;
  }
  if (streamed_.incarnation != incarnation_) return;
  if (streamed_.is_draining) {
    note_drain(now);
    follow_drain();
  }
  // The position counts only once an answer has confirmed the lease.
  if (position_.view == 0 || streamed_.view <= position_.view) return;
  position_ = streamed_;
  if (token_ == 0 && !is_halted_ && streamed_.leads) begin_turn(token_in(streamed_.view), now);
}

void Election::renew_soon(Instant now) {
  is_renewal_wanted_ = true;
  if (action_ == Action::renew) due_at_ = std::min(due_at_, now);
}

// --- The program ---------------------------------------------------------------------------------

void Election::on_shown(Instant now) {
  on_deadline(now);
  is_token_shown_ = token(now) != 0;
  has_shown_token_ = has_shown_token_ || is_token_shown_;
  has_unseen_loss_ = false;
}

void Election::on_progress(Instant at) {
  if (config_.progress_timeout > Duration::zero()) progress_until_ = at + config_.progress_timeout;
}

void Election::on_deadline(Instant now) {
  if (token_ == 0 || now < deadline() || has_resigned()) return;
  if (lapse_.empty()) on_lapse(now);
  if (is_hung(now)) report(loss_error(now));
}

/// The last error says it best, unless this process itself has not run.
std::string Election::on_lapse(Instant now) {
  if (!lapse_.empty() || token_ == 0) return lapse_;
  lapse_ = why_not_renewed(now);
  is_lapse_unreported_ = config_.needs_turn || config_.has_shards;
  if (!error_ || lapse_ != error_->message) report(loss_error(now));
  return lapse_;
}

/// The driver wakes up at deadline(), so a lapse that is noticed much later shows a pause.
std::string Election::why_not_renewed(Instant now) const {
  using Tenths = std::chrono::duration<std::int64_t, std::deci>;
  constexpr Duration lateness_max = std::chrono::milliseconds(500);
  const auto about = [](Duration time) { return duration_text(std::chrono::ceil<Tenths>(time)); };
  const Duration silence = now - sent_at_.value_or(due_at_);
  if (now > deadline() + lateness_max) {
    return "this process was paused for at least " + about(silence);
  }
  if (error_) return error_->message;
  const Duration late = std::max(sent_late_, sent_at_ ? Duration() : silence);
  if (sent_at_ && silence > late) return "the agent has not answered for " + about(silence);
  return "this process was paused or overloaded, and its renewal was " + about(late) + " late";
}

bool Election::is_hung(Instant at) const {
  const bool is_waiting = config_.needs_turn && token_ == 0;
  return at > progress_until_ && !is_waiting && !is_progress_excused_;
}

Error Election::loss_error(Instant now) const {
  std::string what = " was removed from " + config_.group;
  if (drained_until_) {
    what = " was drained from " + config_.group;
  } else if (is_hung(now)) {
    what = " made no progress for " + duration_text(config_.progress_timeout) +
           ", so its lease in " + config_.group + " was not renewed";
  } else if (!lapse_.empty() && has_had_turn_ && !is_refused_) {
    what = " could not renew its lease in " + config_.group + " in time: " + lapse_;
  } else if (std::ranges::any_of(position_.shards, &HeldShard::is_asked)) {
    what = " did not release its shards in time, or" + what;
  }
  return {ErrorCode::unknown_member, config_.id + what};
}

// --- The end -------------------------------------------------------------------------------------

void Election::make_leadership_final(Instant now) {
  if (final_token_ == 0) final_token_ = token(now);
}

void Election::halt_if_final_leadership_is_lost(Instant now) {
  if (final_token_ == 0 || token(now) != 0) return;
  token_ = 0;
  is_halted_ = true;
}

void Election::halt(Error why) {
  if (has_resigned()) return;
  is_halted_ = true;
  has_tried_ = true;
  error_ = std::move(why);
}

void Election::resign(Instant now) {
  if (has_resigned()) return;
  on_deadline(now);
  give_up_at_ = now + release_time_max;
  if (incarnation_ != 0) {
    sent_at_.reset();
    return schedule(Action::release, now);
  }
  if (sent_at_ && action_ == Action::join) return;  // its answer has the incarnation
  has_ended_ = !join_pending_until_;
  if (has_ended_ || action_ != Action::read) sent_at_.reset();
  schedule(Action::read, now);
}

}  // namespace rollcall::election
