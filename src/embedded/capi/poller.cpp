// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "embedded/capi/poller.hpp"

#include <system_error>

namespace rollcall::capi {

int ReadySet::fd() {
  const std::lock_guard lock(mutex_);
  return has_any_.fd();
}

void ReadySet::post(const void* object) {
  const std::lock_guard lock(mutex_);
  objects_.insert(object);
  has_any_.set(true);
}

const void* ReadySet::take() {
  const std::lock_guard lock(mutex_);
  has_any_.set(objects_.size() > 1);
  return objects_.empty() ? nullptr : objects_.extract(objects_.begin()).value();
}

extern "C" {

rollcall_error* rollcall_poller_create(rollcall_poller** out) {
  return produce(out, [] {
    auto poller = std::make_unique<rollcall_poller>();
    if (poller->ready->fd() < 0) throw std::system_error(errno, std::generic_category(), "eventfd");
    return poller;
  });
}

rollcall_error* rollcall_poller_post(rollcall_poller* poller, const void* object) {
  return guarded([&] { own(poller, "poller").ready->post(given(object, "object")); });
}

int rollcall_poller_fd(const rollcall_poller* poller) {
  return is_own(poller) ? poller->ready->fd() : -1;
}

const void* rollcall_poller_take(rollcall_poller* poller) {
  return is_own(poller) ? poller->ready->take() : nullptr;
}

void rollcall_poller_free(rollcall_poller* poller) {
  if (is_own(poller)) delete poller;
}

}  // extern "C"

}  // namespace rollcall::capi
