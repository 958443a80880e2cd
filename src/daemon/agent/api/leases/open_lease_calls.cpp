// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#include "daemon/agent/api/leases/open_lease_calls.hpp"

namespace rollcall::agent {
namespace {

constexpr std::size_t small_worker_shards_max = 256;
/// A renewal, a hand-over, and a read or release.
constexpr std::size_t large_worker_calls_max = 3;
/// Several times as many as a registry can have at once.
constexpr std::size_t large_workers_max = 4096;

std::string lease_key(const std::string& group, const std::string& id) {
  return group + ' ' + id;
}

}  // namespace

bool OpenLeaseCalls::Claims::add_hold(const std::string& group, const std::string& id) {
  const std::lock_guard lock(all_->mutex_);
  return add(lease_key(group, id), 1);
}

bool OpenLeaseCalls::Claims::add_plain(const std::string& group, const std::string& id) {
  const std::lock_guard lock(all_->mutex_);
  if (all_->large_workers_.empty()) return true;
  std::string name = lease_key(group, id);
  return !all_->large_workers_.contains(name) || add(std::move(name), large_worker_calls_max);
}

/// The caller has the lock.
bool OpenLeaseCalls::Claims::add(std::string name, std::size_t open_max) {
  std::size_t& count = all_->open_[name];
  if (count >= open_max) return false;
  ++count;
  own_.push_back(std::move(name));
  return true;
}

void OpenLeaseCalls::Claims::release() {
  if (own_.empty()) return;
  const std::lock_guard lock(all_->mutex_);
  for (const std::string& name : std::exchange(own_, {})) {
    const auto found = all_->open_.find(name);
    if (--found->second == 0) all_->open_.erase(found);
  }
}

void OpenLeaseCalls::Claims::note_shards(const std::string& group, const std::string& id,
                                         std::size_t count) const {
  if (count <= small_worker_shards_max) return;
  const std::lock_guard lock(all_->mutex_);
  // Those that are still there come back with their next answer.
  if (all_->large_workers_.size() >= large_workers_max) all_->large_workers_.clear();
  all_->large_workers_.insert(lease_key(group, id));
}

}  // namespace rollcall::agent
