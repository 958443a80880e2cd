// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/election/candidacy.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "base/ids.hpp"
#include "base/prng.hpp"

namespace rollcall::election {

Candidacy::Candidacy(CandidateOptions options, std::string claim, std::size_t agents, Instant now)
    : options_(std::move(options)),
      claim_(std::move(claim)),
      election_(
          {.group = options_.group,
           .id = options_.id,
           .ttl = options_.ttl,
           .is_id_unique = claim_.empty(),
           .agents = agents,
           .needs_turn = options_.needs_turn,
           .progress_timeout = options_.progress_timeout,
           .is_semaphore = options_.limit > 1,
           .must_show_loss = (options_.needs_turn || options_.shards > 0) && !options_.leads_once,
           .has_shards = options_.shards > 0},
          now),
      created_at_(now) {}

// --- For the program -----------------------------------------------------------------------------

std::uint64_t Candidacy::take_token(Instant now) {
  if (is_resigning_) return 0;
  if (options_.leads_once) election_.make_leadership_final(now);
  return election_.token(now);
}

std::uint64_t Candidacy::show_token(Instant now) {
  election_.on_shown(now);
  if (!ledger_.has_work()) election_.on_progress(now);
  return take_token(now);
}

void Candidacy::begin_job() {
  ++jobs_;
  election_.excuse_progress(true);
}

bool Candidacy::end_job(Instant now) {
  ROLLCALL_CHECK(jobs_ > 0);
  election_.excuse_progress(--jobs_ > 0);
  election_.on_progress(now);
  // This long before the deadline, a guard begins to stop its job.
  if (now >= election_.deadline() - LeaseTerms{options_.ttl}.request_timeout()) {
    election_.on_lapse(now);
  }
  return jobs_ == 0 && is_resigning_;
}

bool Candidacy::resign(Instant now) {
  if (election_.has_resigned()) return false;
  is_resigning_ = true;
  if (jobs_ > 0) return false;
  election_.resign(now);
  return true;
}

bool Candidacy::has_left() const {
  const bool is_doubtful = election_.incarnation() == 0 && election_.error();
  return election_.has_ended() || (election_.has_resigned() && is_doubtful);
}

Duration Candidacy::overtime(Duration timeout) const {
  constexpr int requests = 32;
  if (!join_time_ || election_.incarnation() == 0 || election_.error()) return {};
  Prng prng(hash_combine(hash_bytes(options_.id), election_.incarnation()));
  return prng.between({}, std::clamp<Duration>(std::min(requests * *join_time_, timeout / 4), {},
                                               std::chrono::seconds(1)));
}

std::expected<Call, Error> Candidacy::meta_call(Meta meta, Instant now) {
  if (take_token(now) == 0) {
    return std::unexpected(Error{ErrorCode::unknown_member,
                                 options_.id + " has no lease in " + options_.group + " any more"});
  }
  return Call{.request = {.action = Action::set_meta, .incarnation = election_.incarnation()},
              .group = options_.group,
              .member = {.id = options_.id, .meta = std::move(meta)}};
}

std::optional<Error> Candidacy::final_error(Instant now) const {
  if (is_resigning_) return Error{ErrorCode::closed, options_.id + " has left " + options_.group};
  const auto& error = election_.error();
  if (!error || error->code == ErrorCode::closed) return error;
  const bool is_refusal = error->code == ErrorCode::denied ||
                          error->code == ErrorCode::not_allowed ||
                          error->code == ErrorCode::invalid_option;
  return is_refusal && election_.token(now) == 0 ? error : std::nullopt;
}

// --- For the dispatcher --------------------------------------------------------------------------

/// A program whose functions all go on has not seen the loss.
Instant Candidacy::next_request_at() const {
  const bool is_out = election_.incarnation() == 0 && !election_.has_resigned();
  return is_out && ledger_.may_hang() ? never : election_.next_request_at();
}

Lane Candidacy::next_lane() const {
  if (election_.next_action() == Action::release) return Lane::releases;
  return election_.incarnation() == 0 ? Lane::claims : Lane::renewals;
}

Candidacy::Agenda Candidacy::agenda(Instant now) const {
  const Instant leads_until = election_.token(now) == 0 ? never : election_.deadline();
  return {.request_at = next_request_at(),
          .lane = next_lane(),
          .hand_over_at = ledger_.next_request_at(),
          .leads_until = leads_until,
          .news_at = std::min(leads_until, ledger_.next_event_at(now)),
          .has_tried = election_.has_tried(),
          .is_in_group = election_.incarnation() != 0 && !election_.has_resigned(),
          .is_abandoned = election_.has_resigned() && election_.error() && !election_.has_ended(),
          .has_ended = election_.has_ended()};
}

std::optional<Call> Candidacy::take_call(Lane lane, Instant now) {
  Call call{.group = options_.group, .member = {.id = options_.id}};
  if (lane == Lane::releases && ledger_.next_request_at() <= now) {
    call.request = ledger_.send();
    return call;
  }
  if (next_request_at() > now || next_lane() != lane) return std::nullopt;
  const Action action = election_.next_action();
  if (action == Action::join) {
    call.member = {.id = options_.id,
                   .address = options_.address,
                   .ttl = options_.ttl,
                   .meta = meta_,
                   .check = options_.check,
                   .ends_with_member = options_.ends_with_member,
                   .limit = options_.limit,
                   .shards = options_.shards,
                   .hand_over_time = options_.hand_over_time,
                   .balance_after = options_.balance_after};
  }
  if (action == Action::join || action == Action::read) call.claim = claim_;
  call.wants_witness =
      options_.ends_with_process && (action == Action::join || action == Action::renew);
  call.request = election_.send(now);
  return call;
}

void Candidacy::on_answer(Action action, const Answer& answer, Instant now) {
  if (action == Action::hand_over || action == Action::drain) return ledger_.on_answer(answer, now);
  if (action == Action::join && answer && !join_time_) join_time_ = now - created_at_;
  election_.on_answer(action, answer, now);
}

}  // namespace rollcall::election
