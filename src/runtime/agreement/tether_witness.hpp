// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include "io/system/unique_fd.hpp"
#include "registry/registry.hpp"
#include "rollcall/error.hpp"

namespace rollcall::runtime {

/// Watches processes by the descriptors that they have sent, so it needs neither their pid
/// namespace nor /proc. All work of a process has ended in two cases:
///
/// - The process has ended, and its tether (lease/tether.hpp) has hung up without a mark.
/// - Process 1 of its pid namespace has ended. The kernel ends all others in it first.
///
/// Limits:  at most an eighth of the descriptors. Further processes keep their full leases.
/// Threads: the agreement's.
class TetherWitness {
 public:
  using OnEnded = std::function<void(const registry::MemberName&)>;

  TetherWitness(boost::asio::io_context& io, OnEnded on_ended)
      : io_(io),
        on_ended_(std::move(on_ended)) {}

  /// Takes the tether, the process's pidfd, and optionally that of its process 1. Errors:
  /// invalid_option; overloaded.
  std::expected<void, Error> add(const std::string& id, std::vector<UniqueFd> descriptors);
  /// False if no process has this id.
  bool watch(const registry::MemberName& holder, const std::string& id);
  /// Also forgets the processes that have had no lease for a while.
  void forget_ended(const registry::Registry& registry);
  [[nodiscard]] std::size_t lease_count() const;
  void forget_all() { processes_.clear(); }

 private:
  using Descriptor = boost::asio::posix::stream_descriptor;
  struct Process {
    std::vector<Descriptor> descriptors;  // as in add(); empty once all work has ended
    std::set<registry::MemberName> holders;
    Instant used_at;
    bool has_held = false;
  };
  using ProcessPtr = std::shared_ptr<Process>;

  [[nodiscard]] bool has_room_for(std::size_t descriptors) const;
  void await(const ProcessPtr& process, std::size_t place,
             void (TetherWitness::*then)(const ProcessPtr&));
  void on_exit(const ProcessPtr& process);
  void on_work_ended(const ProcessPtr& process);

  boost::asio::io_context& io_;
  OnEnded on_ended_;
  std::map<std::string, ProcessPtr> processes_;
};

}  // namespace rollcall::runtime
