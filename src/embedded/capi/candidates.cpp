// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "embedded/capi/candidate.hpp"

// NOLINTNEXTLINE(readability-identifier-naming): a name of rollcall.h
struct rollcall_guard {
  std::shared_ptr<rollcall::lease::Guard> guard;
  rollcall::io::ForkMark fork = {};
};

namespace rollcall::capi {

namespace {

struct MetaDetails {
  Candidate::Meta meta = {};
};
BOOST_DESCRIBE_STRUCT(MetaDetails, (), (meta));

}  // namespace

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
  if (!is_own(candidate)) return rollcall_candidate::final_state;
  rollcall_error_free(guarded([candidate] { candidate->note_shown(); }));
  return candidate->await_state(awaited, timeout_ms);
}

rollcall_error* rollcall_candidate_status(const rollcall_candidate* candidate,
                                          rollcall_result** out) {
  return produce(out,
                 [&] { return result_of(api::to_json(own(candidate, "candidate").status())); });
}

int64_t rollcall_candidate_overtime(const rollcall_candidate* candidate, int64_t timeout_ms) {
  if (!is_own(candidate)) return 0;
  const std::chrono::milliseconds timeout(std::clamp<int64_t>(timeout_ms, 0, INT32_MAX));
  return std::chrono::floor<std::chrono::milliseconds>(candidate->overtime(timeout)).count();
}

rollcall_error* rollcall_poller_add_candidate(rollcall_poller* poller,
                                              rollcall_candidate* candidate, uint32_t awaited) {
  return guarded([&] {
    own(candidate, "candidate").note_shown();
    candidate->add_to(own(poller, "poller"), awaited);
  });
}

rollcall_error* rollcall_candidate_set_meta(rollcall_candidate* candidate, const char* details) {
  return guarded(
      [&] { own(candidate, "candidate").set_meta(details_of<MetaDetails>(details).meta); });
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
