// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <map>
#include <string>

#include "base/address.hpp"
#include "base/ids.hpp"
#include "embedded/runtime/network/sealed_socket.hpp"
#include "protocol/consensus/log.hpp"
#include "protocol/wire/messages.hpp"

/// What a member's node loop passes to the agreement's thread.
namespace rollcall::runtime {

/// A connection that another member has opened with agreement-hello, and that awaits the welcome.
struct AgreementStream {
  Connection connection;
  bool is_v4 = true;
  std::string name;  // of the member that opened it
  LifeId life;
  Address address;  // where that member is reached
  /// Of the frames that follow: the latest that both speak.
  std::uint8_t version = wire::agreement_version;
};

/// Which streams faults on purpose hold back, at one moment.
struct StreamFaults {
  /// For one peer: whether its incoming and outgoing traffic is cut.
  struct Line {
    bool is_in_cut = false;
    bool is_out_cut = false;
    bool operator==(const Line&) const = default;
  };
  /// This member does nothing at all: its thread is to wait (freeze_gate.hpp).
  bool is_frozen = false;
  Line everybody;
  std::map<Address, Line> by_peer;  // with what everybody has

  [[nodiscard]] Line of(const Address& peer) const {
    const auto found = by_peer.find(peer);
    return found == by_peer.end() ? everybody : found->second;
  }
  bool operator==(const StreamFaults&) const = default;
};

/// Receives streams from the node loop. Without on_stream, peers that open one are refused with "no
/// agreement".
///
/// Threads: all are called on the node loop's thread, and must not wait.
struct AgreementHooks {
  std::function<void(AgreementStream)> on_stream;
  /// After every change.
  std::function<void(StreamFaults)> on_faults;
  /// Everybody known, by name, whenever what the agreement must know of them has changed.
  std::function<void(consensus::Peers)> on_peers;
};

}  // namespace rollcall::runtime
