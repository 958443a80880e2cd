// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include "embedded/lease_server/host.hpp"
#include "protocol/registry/registry.hpp"
#include "rollcall/error.hpp"
#include "system/io/process/unique_fd.hpp"

namespace rollcall::runtime {

/// Watches processes by the descriptors that they have sent, so it needs neither their pid
/// namespace nor /proc. All work of a process has ended in two cases:
///
/// - The process has ended, and its tether (lease/tether.hpp) has hung up without a mark.
/// - Process 1 of its pid namespace has ended. The kernel ends all others in it first.
///
/// Limits:  at most an eighth of the descriptors. Further processes keep their full leases.
///          The latest `unwatched_max` leases wait for descriptors. Older ones need a renewal.
/// Threads: the agreement's.
class TetherWitness {
 public:
  using Holders = std::set<registry::MemberName>;
  /// Gets leases of one process.
  using OnEnded = std::function<void(const Holders&)>;
  static constexpr std::size_t unwatched_max = 1024;

  TetherWitness(boost::asio::io_context& io, OnEnded on_ended)
      : io_(io),
        on_ended_(std::move(on_ended)) {}

  /// Takes the tether, the process's pidfd, and optionally that of its process 1. The leases of the
  /// request are watched at once, because the process may die before it renews them.
  /// Errors: invalid_option; overloaded.
  std::expected<void, Error> add(const lease_server::WitnessedRequest& request,
                                 std::vector<io::UniqueFd> descriptors);
  /// False if the process is unknown. The lease then waits for add() with this request's number.
  bool watch(const registry::MemberName& holder, const lease_server::WitnessedRequest& request);
  /// Also forgets the processes that have had no lease for a while.
  void forget_ended(const registry::Registry& registry);
  [[nodiscard]] std::size_t lease_count() const;
  void forget_all();

 private:
  using Descriptor = boost::asio::posix::stream_descriptor;
  struct Process {
    std::vector<Descriptor> descriptors;  // as in add(); empty once all work has ended
    Holders holders;
    Instant used_at;
    bool has_held = false;
  };
  using ProcessPtr = std::shared_ptr<Process>;
  struct UnwatchedLease {
    registry::MemberName holder;
    std::uint64_t request = 0;
  };

  void adopt_leases(Process& process, std::uint64_t request);
  [[nodiscard]] bool has_room_for(std::size_t descriptors) const;
  void await(const ProcessPtr& process, std::size_t place,
             void (TetherWitness::*then)(const ProcessPtr&));
  void on_exit(const ProcessPtr& process);
  void on_work_ended(const ProcessPtr& process);

  boost::asio::io_context& io_;
  OnEnded on_ended_;
  std::map<std::string, ProcessPtr> processes_;
  std::deque<UnwatchedLease> unwatched_;  // the oldest first
};

}  // namespace rollcall::runtime
