// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <utility>

#include "runtime/node/node_loop.hpp"

/// What a running member does while its writes fail or hang.
namespace rollcall::runtime {
namespace {

constexpr Duration store_retry_interval = std::chrono::seconds(1);
constexpr Duration store_warning_interval = std::chrono::minutes(1);

}  // namespace

void NodeLoop::on_store_failed(const Error& error) {
  if (is_stopped_) return;
  watch_store();
  const Instant now = current_instant();
  if (now < next_store_warning_) return;
  next_store_warning_ = now + store_warning_interval;
  note_warning(error);
}

/// Soon tries failed writes again, and ends the waits that have lasted too long.
void NodeLoop::watch_store() {
  if (std::exchange(is_store_watched_, true)) return;
  store_timer_.expires_after(store_retry_interval);
  store_timer_.async_wait([self = shared_from_this()](const boost::system::error_code& error) {
    if (error || self->is_stopped_) return;
    self->is_store_watched_ = false;
    self->store_->retry();
    self->service_writes_.on_deadline(current_instant());
    if (self->service_writes_.deadline() != never) self->watch_store();
  });
}

}  // namespace rollcall::runtime
