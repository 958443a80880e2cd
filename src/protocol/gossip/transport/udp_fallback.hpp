// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "protocol/gossip/context.hpp"
#include "protocol/gossip/detector/ping_log.hpp"

namespace rollcall::gossip {

/// Finds the members that answer over TCP but not over UDP, has their datagrams
/// sent over links, and keeps trying UDP. One answer over UDP ends that. Transport udp only warns.
///
/// Limits: cases_max members. If no member answers over UDP, one case stands for all.
/// Source: PROTOCOL.md, "Transports".
class UdpFallback {
 public:
  static constexpr std::size_t cases_max = 32;
  /// Unanswered UDP pings after the answer over TCP, before links are used and before the warning.
  static constexpr unsigned tries_for_links = 4;
  static constexpr unsigned tries_for_warning = 9;
  static constexpr Duration retry_max = std::chrono::seconds(10);
  /// A member that this node has no link to is forgotten after about two minutes.
  static constexpr unsigned tries_max = 24;
  /// After this long with answers only over links that others opened, this node tests UDP too.
  static constexpr Duration udp_silence_max = std::chrono::seconds(3);

  UdpFallback(Context& context, PingLog& pings) : context_(context), pings_(pings) {}

  /// A TCP ping goes out, because a datagram got no answer.
  void on_asked(Slot slot);
  void on_stream_answer(const Address& from);
  void on_stream_failed(const Address& to);
  void on_ack(const Address& from, LinkId link);
  void on_deadline();
  [[nodiscard]] Instant next_deadline() const;

 private:
  struct Case {
    Address address;
    Instant since{};
    /// Never, until TCP has answered.
    Instant next_try = never;
    unsigned tries = 0;

    [[nodiscard]] bool is_confirmed() const { return tries > tries_for_links; }
  };

  void on_ack_over_fallback(const Address& from);
  /// False: the case is over.
  bool advance(Case& one);
  void ping_by_udp(Slot slot);
  void warn(Slot slot);
  void set_routes();

  Context& context_;
  PingLog& pings_;
  std::vector<Case> cases_;
  Instant udp_answered_{};
  Instant tcp_answered_{};
  bool is_for_all_ = false;
  bool has_warned_ = false;
};

}  // namespace rollcall::gossip
