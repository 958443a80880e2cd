// SPDX-FileCopyrightText: The rollcall authors
// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <expected>
#include <memory>
#include <string_view>

#include "base/address.hpp"
#include "base/bytes.hpp"
#include "embedded/runtime/network/agreement_stream.hpp"
#include "embedded/runtime/network/fault_layer.hpp"
#include "embedded/runtime/network/keys_in_force.hpp"
#include "protocol/gossip/effects.hpp"
#include "protocol/gossip/node.hpp"
#include "protocol/wire/messages.hpp"

namespace rollcall::runtime {

/// A member that opens a stream with agreement-hello, as it says.
struct AgreementAsker {
  wire::Envelope envelope;
  std::string_view name;
  std::string_view proof;  // by its identity
  Bytes greetings;         // of the stream
};

class FrameStream;

/// A stream that has begun with link-hello.
struct LinkStream {
  std::shared_ptr<FrameStream> stream;
  Address peer;    // as the hello says
  Address source;  // of the connection
};

/// Receives the results of exchanges.
///
/// Order:   never called from inside a call that it made to the streams.
/// Threads: the loop's thread.
class ExchangeHost {
 public:
  virtual void on_exchange_reply(gossip::ExchangeId id, Bytes frame) = 0;
  virtual void on_exchange_failed(gossip::ExchangeId id, gossip::ExchangeError error) = 0;

  /// What streams are sealed with; null where they are open.
  [[nodiscard]] virtual std::shared_ptr<KeysInForce> keys() const { return nullptr; }

  /// What holds streams back, on purpose; null where nothing may.
  [[nodiscard]] virtual FaultLayer* faults() { return nullptr; }

 protected:
  ~ExchangeHost() = default;
};

/// Receives the events of all streams: the node loop, which passes them to the core.
class StreamHost : public ExchangeHost {
 public:
  virtual void on_watch_opened(gossip::WatchId id, Bytes frame) = 0;
  virtual void on_watch_closed(gossip::WatchId id, gossip::CloseReason reason) = 0;

  virtual void on_request(gossip::StreamId id, const Address& from, Bytes frame) = 0;
  /// A stream on which on_request() was called has ended, not by our own wish.
  virtual void on_stream_closed(gossip::StreamId id, gossip::CloseReason reason) = 0;
  /// A stream was refused before the core saw a frame of it.
  virtual void on_stream_refused(wire::RefusalCode code) = 0;

  /// Whether streams from there are heard at all; one that is not is closed unread.
  [[nodiscard]] virtual bool hears_stream(const Address&) { return true; }

  /// The process has no file descriptor left for a peer; told once, until it has enough again.
  virtual void on_no_descriptor() {}

  /// A stream begins with agreement-hello: where that member is reached, or why it is refused.
  [[nodiscard]] virtual std::expected<Address, wire::RefusalCode> admit_agreement(
      const AgreementAsker&) {
    return std::unexpected(wire::RefusalCode::no_agreement);
  }
  /// It is the host's from now on; the welcome is not said yet.
  virtual void on_agreement_stream(AgreementStream) {}
  /// It is the host's from now on.
  virtual void on_link_stream(const LinkStream&) {}

  /// What precedes the frames that the runtime itself sends, to say why it refuses.
  [[nodiscard]] virtual wire::Envelope envelope() const = 0;

 protected:
  ~StreamHost() = default;
};

}  // namespace rollcall::runtime
