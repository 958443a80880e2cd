// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "capi/waitable.hpp"

namespace rollcall {

BOOST_DESCRIBE_STRUCT(CandidateOptions, (),
                      (address, meta, ttl, ends_with_process, ends_with_member, leads_once));

}  // namespace rollcall

// NOLINTNEXTLINE(readability-identifier-naming): a name of rollcall.h
struct rollcall_candidate : rollcall::capi::Waitable {
 public:
  using Leadership = rollcall::Candidate::Leadership;

  rollcall_candidate(rollcall_handle* handle, const rollcall::CandidateOptions& options)
      : Waitable(handle),
        owner_(handle->shared) {
    const auto on_change = [this] {
      const Lock lock = locked();
      set_news(true);
    };
    candidate_ =
        rollcall::capi::through(handle, [&](auto& it) { return it.lead(options, on_change); });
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

  void close() {
    wake_for_good();
    std::optional<rollcall::Candidate> ending;  // leaves after the lock is released
    const Lock lock = locked();
    std::swap(ending, candidate_);
  }

 private:
  [[nodiscard]] Leadership current() const {
    return is_closed() ? Leadership() : candidate_->leadership().value_or(Leadership());
  }

  std::shared_ptr<rollcall_handle::Shared> owner_;
  std::optional<rollcall::Candidate> candidate_;
};

namespace rollcall::capi {

extern "C" {

rollcall_error* rollcall_lead(rollcall_handle* handle, const char* group, const char* id,
                              const char* details, rollcall_candidate** out) {
  return produce(out, [&] {
    const CandidateOptions names{.group = given(group, "group"), .id = given(id, "id")};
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

void rollcall_candidate_close(rollcall_candidate* candidate) {
  if (is_own(candidate)) candidate->close();
}

void rollcall_candidate_free(rollcall_candidate* candidate) {
  if (is_own(candidate)) delete candidate;
}

}  // extern "C"

}  // namespace rollcall::capi
