// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "protocol/gossip/node.hpp"

namespace rollcall::gossip {

struct Context;

/// The links of one node: which one a datagram takes, and when one is opened or closed.
///
/// Only a datagram shows that a link works: a proxy, or the kernel of a stopped process, accepts
/// connections too. A link on which a ping waits has stalled, and the next datagram gets a new one,
/// because retransmission backs off for longer than the pause budget.
///
/// Limits: per_peer_max own links to one peer; on_demand_max own links to members that are not
///         partners; accepted_max links that others opened.
/// Source: PROTOCOL.md, "Transports".
class Links {
 public:
  static constexpr std::size_t per_peer_max = 3;
  static constexpr std::size_t on_demand_max = 32;
  static constexpr std::size_t accepted_max = 96;
  /// A link that owes an answer, or an accepted one that has carried nothing, ends after this.
  static constexpr Duration silence_max = std::chrono::seconds(5);
  static constexpr Duration idle_max = std::chrono::seconds(10);
  /// A quiet partner is pinged this often, so that proxies keep the link.
  static constexpr Duration keep_alive = std::chrono::seconds(20);

  struct Link {
    LinkId id{};
    Address peer;
    Address source = {};
    Transport transport{};
    Instant opened{};
    Instant used{};
    Instant heard{};
    /// Since when a ping waits for any datagram in return.
    Instant awaited = never;
    /// Who was heard last; nobody before the first datagram.
    LifeId life = {};
    /// Another life has the address now.
    bool is_outdated = false;

    [[nodiscard]] bool is_own() const { return id < LinkId::first_accepted; }
    [[nodiscard]] bool is_heard() const { return !life.is_nobody(); }
  };

  explicit Links(Context& context) : context_(context) {}

  /// The link to send on, which is opened if need be; nothing if there is no room for one.
  std::optional<LinkId> use(const Address& peer, Transport transport);
  /// A working link that the peer opened, if there is one.
  [[nodiscard]] LinkId offered_by(const Address& peer) const;
  [[nodiscard]] LinkId newest_to(const Address& peer) const;
  [[nodiscard]] const Link* find(LinkId id) const;
  /// Whether a partner has no link, or only quiet ones.
  [[nodiscard]] bool needs_ping(const Address& peer) const;

  void on_accepted(const LinkNews& news);
  std::optional<Link> on_ended(LinkId id);
  void on_heard(LinkId id, const LifeId& sender);
  void on_ping(LinkId id);
  void on_new_life(const Address& peer, const LifeId& life);

  /// The best link to each of these stays open while it is idle.
  void keep(std::vector<Address> partners) { kept_ = std::move(partners); }
  void close_idle();
  void close(LinkId id);
  [[nodiscard]] bool has_carried() const { return has_carried_; }
  [[nodiscard]] std::span<const Link> all() const { return links_; }

 private:
  [[nodiscard]] Duration stall_time() const;
  [[nodiscard]] bool works(const Link& link) const;
  [[nodiscard]] const Link* best(const Address& peer, Transport transport) const;
  [[nodiscard]] bool is_kept(const Address& peer) const;
  [[nodiscard]] bool is_idle(const Link& link) const;
  [[nodiscard]] bool make_room(const Address& peer);

  Context& context_;
  std::vector<Link> links_;  // the oldest first
  std::vector<Address> kept_;
  std::uint64_t last_id_ = 0;
  bool has_carried_ = false;
};

}  // namespace rollcall::gossip
