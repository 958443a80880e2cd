// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "base/address.hpp"
#include "base/time.hpp"
#include "protocol/gossip/node.hpp"
#include "system/io/process/post_gate.hpp"
#include "system/io/process/socket_address.hpp"
#include "system/io/process/worker.hpp"

namespace rollcall::runtime {

/// The addresses of a name, each with the port given, or of SRV records, with theirs.
using Resolved = std::expected<std::vector<Address>, gossip::ResolveError>;

/// Looks a name up and waits for it; a numeric host needs no look-up.
Resolved resolve_now(const HostPort& host_port);

/// Likewise for the target of an SRV record. That is a whole name: the system's search list, which
/// completes what people type, could turn one that does not exist into another host.
///
/// Source: RFC 2782, "Target".
Resolved resolve_target_now(const HostPort& host_port);

/// Resolves names without blocking the loop, several in parallel, so that one without an answer
/// does not delay the others. localhost and the names in /etc/hosts have a thread of their own, so
/// they never wait for a name server.
///
/// Errors:  not_found, or failed; the latter also if there is no answer within answer_time_max, or
///          if queue_max lookups are already waiting.
/// Limits:  lines_max threads for DNS, each started when the others are busy; addresses_max
/// addresses. Threads: the loop's thread only. The callback runs there, later, exactly once; never
/// after
///          stop().
class Resolver {
 public:
  static constexpr std::size_t queue_max = 256;
  static constexpr std::size_t local_queue_max = 4096;
  static constexpr std::size_t lines_max = 8;
  static constexpr std::size_t addresses_max = 16;
  static constexpr Duration answer_time_max = std::chrono::seconds(10);

  using LookUp = std::function<Resolved(const HostPort&)>;
  using Done = std::function<void(Resolved)>;

  /// look_up is what blocks; tests give another.
  explicit Resolver(boost::asio::io_context& io, LookUp look_up = resolve_now);
  ~Resolver();
  Resolver(const Resolver&) = delete;
  Resolver& operator=(const Resolver&) = delete;

  void resolve(const HostPort& host_port, Done done);
  /// Drops every look-up under way; nothing is answered any more.
  void stop();

 private:
  using Ticket = std::uint64_t;
  struct Waiting {
    Done done;
    std::unique_ptr<boost::asio::steady_timer> timer;
    /// Threads hold it weakly, and skip a lookup that has timed out in their queue.
    std::shared_ptr<const HostPort> name;
  };

  /// One thread that looks up, and how many look-ups it has to do.
  struct Line {
    io::Worker worker{"rollcall-names", queue_max / lines_max, io::Worker::AtEnd::abandon};
    std::shared_ptr<std::atomic<std::size_t>> waiting =
        std::make_shared<std::atomic<std::size_t>>(0);
  };

  void resolve_locally(const HostPort& host_port, Ticket ticket);
  void resolve_by_dns(Ticket ticket);
  void answer(Ticket ticket, Resolved result);
  /// Posts the answer to the loop, if there still is one. For any thread, also after the end of
  /// this.
  [[nodiscard]] Done answerer(Ticket ticket);

  boost::asio::io_context& io_;
  LookUp look_up_;
  Ticket next_ticket_ = 1;
  std::map<Ticket, Waiting> waiting_;
  std::shared_ptr<io::PostGate> gate_ = std::make_shared<io::PostGate>(io_);
  io::Worker local_{"rollcall-hosts", local_queue_max, io::Worker::AtEnd::abandon};
  std::array<std::unique_ptr<Line>, lines_max> lines_;
};

}  // namespace rollcall::runtime
