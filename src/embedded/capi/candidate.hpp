// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "client/api/types/checks.hpp"
#include "client/lease/guard.hpp"
#include "client/lease/scheduler.hpp"
#include "client/lease/seat.hpp"
#include "client/lease/turns.hpp"
#include "embedded/capi/results.hpp"
#include "embedded/capi/waitable.hpp"

namespace rollcall {

BOOST_DESCRIBE_STRUCT(CandidateOptions, (),
                      (id, address, meta, ttl, ends_with_process, ends_with_member, leads_once,
                       is_quiet, check, limit, needs_turn, shards, hand_over_time, balance_after,
                       progress_timeout));
BOOST_DESCRIBE_STRUCT(Candidate::Status, (), (incarnation, leader, why_unwatched));

}  // namespace rollcall

// NOLINTNEXTLINE(readability-identifier-naming): a name of rollcall.h
struct rollcall_candidate final : rollcall::capi::Waitable {
 public:
  using Leadership = rollcall::Candidate::Leadership;
  using Guard = rollcall::lease::Guard;

  static constexpr unsigned final_state = ROLLCALL_STATE_NOT_LEADING | ROLLCALL_STATE_TRIED |
                                          ROLLCALL_STATE_CLOSED | ROLLCALL_STATE_LEFT;

  rollcall_candidate(rollcall_handle* handle, rollcall::CandidateOptions options)
      : owner_(rollcall::capi::own(handle, "handle").shared),
        leads_once_(options.leads_once),
        link_(owner_->closing.source().get_token(), [this] { end_leadership(); }) {
    options.on_status = [this] {
      const Lock lock = locked();
      update_guards();
      has_shard_news() ? set_news(true) : publish_state();
    };
    const auto on_change = [this] {
      const Lock lock = locked();
      set_news(true);
    };
    auto made =
        rollcall::capi::through(handle, [&](auto& it) { return it.lead(options, on_change); });
    id_ = made.id();
    const Lock lock = locked();
    candidate_ = std::move(made);
    if (has_shard_news()) set_news(true);
  }

  [[nodiscard]] const std::string& id() const { return id_; }

  [[nodiscard]] rollcall::Candidate::Status status() const {
    const Lock lock = locked();
    return candidate_ ? candidate_->status() : rollcall::Candidate::Status();
  }

  [[nodiscard]] rollcall::Duration overtime(rollcall::Duration timeout) const {
    const Lock lock = locked();
    return is_closed() ? rollcall::Duration() : seat().overtime(timeout);
  }

  [[nodiscard]] Leadership leadership() const {
    const Lock lock = locked();
    return shown();
  }

  /// The program reads or awaits the state.
  void note_shown() const {
    const Lock lock = locked();
    if (!is_closed()) seat().note_shown();
  }

  void wait_for_change(std::int64_t timeout_ms, std::uint64_t& token) {
    using rollcall::capi::Refusal;
    const std::uint64_t known = std::exchange(token, 0);
    Lock lock = locked();
    if (!wait(lock, timeout_ms, [&] { return shown().token != known; })) {
      throw Refusal({rollcall::ErrorCode::closed, "the candidate is closed"});
    }
    set_news(false);
    token = shown().token;
    if (auto error = seat().error(); error && token == known) throw Refusal(*std::move(error));
  }

  /// Only before the program has the candidate, because this waits without the lock.
  void await_turn(std::int64_t timeout_ms) {
    rollcall::capi::value_of(
        rollcall::lease::await_turn(*candidate_, rollcall::capi::timeout_of(timeout_ms)));
  }

  /// Does nothing once the candidate is closed.
  void use_ledger(
      const std::function<void(rollcall::election::ShardLedger&, rollcall::Instant)>& use) {
    const Lock lock = locked();
    if (!is_closed()) seat().use_ledger(use);
  }

  std::vector<rollcall::ShardEvent> take_shard_events(std::int64_t timeout_ms) {
    namespace capi = rollcall::capi;
    namespace lease = rollcall::lease;
    using rollcall::Duration, rollcall::ErrorCode, rollcall::Instant, rollcall::ShardEvent;
    const Instant end = lease::lease_now() + capi::timeout_of(timeout_ms);
    Lock lock = locked();
    for (;;) {
      if (is_closed()) throw capi::Refusal({ErrorCode::closed, "the worker is closed"});
      capi::value_of(seat().await_shard_events(Instant()));
      std::vector<ShardEvent> events;
      seat().use_ledger([&](auto& ledger, Instant now) { events = ledger.take(now); });
      set_news(false);
      const Duration left = std::min(end - lease::lease_now(), seat().progress_interval());
      if (!events.empty() || left <= Duration::zero()) return events;
      wait(lock, std::chrono::ceil<std::chrono::milliseconds>(left).count(),
           [this] { return has_shard_news(); });
    }
  }

  std::shared_ptr<Guard> add_guard() {
    const Lock lock = locked();
    if (is_closed()) {
      throw rollcall::capi::Refusal({rollcall::ErrorCode::closed, "the candidate is closed"});
    }
    auto guard = rollcall::capi::value_of(Guard::create(*candidate_));
    std::erase_if(guards_, [](const auto& one) { return one.expired(); });
    guards_.push_back(guard);
    return guard;
  }

  /// Waits without the lock.
  void set_meta(const rollcall::Candidate::Meta& meta) const {
    Lock lock = locked();
    if (is_closed()) {
      throw rollcall::capi::Refusal({rollcall::ErrorCode::closed, "the candidate is closed"});
    }
    const auto set = rollcall::lease::Scheduler::meta_setter(*candidate_);
    lock.unlock();
    rollcall::capi::value_of(set(meta));
  }

  void resign() {
    end_leadership();
    const Lock lock = locked();
    if (candidate_) candidate_->resign();
  }

  void close() {
    end_leadership();
    for (const auto& one : guards_) {  // the list no longer changes
      if (const auto guard = one.lock()) guard->await_end();
    }
    std::optional<rollcall::Candidate> ending;  // leaves after the lock is released
    const Lock lock = locked();
    std::swap(ending, candidate_);
    publish_state();
  }

 protected:
  [[nodiscard]] unsigned state() const override {
    if (!candidate_) return final_state;
    // Read first, so that an attempt that has won never shows as tried but not leading.
    const rollcall::Candidate::Status status = candidate_->status();
    unsigned bits = current().token != 0 ? ROLLCALL_STATE_LEADING : ROLLCALL_STATE_NOT_LEADING;
    if (status.has_tried) bits |= ROLLCALL_STATE_TRIED;
    if (seat().error()) bits |= ROLLCALL_STATE_FAILING;
    if (status.is_watched) bits |= ROLLCALL_STATE_WATCHED;
    if (!status.why_unwatched.empty()) bits |= ROLLCALL_STATE_UNWATCHED;
    if (is_closed()) bits |= ROLLCALL_STATE_CLOSED;
    if (status.has_left) bits |= ROLLCALL_STATE_LEFT;
    if (has_shard_news()) bits |= ROLLCALL_STATE_SHARD_NEWS;
    if (leads_once_ && has_led_ && (bits & ROLLCALL_STATE_LEADING) == 0) {
      bits |= ROLLCALL_STATE_SPENT;
    }
    return bits;
  }

 private:
  void end_leadership() {
    wake_for_good();
    const Lock lock = locked();
    update_guards();
  }

  // The rest needs the lock.

  [[nodiscard]] rollcall::lease::Seat& seat() const {
    return *rollcall::lease::Seat::of(*candidate_);
  }
  [[nodiscard]] bool has_shard_news() const { return candidate_ && seat().has_shard_news(); }

  void update_guards() {
    for (const auto& one : guards_) {
      if (const auto guard = one.lock()) guard->update(current());
    }
  }

  [[nodiscard]] Leadership current() const {
    return noted(is_closed() ? std::nullopt : seat().peek_leadership());
  }
  /// The same for the program, so it counts as progress.
  [[nodiscard]] Leadership shown() const {
    return noted(is_closed() ? std::nullopt : candidate_->leadership());
  }
  [[nodiscard]] Leadership noted(const std::optional<Leadership>& found) const {
    has_led_ = has_led_ || found;
    return found.value_or(Leadership());
  }

  std::shared_ptr<rollcall_handle::Shared> owner_;
  bool leads_once_;
  mutable bool has_led_ = false;
  std::string id_;
  std::vector<std::weak_ptr<Guard>> guards_;
  std::optional<rollcall::Candidate> candidate_;
  HandleLink link_;
};
