// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "runtime/storage/store_writer.hpp"

#include <utility>

#include "base/check.hpp"

namespace rollcall::runtime {

StoreWriter::StoreWriter(Store store, Worker& disk) : disk_(disk), store_(std::move(store)) {}

void StoreWriter::save_boot(std::uint64_t boot) {
  enqueue(Kind::boot, [boot](Store& store) { return store.save_boot(boot); });
}

void StoreWriter::save_peers(std::vector<Address> peers) {
  enqueue(Kind::peers,
          [peers = std::move(peers)](Store& store) { return store.save_peers(peers); });
}

void StoreWriter::save_settings(core::VersionedSettings settings) {
  enqueue(Kind::settings,
          [settings = std::move(settings)](Store& store) { return store.save_settings(settings); });
}

void StoreWriter::save_services(Store::ServiceRows services, OnResult on_result) {
  enqueue(Kind::services,
          [services = std::move(services), on_result = std::move(on_result)](Store& store) {
            Result result = store.save_services(services);
            on_result(result);
            return result;
          });
}

void StoreWriter::save_key_changes(std::string changes) {
  enqueue(Kind::key_changes,
          [changes = std::move(changes)](Store& store) { return store.save_key_changes(changes); });
}

void StoreWriter::save_log(const consensus::LogId& log) {
  enqueue(Kind::log, [log](Store& store) { return store.save_log(log); });
}

void StoreWriter::retry() {
  const std::lock_guard lock(mutex_);
  if (!waiting_.empty()) schedule();
}

void StoreWriter::enqueue(Kind kind, Write write) {
  const std::lock_guard lock(mutex_);
  waiting_.insert_or_assign(kind, std::move(write));
  schedule();
}

/// With the lock held. At most one write and one close of each member wait, so that there is
/// always a place in the queue.
void StoreWriter::schedule() {
  if (std::exchange(is_scheduled_, true)) return;
  ROLLCALL_CHECK(disk_.post([self = shared_from_this()] { self->write_all(); }));
}

void StoreWriter::write_all() {
  std::map<Kind, Write> writes;
  {
    const std::lock_guard lock(mutex_);
    is_scheduled_ = false;
    std::swap(writes, waiting_);
  }
  if (!store_) return;
  std::optional<Error> failure;
  for (auto& [kind, write] : writes) {
    const Result result = write(*store_);
    if (result) continue;
    failure = result.error();
    const std::lock_guard lock(mutex_);
    waiting_.try_emplace(kind, std::move(write));
  }
  if (failure) on_failed_(*failure);
}

void StoreWriter::close(std::function<void()> done) {
  ROLLCALL_CHECK(disk_.post([self = shared_from_this(), done = std::move(done)] {
    self->write_all();
    self->store_.reset();
    done();
  }));
}

}  // namespace rollcall::runtime
