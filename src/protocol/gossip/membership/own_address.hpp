// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/detector/neighbour_streams.hpp"

namespace rollcall::gossip {

/// Judges the address that this member advertises: when to take another one, and what to tell the
/// operator if others cannot reach it.
///
/// An address that works is kept, even if the host would now prefer another one, such as a VPN's.
class OwnAddress {
 public:
  static constexpr Duration tick = std::chrono::milliseconds(500);
  /// Longer than neighbours wait before they try a stream again.
  static constexpr Duration unreached_time =
      NeighbourStreams::retry_interval + std::chrono::seconds(2);
  static constexpr Duration seen_memory = std::chrono::minutes(1);

  OwnAddress(Context& context, const NeighbourStreams& streams)
      : context_(context),
        streams_(streams) {}

  void on_host(const HostNetwork& host);
  /// Another member gets this one's datagrams from there.
  void on_seen_at(const Address& address);
  /// Returns the address to move to, if any.
  std::optional<Address> on_deadline();
  [[nodiscard]] Instant next_deadline() const { return next_look_; }
  [[nodiscard]] const std::string& trouble() const { return trouble_; }

 private:
  struct Seen {
    Address at;
    Instant first{};
    Instant last{};
  };

  [[nodiscard]] bool works() const;
  [[nodiscard]] std::string find_trouble() const;

  Context& context_;
  const NeighbourStreams& streams_;
  HostNetwork host_;
  /// False for an address that a router or proxy forwards from.
  bool was_on_host_ = false;
  std::optional<Seen> seen_;
  std::string trouble_;
  Instant next_look_ = never;
};

}  // namespace rollcall::gossip
