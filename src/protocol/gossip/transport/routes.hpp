// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "protocol/gossip/transport/links.hpp"

namespace rollcall::gossip {

/// Members with transport tcp or quic say so in this tag.
inline constexpr std::string_view transport_tag = "rollcall.t";
/// A member behind a TCP proxy has this tag: it is the proxy that refuses connections.
inline constexpr std::string_view proxy_tag = "rollcall.proxy";

/// Decides what carries a datagram to an address.
///
/// Source: PROTOCOL.md, "Transports".
class PeerRoutes {
 public:
  explicit PeerRoutes(Context& context) : context_(context), links_(context) {}

  /// The link to send on, or `none` for UDP; nothing if the datagram must be dropped.
  std::optional<LinkId> choose(const Address& to);
  [[nodiscard]] Transport transport_to(const Address& to) const;
  /// What the settings of both members ask for.
  [[nodiscard]] Transport configured_for(const Address& to) const;
  /// Whether links carry the datagrams to all members that know links.
  [[nodiscard]] bool prefers_links() const;

  /// UDP does not reach these members, or any. Links that are no longer needed are closed.
  void set_detours(std::vector<Address> members, bool is_for_all);
  [[nodiscard]] std::size_t detours() const;

  [[nodiscard]] bool is_fallback(LinkId id) const;
  /// Whether it stands in for UDP and owes an answer: datagrams then go both ways.
  [[nodiscard]] bool is_in_doubt(LinkId id) const;

  /// Until unpin(), datagrams to that address take that way: an answer returns as its ping came.
  void pin(const Address& to, LinkId link) { pinned_ = {to, link}; }
  void unpin() { pinned_.reset(); }
  /// The latest datagram asks for an answer.
  void on_ping() { links_.on_ping(latest_); }
  void on_member_changed(Slot slot);

  [[nodiscard]] Links& links() { return links_; }
  [[nodiscard]] const Links& links() const { return links_; }

 private:
  [[nodiscard]] std::optional<Slot> member_at(const Address& address) const;
  std::optional<LinkId> find_way(const Address& to);

  Context& context_;
  Links links_;
  std::optional<std::pair<Address, LinkId>> pinned_;
  std::vector<Address> detours_;
  bool avoids_udp_ = false;
  LinkId latest_ = LinkId::none;
  /// Some member has asked for TCP. Until then, UDP needs no look at the table.
  bool is_mixed_ = false;
};

}  // namespace rollcall::gossip
