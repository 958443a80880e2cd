// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <boost/asio/steady_timer.hpp>

#include "io/system/clock.hpp"
#include "runtime/agreement/agreement_loop.hpp"

namespace rollcall::runtime {

void AgreementLoop::found(Instant until, std::function<void(consensus::Founding)> done) {
  const consensus::Founding step = engine_->found(until);
  if (is_over(step)) return done(step);
  await_founding(until, std::move(done));
}

void AgreementLoop::await_founding(Instant until, std::function<void(consensus::Founding)> done) {
  constexpr Duration look_interval = std::chrono::milliseconds(20);
  const consensus::Founding step = engine_->founding();
  // The caller's next look at the status must show the new log.
  const bool is_shown = board().status().voters == engine_->status().voters;
  if ((is_over(step) && is_shown) || is_stopped_ || current_instant() >= until) return done(step);
  const auto timer = std::make_shared<boost::asio::steady_timer>(room_->io, look_interval);
  timer->async_wait([timer, weak = weak_from_this(), until,
                     done = std::move(done)](const boost::system::error_code&) mutable {
    if (const auto self = weak.lock()) self->await_founding(until, std::move(done));
  });
}

}  // namespace rollcall::runtime
