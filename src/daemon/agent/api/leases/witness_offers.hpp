// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "embedded/runtime/agreement/tether_witness.hpp"
#include "system/io/process/random_seed.hpp"

namespace rollcall::agent {

/// The ids under which a process may send its descriptors. An id works once, and stands in for the
/// token, which a client never sends to a socket that it was not configured with.
///
/// Threads: any.
class WitnessOffers {
 public:
  std::string make(std::uint64_t request_number) {
    constexpr std::size_t open_max = 1024;
    const std::scoped_lock lock(mutex_);
    if (open_.size() == open_max) open_.pop_front();
    open_.push_back({.process = random_word() + random_word(), .number = request_number});
    return open_.back().process;
  }
  bool is_open(const std::string& id) {
    const std::scoped_lock lock(mutex_);
    return std::ranges::find(open_, id, &lease_server::WitnessedRequest::process) != open_.end();
  }
  /// Returns the request that got this offer. Its process is known by the offer's id from now on.
  std::optional<lease_server::WitnessedRequest> take(const std::string& id) {
    const std::scoped_lock lock(mutex_);
    const auto found = std::ranges::find(open_, id, &lease_server::WitnessedRequest::process);
    if (found == open_.end()) return std::nullopt;
    lease_server::WitnessedRequest request = std::move(*found);
    open_.erase(found);
    return request;
  }

 private:
  std::mutex mutex_;
  std::deque<lease_server::WitnessedRequest> open_;
};

}  // namespace rollcall::agent
