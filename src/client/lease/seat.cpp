// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "client/lease/seat.hpp"

#include <algorithm>
#include <cstdio>
#include <utility>

#include <unistd.h>

#include "base/schema/errors.hpp"
#include "base/text.hpp"
#include "client/lease/unique_id.hpp"
#include "protocol/registry/limits.hpp"
#include "protocol/registry/rules.hpp"
#include "system/io/process/member_thread.hpp"
#include "system/io/process/random_seed.hpp"
#include "system/io/process/shielded.hpp"

namespace rollcall::lease {
namespace {

using election::Action;

CandidateOptions completed(CandidateOptions options) {
  if (options.id.empty()) options.id = unique_id();
  if (options.shards > 0) options.needs_turn = false;
  if (options.needs_turn) options.meta.try_emplace(std::string(auto_meta_key), auto_meta_off);
  return options;
}

registry::Terms terms_of(const CandidateOptions& options) {
  if (options.shards == 0) return {.limit = options.limit};
  return {options.limit, options.shards, options.hand_over_time, options.balance_after};
}

std::atomic<std::uint64_t> last_seat_key = 0;

/// A process hears of a missing witness once, however many leases it takes.
std::atomic<bool> has_warned_of_witness = false;

}  // namespace

std::optional<Error> Seat::check(const CandidateOptions& options) {
  if (options.group == registry::auto_group) {
    return invalid_option("group", "the group must be named; found 'auto'");
  }
  if (options.ttl < LeaseTerms::ttl_min || options.ttl > registry::ttl_max) {
    return invalid_option("ttl", "found " + duration_text(options.ttl) + "; allowed: " +
                                     duration_text(LeaseTerms::ttl_min) + " to 24h");
  }
  if (options.check.type == CheckType::command) {
    return invalid_option("check.type",
                          "other members would run that command; allowed: tcp, http or grpc");
  }
  if (options.check.target.size() > registry::check_target_bytes_max ||
      !options.check.body.empty() || !options.check.headers.empty() ||
      !options.check.method.empty()) {
    return invalid_option("check",
                          "allowed: a target of at most 512 bytes, and no method, headers or body");
  }
  if (const Duration timeout = options.progress_timeout;
      timeout != Duration::zero() && (timeout < registry::ttl_min || timeout > registry::ttl_max)) {
    return invalid_option("progress_timeout",
                          "found " + duration_text(timeout) + "; allowed: 100ms to 24h, or none");
  }
  const CandidateOptions whole = completed(options);
  if (auto error = group_name_error(whole.group)) return error;
  if (auto error = name_error("id", whole.id)) return error;
  registry::MemberSpec spec{.id = whole.id, .address = whole.address, .ttl = whole.ttl};
  for (const auto& [key, value] : whole.meta) spec.meta.push_back({key, value});
  auto problem = registry::problem_with_group_name(whole.group);
  if (!problem) problem = registry::problem_with(spec);
  if (!problem) problem = registry::problem_with(terms_of(options));
  if (!problem) return std::nullopt;
  return invalid_option(problem->field, "allowed: " + std::string(problem->allowed));
}

Seat::Seat(CandidateOptions options, Candidate::OnChange on_change, io::CallbackPool& pool,
           const Backend& backend)
    : key_(election::Dispatcher::Key{++last_seat_key}),
      backend_(backend),
      queue_(pool.make_queue()),
      callbacks_(new Callbacks{std::move(on_change), std::exchange(options.on_status, nullptr)}),
      candidacy_(completed(options), options.id.empty() ? "" : random_word(),
                 backend.attempts_max(), lease_now()) {
  ::pthread_sigmask(SIG_SETMASK, nullptr, &creator_signals_);
}

// --- For the program -----------------------------------------------------------------------------

void Seat::change(const std::function<void(Instant)>& change) {
  std::unique_lock lock(mutex_);
  const Instant now = lease_now();
  const auto due = [this] { return std::pair(election_.next_request_at(), ledger_.orders()); };
  const auto before = due();
  change(now);
  if (has_published_events_) has_published_events_ = ledger_.has_events(now);
  if (due() == before) return;
  lock.unlock();
  wake_(shared_from_this());
}

std::optional<Candidate::Leadership> Seat::leadership() {
  std::optional<Candidate::Leadership> found;
  change([&](Instant now) { found = leadership_of(candidacy_.show_token(now)); });
  return found;
}

std::optional<Candidate::Leadership> Seat::peek_leadership() {
  const std::scoped_lock lock(mutex_);
  return leadership_of(candidacy_.take_token(lease_now()));
}

void Seat::note_shown() {
  if (!has_shards()) change([this](Instant now) { election_.on_shown(now); });
}

std::optional<Candidate::Leadership> Seat::leadership_of(std::uint64_t token) const {
  if (token == 0) return std::nullopt;
  return {{token, LeaseClock::time_point(election_.deadline().time_since_epoch())}};
}

Candidate::Status Seat::status() const {
  const std::scoped_lock lock(mutex_);
  return status_locked();
}

Candidate::Status Seat::status_locked() const {
  const bool is_sole_leader = published_token_ != 0 && options().needs_turn && options().limit == 1;
  Candidate::Status status{.has_tried = election_.has_tried(),
                           .has_left = candidacy_.has_left(),
                           .incarnation = election_.incarnation(),
                           .leader = is_sole_leader ? id() : election_.position().leader};
  if (!options().ends_with_process || status.incarnation == 0 || !status.has_tried) return status;
  if (!election_.is_watched()) {
    status.why_unwatched = why_unwatched_;
  } else if (tether_.is_marked() && ::getpid() != 1) {  // the kernel ends all others with process 1
    status.why_unwatched = tether_.why_marked();
  } else {
    status.is_watched = true;
  }
  return status;
}

std::optional<Error> Seat::error() const {
  const std::scoped_lock lock(mutex_);
  return election_.error();
}

std::string Seat::note_lapse() {
  const std::scoped_lock lock(mutex_);
  return election_.on_lapse(lease_now());
}

Duration Seat::overtime(Duration timeout) const {
  const std::scoped_lock lock(mutex_);
  return candidacy_.overtime(timeout);
}

std::expected<Call, Error> Seat::meta_call(election::Candidacy::Meta meta) {
  if (options().needs_turn) meta.try_emplace(std::string(auto_meta_key), auto_meta_off);
  registry::Meta entries;
  for (const auto& [key, value] : meta) entries.push_back({key, value});
  if (const auto problem = registry::problem_with(entries)) {
    return std::unexpected(
        invalid_option(problem->field, "allowed: " + std::string(problem->allowed)));
  }
  const std::scoped_lock lock(mutex_);
  return candidacy_.meta_call(std::move(meta), lease_now());
}

void Seat::keep_meta(election::Candidacy::Meta meta) {
  const std::scoped_lock lock(mutex_);
  candidacy_.keep_meta(std::move(meta));
}

bool Seat::resign() {
  const std::scoped_lock lock(mutex_);
  if (election_.has_resigned()) return false;
  resigned_at_ = lease_now();
  if (!candidacy_.resign(resigned_at_)) return false;
  leading_.reset();
  return true;
}

void Seat::begin_job() {
  change([this](Instant) { candidacy_.begin_job(); });
}

bool Seat::end_job() {
  const std::scoped_lock lock(mutex_);
  return candidacy_.end_job(lease_now());
}

void Seat::await_leaving(Duration limit) {
  if (io::is_member_thread) return;
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, resigned_at_ + limit - lease_now(),
                    [this] { return candidacy_.has_left(); });
}

void Seat::notify_waiters() {
  const std::scoped_lock lock(mutex_);
  changed_.notify_all();
}

std::expected<std::uint64_t, Error> Seat::await_turn(Instant until, const std::stop_token& stop) {
  constexpr Duration wait_max = std::chrono::hours(1);
  const std::stop_callback on_stop(stop, [this] { notify_waiters(); });
  std::unique_lock lock(mutex_);
  for (;;) {
    const Instant now = lease_now();
    if (auto error = candidacy_.final_error(now)) return std::unexpected(*std::move(error));
    if (const std::uint64_t token = candidacy_.take_token(now)) {
      election_.on_shown(now);
      return token;
    }
    if (stop.stop_requested() || (now >= until && election_.has_tried())) return 0;
    changed_.wait_for(lock, now < until ? std::min(until - now, wait_max) : wait_max);
  }
}

void Seat::use_ledger(const std::function<void(election::ShardLedger&, Instant)>& use) {
  change([&](Instant now) { use(ledger_, now); });
}

bool Seat::has_shard_news() const {
  if (!has_shards()) return false;
  const std::scoped_lock lock(mutex_);
  return ledger_.has_events(lease_now()) || candidacy_.final_error(lease_now());
}

std::expected<void, Error> Seat::await_shard_events(Instant until, const std::stop_token& stop) {
  const std::stop_callback on_stop(stop, [this] { notify_waiters(); });
  std::unique_lock lock(mutex_);
  const auto has_events = [this] { return ledger_.has_events(lease_now()); };
  const auto final_error = [this] { return candidacy_.final_error(lease_now()); };
  changed_.wait_for(lock, until - lease_now(),
                    [&] { return has_events() || final_error() || stop.stop_requested(); });
  if (auto error = final_error(); error && !has_events()) return std::unexpected(*std::move(error));
  return {};
}

void Seat::close_callbacks() {
  queue_->close();
  std::shared_ptr<const Callbacks> dropped;  // destroyed after the lock is released
  const std::scoped_lock lock(mutex_);
  dropped.swap(callbacks_);
}

// --- For the event loop --------------------------------------------------------------------------

election::Candidacy::Agenda Seat::apply(const Input& input) {
  const std::scoped_lock lock(mutex_);
  const Instant now = lease_now();
  if (input) input(candidacy_, now);
  publish(now);
  return candidacy_.agenda(now);
}

void Seat::on_answer(Action action, const election::Answer& answer) {
  const std::scoped_lock lock(mutex_);
  if (answer && !answer->is_watched) why_unwatched_ = backend_.why_unwatched();
  candidacy_.on_answer(action, answer, lease_now());
}

std::string Seat::loss_text(const std::string& error) const {
  return id() +
         (options().needs_turn ? " has lost the leadership of " : " has lost its lease in ") +
         group() + ": " + (error.empty() ? "its lease was not renewed in time" : error);
}

void Seat::publish(Instant now) {
  const std::uint64_t token = election_.token(now);
  if (token != 0 && !leading_) leading_ = tether_.hold_for_leadership();
  const std::uint64_t before = std::exchange(published_token_, token);
  const Instant deadline = token == 0 ? Instant() : election_.deadline();
  Candidate::Status status = status_locked();
  std::string error = election_.error() ? election_.error()->message : "";
  const bool has_events = has_shards() && ledger_.has_events(now);
  const bool had_events = std::exchange(has_published_events_, has_events);
  if (token == before && deadline == published_deadline_ && has_events == had_events &&
      status == published_status_ && error == published_error_) {
    return;
  }
  if (!options().is_quiet && !election_.has_resigned()) {
    if (before != 0 && token == 0) {
      warnings_.push_back(loss_text(error));
    } else if (!status.why_unwatched.empty() && !has_warned_of_witness.exchange(true)) {
      warnings_.push_back("if this process dies, its leases last until their TTL: " +
                          status.why_unwatched);
    }
  }
  has_new_token_ = has_new_token_ || token != before;
  published_deadline_ = deadline;
  published_status_ = std::move(status);
  published_error_ = std::move(error);
  changed_.notify_all();
  if (is_callback_posted_ || !callbacks_) return;
  if (!has_new_token_ && warnings_.empty() && !callbacks_->on_status) return;
  queue_->post([self = shared_from_this()] { self->run_callbacks(); });
  is_callback_posted_ = true;
}

/// Warnings are written here too, because standard error can block.
void Seat::run_callbacks() {
  std::unique_lock lock(mutex_);
  is_callback_posted_ = false;
  const auto callbacks = callbacks_;
  const bool has_new_token = std::exchange(has_new_token_, false);
  const std::vector<std::string> warnings = std::exchange(warnings_, {});
  lock.unlock();
  if (callbacks->on_status) io::call_shielded(callbacks->on_status);
  if (has_new_token && callbacks->on_change) {
    // A job that on_change starts inherits the signal mask.
    sigset_t own;
    ::pthread_sigmask(SIG_SETMASK, &creator_signals_, &own);
    io::call_shielded(callbacks->on_change);
    ::pthread_sigmask(SIG_SETMASK, &own, nullptr);
  }
  for (const std::string& text : warnings) std::fprintf(stderr, "rollcall: %s\n", text.c_str());
}

}  // namespace rollcall::lease
