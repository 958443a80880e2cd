// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <memory>
#include <optional>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include "embedded/runtime/agreement/own_leases.hpp"
#include "embedded/runtime/agreement/tether_witness.hpp"
#include "protocol/registry/registry.hpp"

namespace rollcall::runtime {

/// Knows when a process on this host that holds a lease has ended: another process by its pid
/// or by TetherWitness, an earlier life of this one by OwnLeases.
///
/// Limits:  watches take at most a quarter of the descriptors. Other holders keep their full lease.
/// Threads: the agreement's.
class LeaseWitness {
 public:
  using OnEnded = TetherWitness::OnEnded;

  LeaseWitness(boost::asio::io_context& io, const std::filesystem::path& directory,
               OnEnded on_ended)
      : io_(io),
        note_(directory),
        on_ended_(std::move(on_ended)),
        tethers_(io, on_ended_) {}

  /// Whether the end of the process will be noticed at once.
  bool watch(const registry::MemberName& holder, const member::ProcessName& process);
  /// Sets whether a restart of this very process ends the lease.
  void set_own(const registry::MemberName& holder, bool ends_with_restart);
  [[nodiscard]] TetherWitness& tethers() { return tethers_; }
  /// This member is up to date with that log.
  void on_log(const consensus::LogId& log);
  /// This goes through all leases, so the more there are, the more calls do nothing.
  void forget_ended(const registry::Registry& registry, Instant now);
  void forget_all();
  void stop();

 private:
  using Pidfd = boost::asio::posix::stream_descriptor;
  struct Watch {
    member::ProcessName process;
    std::shared_ptr<Pidfd> pidfd;
  };

  boost::asio::io_context& io_;
  OwnLeases note_;
  OnEnded on_ended_;
  TetherWitness tethers_;
  consensus::LogId log_;
  Instant sweep_at_{};
  OwnLeases::Holders own_;
  std::map<registry::MemberName, Watch> watches_;
};

}  // namespace rollcall::runtime
