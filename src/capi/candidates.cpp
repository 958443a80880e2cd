// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "capi/results.hpp"
#include "capi/waitable.hpp"
#include "lease/guard.hpp"

namespace rollcall {

BOOST_DESCRIBE_STRUCT(CandidateOptions, (),
                      (address, meta, ttl, ends_with_process, ends_with_member, leads_once,
                       is_quiet));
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
      publish_state();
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
  }

  [[nodiscard]] const std::string& id() const { return id_; }

  [[nodiscard]] rollcall::Candidate::Status status() const {
    const Lock lock = locked();
    return candidate_ ? candidate_->status() : rollcall::Candidate::Status();
  }

  [[nodiscard]] Leadership leadership() const {
    const Lock lock = locked();
    return current();
  }

  void wait_for_change(std::int64_t timeout_ms, std::uint64_t& token) {
    using rollcall::capi::Refusal;
    const std::uint64_t known = std::exchange(token, 0);
    Lock lock = locked();
    if (!wait(lock, timeout_ms, [&] { return current().token != known; })) {
      throw Refusal({rollcall::ErrorCode::closed, "the candidate is closed"});
    }
    set_news(false);
    token = current().token;
    if (auto error = candidate_->error(); error && token == known) throw Refusal(*std::move(error));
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

 private:
  void end_leadership() {
    wake_for_good();
    const Lock lock = locked();
    update_guards();
  }

  // The rest needs the lock.

  void update_guards() {
    for (const auto& one : guards_) {
      if (const auto guard = one.lock()) guard->update(current());
    }
  }

  [[nodiscard]] unsigned state() const override {
    if (!candidate_) return final_state;
    // Read first, so that an attempt that has won never shows as tried but not leading.
    const rollcall::Candidate::Status status = candidate_->status();
    unsigned bits = current().token != 0 ? ROLLCALL_STATE_LEADING : ROLLCALL_STATE_NOT_LEADING;
    if (status.has_tried) bits |= ROLLCALL_STATE_TRIED;
    if (candidate_->error()) bits |= ROLLCALL_STATE_FAILING;
    if (status.is_watched) bits |= ROLLCALL_STATE_WATCHED;
    if (!status.why_unwatched.empty()) bits |= ROLLCALL_STATE_UNWATCHED;
    if (is_closed()) bits |= ROLLCALL_STATE_CLOSED;
    if (status.has_left) bits |= ROLLCALL_STATE_LEFT;
    if (leads_once_ && has_led_ && (bits & ROLLCALL_STATE_LEADING) == 0) {
      bits |= ROLLCALL_STATE_SPENT;
    }
    return bits;
  }

  [[nodiscard]] Leadership current() const {
    const auto found = is_closed() ? std::nullopt : candidate_->leadership();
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

// NOLINTNEXTLINE(readability-identifier-naming): a name of rollcall.h
struct rollcall_guard {
  std::shared_ptr<rollcall::lease::Guard> guard;
  rollcall::runtime::ForkMark fork = {};
};

namespace rollcall::capi {

extern "C" {

rollcall_error* rollcall_lead(rollcall_handle* handle, const char* group, const char* id,
                              const char* details, rollcall_candidate** out) {
  return produce(out, [&] {
    const CandidateOptions names{.group = given(group, "group"), .id = id == nullptr ? "" : id};
    return std::make_unique<rollcall_candidate>(handle, details_of(details, names));
  });
}

uint64_t rollcall_candidate_token(const rollcall_candidate* candidate, int64_t* left_ns) {
  const auto [token, until] = is_own(candidate) ? candidate->leadership() : Candidate::Leadership();
  if (left_ns != nullptr) *left_ns = std::max(until - LeaseClock::now(), Duration::zero()).count();
  return token;
}

rollcall_error* rollcall_candidate_wait(rollcall_candidate* candidate, int64_t timeout_ms,
                                        uint64_t* token) {
  return guarded([&] {
    if (!is_own(candidate)) *given(token, "token") = 0;
    own(candidate, "candidate").wait_for_change(timeout_ms, *given(token, "token"));
  });
}

int rollcall_candidate_fd(const rollcall_candidate* candidate) {
  return is_own(candidate) ? candidate->fd() : -1;
}

const char* rollcall_candidate_id(const rollcall_candidate* candidate) {
  return candidate == nullptr ? "" : candidate->id().c_str();
}

uint32_t rollcall_candidate_state(rollcall_candidate* candidate, uint32_t awaited,
                                  int64_t timeout_ms) {
  return is_own(candidate) ? candidate->await_state(awaited, timeout_ms)
                           : rollcall_candidate::final_state;
}

rollcall_error* rollcall_candidate_status(const rollcall_candidate* candidate,
                                          rollcall_result** out) {
  return produce(out,
                 [&] { return result_of(api::to_json(own(candidate, "candidate").status())); });
}

rollcall_error* rollcall_poller_add_candidate(rollcall_poller* poller,
                                              rollcall_candidate* candidate, uint32_t awaited) {
  return guarded([&] { own(candidate, "candidate").add_to(own(poller, "poller"), awaited); });
}

void rollcall_candidate_resign(rollcall_candidate* candidate) {
  if (is_own(candidate)) candidate->resign();
}

void rollcall_candidate_close(rollcall_candidate* candidate) {
  if (is_own(candidate)) candidate->close();
}

void rollcall_candidate_free(rollcall_candidate* candidate) {
  rollcall_candidate_close(candidate);
  if (is_own(candidate)) delete candidate;
}

// --- Child processes -----------------------------------------------------------------------------

rollcall_error* rollcall_candidate_run(rollcall_candidate* candidate, const char* const* command,
                                       int* exit_code) {
  return guarded([&] {
    *given(exit_code, "exit_code") = -1;
    *exit_code = value_of(own(candidate, "candidate").add_guard()->run(texts_of(command), [] {}));
  });
}

void rollcall_note_child_process() {
  note_child_process();
}

rollcall_error* rollcall_guard_create(rollcall_candidate* candidate, rollcall_guard** out) {
  return produce(out, [&] {
    return std::make_unique<rollcall_guard>(own(candidate, "candidate").add_guard());
  });
}

int rollcall_guard_fd(const rollcall_guard* guard) {
  return is_own(guard) ? lease::Tether::of_this_process().writing_end() : -1;
}

void rollcall_guard_enter(const rollcall_guard* guard) {
  if (guard != nullptr && guard->fork.is_inherited()) guard->guard->enter();
}

void rollcall_guard_stop(rollcall_guard* guard) {
  if (is_own(guard)) guard->guard->stop();
}

rollcall_error* rollcall_guard_finish(rollcall_guard* guard, int* wait_status) {
  return guarded(
      [&] { *given(wait_status, "wait_status") = value_of(own(guard, "guard").guard->outcome()); });
}

void rollcall_guard_free(rollcall_guard* guard) {
  if (is_own(guard)) delete guard;
}

}  // extern "C"

}  // namespace rollcall::capi
