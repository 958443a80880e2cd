// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "rollcall/candidate.hpp"

#include <ctime>
#include <utility>

#include "base/schema/errors.hpp"
#include "client/lease/guard.hpp"
#include "client/lease/scheduler.hpp"
#include "system/io/process/exceptions.hpp"
#include "system/io/process/forks.hpp"

namespace rollcall {

LeaseClock::time_point LeaseClock::now() noexcept {
  timespec now{};
  clock_gettime(CLOCK_BOOTTIME, &now);
  return time_point(std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec));
}

class Candidate::Impl {
 public:
  Impl(std::shared_ptr<lease::Scheduler> its_scheduler, std::shared_ptr<lease::Seat> its_seat)
      : scheduler(std::move(its_scheduler)),
        seat(std::move(its_seat)) {}
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;
  ~Impl() {
    try {
      scheduler->resign(seat);
      seat->await_leaving(seat->request_timeout());
    } catch (...) {
      io::report_exception("a lease may last until its TTL");
    }
  }

  std::shared_ptr<lease::Scheduler> scheduler;
  std::shared_ptr<lease::Seat> seat;
  io::ForkMark fork;
};

std::expected<Candidate, Error> lease::Scheduler::stand(std::shared_ptr<Scheduler> scheduler,
                                                        const CandidateOptions& options,
                                                        Candidate::OnChange on_change) {
  if (auto error = Seat::check(options)) return std::unexpected(*std::move(error));
  return io::or_error([&]() -> std::expected<Candidate, Error> {
    const auto seat = std::make_shared<Seat>(options, std::move(on_change), scheduler->pool_,
                                             scheduler->backend_);
    // The candidate keeps the scheduler alive for as long as the program can reach the seat.
    seat->set_waker([&self = *scheduler](const std::shared_ptr<Seat>& own) { self.wake(own); });
    Candidate candidate(io::owned_by_this_process(new Candidate::Impl(scheduler, seat)));
    scheduler->loop_.post([&self = *scheduler, seat] { self.add(seat); });
    return candidate;
  });
}

lease::Seat* lease::Seat::of(const Candidate& candidate) {
  const auto& impl = candidate.impl_;
  return !impl || impl->fork.is_inherited() ? nullptr : impl->seat.get();
}

Error lease::Seat::why_missing(const Candidate& candidate) {
  return candidate.impl_ ? forked_error() : Error{ErrorCode::closed, "this object was moved from"};
}

Candidate::Candidate(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}
Candidate::Candidate(Candidate&&) noexcept = default;
Candidate& Candidate::operator=(Candidate&& other) noexcept {
  if (this == &other) return *this;
  if (lease::Seat* const seat = lease::Seat::of(*this)) seat->close_callbacks();
  impl_ = std::move(other.impl_);
  return *this;
}
Candidate::~Candidate() {
  // A running callback may still use this object.
  if (lease::Seat* const seat = lease::Seat::of(*this)) seat->close_callbacks();
}

const std::string& Candidate::id() const {
  static const std::string none;
  return impl_ ? impl_->seat->id() : none;
}

std::optional<Candidate::Leadership> Candidate::leadership() const {
  lease::Seat* const seat = lease::Seat::of(*this);
  return seat == nullptr ? std::nullopt : seat->leadership();
}

Candidate::Status Candidate::status() const {
  if (lease::Seat::of(*this) == nullptr) return {.has_tried = true, .has_left = true};
  return impl_->seat->status();
}

std::string Candidate::trouble() const {
  return error().value_or(Error()).message;
}

std::optional<Error> Candidate::error() const {
  lease::Seat* const seat = lease::Seat::of(*this);
  if (seat == nullptr) return lease::Seat::why_missing(*this);
  seat->note_shown();  // a program that reads why it has lost does not hang
  return seat->error();
}

lease::Scheduler::MetaSetter lease::Scheduler::meta_setter(const Candidate& candidate) {
  return [scheduler = candidate.impl_->scheduler,
          seat = candidate.impl_->seat](const Candidate::Meta& meta) -> std::expected<void, Error> {
    auto call = seat->meta_call(meta);
    if (!call) return std::unexpected(std::move(call).error());
    const auto answer = scheduler->ask(*call, Groups::default_timeout);
    if (!answer) return std::unexpected(answer.error());
    seat->keep_meta(std::move(call->member.meta));
    return {};
  };
}

std::expected<void, Error> Candidate::set_meta(const Meta& meta) const {
  if (lease::Seat::of(*this) == nullptr) return std::unexpected(lease::Seat::why_missing(*this));
  return io::or_error([&] { return lease::Scheduler::meta_setter(*this)(meta); });
}

void Candidate::resign() {
  if (lease::Seat::of(*this) != nullptr) impl_->scheduler->resign(impl_->seat);
}

std::expected<std::shared_ptr<lease::Guard>, Error> lease::Guard::create(
    const Candidate& candidate) {
  if (Seat::of(candidate) == nullptr) return std::unexpected(Seat::why_missing(candidate));
  const Seat& seat = *candidate.impl_->seat;
  candidate.impl_->seat->begin_job();
  const Tether::Hold job(
      nullptr, [own = candidate.impl_->seat, scheduler = candidate.impl_->scheduler](void*) {
        if (own->end_job()) scheduler->resign(own);
      });
  const auto leadership = candidate.leadership();
  if (!leadership) {
    return std::unexpected(
        Error{ErrorCode::not_allowed, "this process does not lead " + seat.group()});
  }
  const bool is_first = !Tether::of_this_process().has_guards();
  auto guard =
      std::make_shared<Guard>(seat.group(), seat.id(), *leadership, seat.request_timeout());
  guard->job_ = job;
  if (is_first) candidate.impl_->scheduler->renew_all();  // dismisses a witness without the tether
  return guard;
}

std::expected<int, Error> Candidate::run(const std::vector<std::string>& command) const {
  return io::or_error([&]() -> std::expected<int, Error> {
    const auto guard = lease::Guard::create(*this);
    if (!guard) return std::unexpected(guard.error());
    // Callbacks cannot pass on the renewals: the caller may be one of them.
    return (*guard)->run(command, [&] { (*guard)->update(leadership()); });
  });
}

void note_child_process() noexcept {
  lease::Tether::note_child();
}

}  // namespace rollcall
